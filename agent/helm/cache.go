package helm

import (
	"bytes"
	"context"
	"encoding/gob"
	"fmt"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// A Component's chart cache is a series of Secrets in its namespace. They are signed, because anyone who can write
// Secrets could otherwise get another chart installed with the agent's permissions.
const (
	cacheType corev1.SecretType = "wheelwright.dev/chart-cache"
	// maxCachePart leaves room in the 1 MiB of a Secret.
	maxCachePart  = 1000 << 10
	maxCacheParts = 64
)

// downloads holds everything that was fetched for a chart.
type downloads struct {
	Archive []byte
	// Schemas are the documents that values.schema.json refers to, by URL.
	Schemas map[string][]byte
	// changed is set if they differ from the cache.
	changed bool
}

// usesCache is true only for an exact version, whose content is not expected to change.
func (o *operation) usesCache() bool { return o.parameters.Managed && o.parameters.isRemote() }

func (o *operation) cachePart(index int) *corev1.Secret {
	component := o.request.Identity.Component
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{
		Namespace: component.Namespace, Name: fmt.Sprintf("wheelwright-chart-%.20s-%d", shortHash([]byte(component.UID)), index),
	}}
}

// signCache binds the content to the Component and to the reference that it was verified against.
func (o *operation) signCache(content []byte) string {
	p := o.parameters
	reference := fmt.Appendf(nil, "%s %s %q %q %q %q", cacheType, o.request.Identity.Component.UID, p.Repository, p.Chart, p.Version, p.Digest)
	return o.helm.hasher.Hash(reference, []byte(digestOf(content)))
}

// readCache returns empty downloads unless the cache is complete, authentic and for the step's chart.
func (o *operation) readCache(ctx context.Context) *downloads {
	empty := &downloads{Schemas: map[string][]byte{}}
	if !o.usesCache() {
		return empty
	}
	var content []byte
	var signature string
	for index, parts := 0, 1; index < min(parts, maxCacheParts); index++ {
		part := o.cachePart(index)
		if o.request.Client.Get(ctx, client.ObjectKeyFromObject(part), part) != nil {
			return empty
		}
		parts, _ = strconv.Atoi(string(part.Data["parts"])) // a bad count fails the signature check
		content, signature = append(content, part.Data["content"]...), string(part.Data["signature"])
	}
	cached := &downloads{Schemas: map[string][]byte{}}
	if signature != o.signCache(content) || gob.NewDecoder(bytes.NewReader(content)).Decode(cached) != nil {
		return empty
	}
	return cached
}

// updateCache stores a verified chart in place of the last one. A release does not need the cache, so a failure is only logged.
func (o *operation) updateCache(fetched *downloads) {
	if !o.usesCache() || !fetched.changed {
		return
	}
	o.dropCache()
	if err := o.writeCache(fetched); err != nil {
		ctrl.Log.WithName("helm").Error(err, "Cannot cache the chart, so the next change downloads it again", "release", o.name())
	}
}

func (o *operation) writeCache(fetched *downloads) error {
	var content bytes.Buffer
	if err := gob.NewEncoder(&content).Encode(fetched); err != nil {
		return err
	}
	component, signature := o.request.Identity.Component, o.signCache(content.Bytes())
	chunks := slices.Collect(slices.Chunk(content.Bytes(), maxCachePart))
	if len(chunks) > maxCacheParts {
		return fmt.Errorf("it has more than %d bytes", maxCacheParts*maxCachePart)
	}
	for index, chunk := range chunks {
		part := o.cachePart(index)
		part.OwnerReferences = []metav1.OwnerReference{{
			APIVersion: corev1alpha1.GroupVersion.String(), Kind: "Component", Name: component.Name, UID: component.UID,
		}}
		part.Type = cacheType
		part.Data = map[string][]byte{"content": chunk, "parts": []byte(strconv.Itoa(len(chunks))), "signature": []byte(signature)}
		if err := o.request.Client.Create(o.ctx, part); err != nil {
			return err
		}
	}
	return nil
}

// dropCache deletes the Component's cache. Any remaining parts are garbage-collected with the Component.
func (o *operation) dropCache() {
	for index := range maxCacheParts {
		err := o.request.Client.Delete(o.ctx, o.cachePart(index))
		if err != nil && !apierrors.IsNotFound(err) {
			ctrl.Log.WithName("helm").V(1).Info("Cannot delete the cached chart", "release", o.name(), "error", err.Error())
		}
		if err != nil {
			return
		}
	}
}
