package health

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/component/assessment"
)

const (
	// statusGrace is how long after its creation an object of an unknown kind may lack the status that its CRD declares.
	statusGrace = 30 * time.Second
	// A CRD can be a megabyte in size, so the result of reading it is cached.
	maxCachedKinds = 256
	kindCacheTime  = 10 * time.Minute
)

var crdKind = schema.GroupVersionKind{Group: "apiextensions.k8s.io", Version: "v1", Kind: "CustomResourceDefinition"}

// Inspector reads the related objects that an assessment needs. It is safe for concurrent use.
type Inspector struct {
	reader client.Reader
	mapper meta.RESTMapper
	// declared maps a kind to whether its CRD declares a status.
	declared *cache.LRUExpireCache
	now      func() time.Time
}

// NewInspector returns an Inspector that reads StorageClasses and CRDs with reader.
func NewInspector(reader client.Reader, mapper meta.RESTMapper) *Inspector {
	return &Inspector{reader: reader, mapper: mapper, declared: cache.NewLRUExpireCache(maxCachedKinds), now: time.Now}
}

// Inspect sets Rules, AwaitsConsumer, LacksStatus and StatusGrace of an object.
func (i *Inspector) Inspect(ctx context.Context, rules *assessment.Rules, obj *Object) (err error) {
	obj.Rules = rules
	live := obj.Live
	if obj.AwaitsConsumer, err = AwaitsConsumer(ctx, i.reader, live); err != nil || live == nil {
		return err
	}
	if status, _ := live.Object["status"].(map[string]any); len(status) > 0 || !rules.Assess(live).Unassessed {
		return nil
	}
	if obj.LacksStatus, err = i.declaresStatus(ctx, live.GroupVersionKind()); obj.LacksStatus {
		obj.StatusGrace = min(max(live.GetCreationTimestamp().Add(statusGrace).Sub(i.now()), 0), statusGrace)
	}
	return err
}

func (i *Inspector) declaresStatus(ctx context.Context, kind schema.GroupVersionKind) (bool, error) {
	if declared, ok := i.declared.Get(kind); ok {
		return declared.(bool), nil
	}
	mapping, err := i.mapper.RESTMapping(kind.GroupKind(), kind.Version)
	if err != nil {
		return false, fmt.Errorf("finding the CustomResourceDefinition of %s: %w", kind.GroupKind(), err)
	}
	name, crd := mapping.Resource.GroupResource().String(), &unstructured.Unstructured{}
	crd.SetGroupVersionKind(crdKind)
	err = i.reader.Get(ctx, client.ObjectKey{Name: name}, crd)
	if client.IgnoreNotFound(err) != nil && !apierrors.IsForbidden(err) {
		return false, fmt.Errorf("reading CustomResourceDefinition %s: %w", name, err)
	}
	// Without permission, waiting needlessly is the smaller mistake. An aggregated API has no CRD.
	declared := apierrors.IsForbidden(err) || hasStatusField(crd, kind.Version)
	i.declared.Add(kind, declared, kindCacheTime)
	return declared, nil
}

func hasStatusField(crd *unstructured.Unstructured, version string) bool {
	field, _, _ := unstructured.NestedFieldNoCopy(crd.Object, "spec", "versions")
	versions, _ := field.([]any)
	for _, entry := range versions {
		if fields, _ := entry.(map[string]any); fields["name"] == version {
			_, subresource, _ := unstructured.NestedFieldNoCopy(fields, "subresources", "status")
			_, property, _ := unstructured.NestedFieldNoCopy(fields, "schema", "openAPIV3Schema", "properties", "status")
			return subresource || property
		}
	}
	return false
}
