package helm

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/Masterminds/semver/v3"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/release"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// FieldManager owns the fields of upgraded CRDs and repaired objects.
const FieldManager = "wheelwright-helm"

const (
	// establishInterval is the poll interval for a new CRD. API servers take milliseconds to serve one.
	establishInterval = 100 * time.Millisecond
	// originAnnotation holds the crdOrigin of a CRD. It outlives the release and its history, as the CRD does.
	originAnnotation = "workflow.wheelwright.dev/chart"
	maxOriginHashes  = 20
)

var crdKind = apiextensionsv1.SchemeGroupVersion.WithKind("CustomResourceDefinition")

// crdOrigin records which chart last wrote a CRD.
type crdOrigin struct {
	Chart   string `json:"chart"`
	Version string `json:"version"`
	// Hashes identify the contents that were applied at this version. A chart in a package often changes without a new version.
	Hashes []string `json:"hashes,omitempty"`
}

func originOf(annotations map[string]string) crdOrigin {
	var origin crdOrigin
	_ = json.Unmarshal([]byte(annotations[originAnnotation]), &origin) // an absent or damaged annotation means an unknown origin
	return origin
}

func (c crdOrigin) annotate(crd *unstructured.Unstructured) {
	encoded, _ := json.Marshal(c) // it has only strings
	crd.SetAnnotations(withEntry(crd.GetAnnotations(), originAnnotation, string(encoded)))
}

// chartCRD is a document in a crds directory. It stays encoded until it is applied, because decoded schemas are large.
type chartCRD struct {
	metav1.PartialObjectMetadata
	file    string
	content json.RawMessage
	// origin is nil if the CRD is not to be annotated.
	origin *crdOrigin
}

// crds returns the documents in the crds directories of the chart and of the subcharts that values enable.
func (c *fetchedChart) crds(values map[string]any) ([]chartCRD, error) {
	if len(c.CRDObjects()) == 0 {
		return nil, nil
	}
	enabled, err := c.raw.Load() // a copy, because dependencies must be processed only once
	if err == nil {
		err = chartutil.ProcessDependenciesWithMerge(enabled, values)
	}
	if err != nil {
		return nil, permanentf("selecting the subcharts of chart %s: %w", c.Name(), err)
	}
	var crds []chartCRD
	for _, file := range enabled.CRDObjects() {
		decoder := utilyaml.NewYAMLOrJSONDecoder(bytes.NewReader(file.File.Data), 4096)
		for {
			crd := chartCRD{file: file.Filename}
			err := decoder.Decode(&crd.content)
			if errors.Is(err, io.EOF) {
				break
			}
			if err == nil && (len(crd.content) == 0 || string(crd.content) == "null" || string(crd.content) == "{}") {
				continue
			}
			if err == nil {
				err = json.Unmarshal(crd.content, &crd.PartialObjectMetadata)
			}
			if err != nil {
				return nil, permanentf("%s of chart %s is not YAML: %w", file.Filename, c.Name(), err)
			}
			crds = append(crds, crd)
		}
	}
	return crds, nil
}

func (c *fetchedChart) origin() crdOrigin {
	return crdOrigin{Chart: c.Name(), Version: c.Metadata.Version}
}

func (c *fetchedChart) isOlderThan(version string) bool {
	own, ownErr := semver.NewVersion(c.Metadata.Version)
	other, otherErr := semver.NewVersion(version)
	return ownErr == nil && otherErr == nil && own.LessThan(other)
}

func (c *fetchedChart) isOlderThanAny(history []*release.Release) bool {
	return slices.ContainsFunc(history, func(record *release.Release) bool {
		return record.Chart.Name() == c.Name() && c.isOlderThan(record.Chart.Metadata.Version)
	})
}

// wouldDowngrade reports whether a live CRD comes from a later version of the chart.
func (c *fetchedChart) wouldDowngrade(live crdOrigin) bool {
	if live.Chart == c.Name() {
		return c.isOlderThan(live.Version)
	}
	return c.isDowngrade
}

