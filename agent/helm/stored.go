package helm

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/kube"
	"helm.sh/helm/v3/pkg/release"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/cli-runtime/pkg/resource"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
)

// convertedSource is the Source of a stored object whose API version was replaced. Its fields are still those of the old version.
const convertedSource = "a removed API version"

// Build reads a new manifest as Helm does, and a stored one as far as it still applies to the cluster. Only hooks that are about to be
// created are validated.
func (c *kubeClient) Build(reader io.Reader, validate bool) (kube.ResourceList, error) {
	content, err := io.ReadAll(reader)
	if err != nil {
		return nil, err
	}
	manifest := string(content)
	if o := c.operation; o.uninstalling || !validate && manifest != o.rendered && slices.Contains(o.stored, manifest) {
		return c.buildStored(manifest)
	}
	objects, err := c.Client.Build(strings.NewReader(manifest), validate)
	if err != nil {
		c.operation.trace.recordMissing(c.operation.unservedKinds(manifest))
	}
	for _, object := range objects {
		nameHook(contentOf(object), c.operation.parameters.Release)
		object.Name = contentOf(object).GetName()
	}
	return objects, err
}

// buildStored returns the objects of a stored manifest that can exist, each in a version that the cluster serves. No edit of the chart
// changes a stored manifest, so an error about its content would block the release forever.
func (c *kubeClient) buildStored(manifest string) (kube.ResourceList, error) {
	var served bytes.Buffer
	var converted []bool
	for _, object := range decodeManifest(manifest) {
		nameHook(object, c.operation.parameters.Release)
		if !isAddressable(object) {
			continue
		}
		stored := object.GroupVersionKind()
		kind, err := c.operation.servedVersion(stored)
		if err != nil {
			return nil, err
		}
		if kind.Empty() {
			continue
		}
		object.SetGroupVersionKind(kind)
		if err := json.NewEncoder(&served).Encode(object); err != nil {
			return nil, err
		}
		converted = append(converted, kind != stored)
	}
	objects, err := c.Client.Build(&served, false)
	if err != nil {
		return nil, err
	}
	for i, object := range objects {
		if converted[i] {
			object.Source = convertedSource
		}
	}
	if c.operation.isTargetGone {
		objects = objects.Filter(func(object *resource.Info) bool { return keyOf(object).Namespace != c.Namespace })
	}
	return objects, nil
}

func isConverted(object *resource.Info) bool { return object.Source == convertedSource }

// decodeManifest returns the objects of a manifest, with lists expanded. It skips documents that are not objects, which Helm cannot create.
func decodeManifest(manifest string) []*unstructured.Unstructured {
	var objects []*unstructured.Unstructured
	var add func(runtime.Object) error
	add = func(decoded runtime.Object) error {
		object := decoded.(*unstructured.Unstructured)
		if object.IsList() {
			return object.EachListItem(add)
		}
		objects = append(objects, object)
		return nil
	}
	for decoder := utilyaml.NewYAMLOrJSONDecoder(strings.NewReader(manifest), 4096); ; {
		var document json.RawMessage
		if decoder.Decode(&document) != nil { // Helm stops there too
			return objects
		}
		if object := (&unstructured.Unstructured{}); object.UnmarshalJSON(document) == nil {
			_ = add(object) // it fails on an item that is not an object
		}
	}
}

// isAddressable reports whether a request can name the object.
func isAddressable(object *unstructured.Unstructured) bool {
	return object.GetName() != "" && object.GroupVersionKind().Version != "" &&
		len(rest.IsValidPathSegmentName(object.GetName()))+len(rest.IsValidPathSegmentName(object.GetNamespace())) == 0
}

// servedVersion returns the kind in its own version if that is served, or else in the preferred one. It is empty if the kind is gone.
func (o *operation) servedVersion(kind schema.GroupVersionKind) (schema.GroupVersionKind, error) {
	mapper, err := o.config.RESTClientGetter.ToRESTMapper()
	if err != nil {
		return kind, err
	}
	mapping, err := mapper.RESTMapping(kind.GroupKind(), kind.Version)
	if meta.IsNoMatchError(err) {
		if err := o.checkDiscovered(kind.GroupVersion()); err != nil {
			return kind, err
		}
		mapping, err = mapper.RESTMapping(kind.GroupKind())
	}
	switch {
	case meta.IsNoMatchError(err):
		return schema.GroupVersionKind{}, nil
	case err != nil:
		return kind, err
	}
	return mapping.GroupVersionKind, nil
}

// checkDiscovered fails if an aggregated API is down rather than removed, because its objects then still exist.
func (o *operation) checkDiscovered(version schema.GroupVersion) error {
	client, err := o.config.RESTClientGetter.ToDiscoveryClient()
	if err != nil {
		return err
	}
	_, _, err = client.ServerGroupsAndResources()
	var failed *discovery.ErrGroupDiscoveryFailed
	if !errors.As(err, &failed) {
		return err
	}
	if cause := failed.Groups[version]; cause != nil {
		return fmt.Errorf("the API %s is unavailable: %w; repair or delete its APIService", version, cause)
	}
	return nil
}

// unservedKinds returns the kinds in a manifest that the cluster does not serve.
func (o *operation) unservedKinds(manifest string) []schema.GroupVersionKind {
	mapper, err := o.config.RESTClientGetter.ToRESTMapper()
	if err != nil {
		return nil
	}
	var kinds []schema.GroupVersionKind
	for _, object := range decodeManifest(manifest) {
		kind := object.GroupVersionKind()
		if _, err := mapper.RESTMapping(kind.GroupKind(), kind.Version); meta.IsNoMatchError(err) && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// rememberManifests lets Build recognize the manifests of these revisions.
func (o *operation) rememberManifests(history []*release.Release) {
	for _, record := range history {
		o.stored = append(o.stored, record.Manifest)
	}
}