// upgradeCRDs applies the crds directories, which Helm installs once and never changes.
func (o *operation) upgradeCRDs() error {
	if !o.parameters.UpgradeCRDs || o.parameters.SkipCRDs {
		return nil
	}
	crds, err := o.source.crds(o.values())
	if err != nil {
		return err
	}
	o.source.crdsApplied = true
	var outdated []chartCRD
	for _, crd := range crds {
		if crd.Kind != crdKind.Kind {
			o.source.crdsApplied = false
			continue
		}
		live, err := o.liveCRD(crd.Name)
		if err != nil {
			return err
		}
		if crd.origin = o.nextOrigin(live, shortHash(crd.content)); crd.origin != nil {
			outdated = append(outdated, crd)
		}
	}
	return o.applyCRDs(outdated)
}

// nextOrigin returns the origin of a CRD after the content with this hash is applied, or nil if the live CRD is to stay as it is.
func (o *operation) nextOrigin(live *metav1.PartialObjectMetadata, hash string) *crdOrigin {
	next := o.source.origin()
	if live != nil {
		current, owner := originOf(live.Annotations), releaseOf(live)
		isForeign := owner != "" && owner != o.name() || live.Labels[corev1alpha1.ComponentUIDLabel] != "" ||
			current.Chart != "" && current.Chart != next.Chart
		if isForeign && !o.parameters.TakeOver || o.source.wouldDowngrade(current) {
			return nil
		}
		if current.Chart == next.Chart && current.Version == next.Version {
			next.Hashes = current.Hashes[max(0, len(current.Hashes)-maxOriginHashes):]
		}
	}
	if slices.Contains(next.Hashes, hash) {
		return nil
	}
	next.Hashes = append(next.Hashes, hash)
	return &next
}

// liveCRD returns nil if the CRD does not exist.
func (o *operation) liveCRD(name string) (*metav1.PartialObjectMetadata, error) {
	live := &metav1.PartialObjectMetadata{}
	live.SetGroupVersionKind(crdKind)
	err := o.request.Client.Get(o.ctx, client.ObjectKey{Name: name}, live)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading CustomResourceDefinition %s: %w", name, err)
	}
	return live, nil
}

// applyCRDs returns when the CRDs are served. Server-side apply avoids the size limit of the last-applied annotation.
func (o *operation) applyCRDs(crds []chartCRD) error {
	if len(crds) == 0 {
		return nil
	}
	var pending []string
	for _, crd := range crds {
		object := &unstructured.Unstructured{}
		if err := object.UnmarshalJSON(crd.content); err != nil {
			return permanentf("%s is invalid: %w", crd.file, err)
		}
		if crd.origin != nil {
			crd.origin.annotate(object)
		}
		if err := o.request.Client.Patch(o.ctx, object, client.Apply, client.FieldOwner(FieldManager), client.ForceOwnership); err != nil {
			return fmt.Errorf("applying CustomResourceDefinition %s: %w", crd.Name, err)
		}
		if !hasCondition(object, string(apiextensionsv1.Established)) {
			pending = append(pending, crd.Name)
		}
	}
	for _, name := range pending {
		if err := o.awaitEstablished(name); err != nil {
			return err
		}
	}
	mapper, err := o.config.RESTClientGetter.ToRESTMapper()
	if err == nil {
		meta.MaybeResetRESTMapper(mapper)
	}
	return err
}

func (o *operation) awaitEstablished(name string) error {
	crd := &unstructured.Unstructured{}
	crd.SetGroupVersionKind(crdKind)
	poll := func(ctx context.Context) (bool, error) {
		if err := o.request.Client.Get(ctx, client.ObjectKey{Name: name}, crd); err != nil {
			return false, err
		}
		return hasCondition(crd, string(apiextensionsv1.Established)), nil
	}
	if err := wait.PollUntilContextTimeout(o.ctx, establishInterval, o.parameters.timeout, true, poll); err != nil {
		return fmt.Errorf("CustomResourceDefinition %s is not served: %w", name, err)
	}
	return nil
}

func hasCondition(live *unstructured.Unstructured, conditionType string) bool {
	conditions, _, _ := unstructured.NestedSlice(live.Object, "status", "conditions")
	return slices.ContainsFunc(conditions, func(entry any) bool {
		fields, _ := entry.(map[string]any)
		return fields["type"] == conditionType && fields["status"] == "True"
	})
}
