package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// hubRestart is one restart of the hub manager.
type hubRestart struct {
	// seconds is the time until the manager is idle. listing is the time to list and decode the objects that it caches.
	seconds, listing float64
	writes           requests
	// written names the objects that the writes have changed.
	written []string
}

func (r hubRestart) records(name, writesName string) []record {
	note := r.writes.String()
	if len(r.writes) > 0 {
		note += fmt.Sprintf("; changed: %q", r.written[:min(len(r.written), 10)])
	}
	return []record{
		measured(name, r.seconds, "s").withFloor(r.listing, "listing the same objects").atMostTimes(2),
		measured(writesName, r.writes.sum(), "writes").atMost(0).withNote(note),
	}
}

func (h *largeHub) restart(ctx context.Context) (r hubRestart, err error) {
	before := &corev1.NamespaceList{}
	if err := h.hubClient.List(ctx, before, client.Limit(1)); err != nil {
		return r, err
	}
	took, writes, err := measureRestart(ctx, h.manager, h.fleet.Hub().Config)
	if err != nil {
		return r, err
	}
	r.seconds, r.writes = (took - idlePeriod()).Seconds(), writes
	if r.written, err = h.changedSince(ctx, before.ResourceVersion, writes); err != nil {
		return r, err
	}
	r.listing, err = h.listAll(ctx)
	return r, err
}

// changedSince names the objects of the written resources that are newer than a resource version. All resources share one etcd.
func (h *largeHub) changedSince(ctx context.Context, version string, writes requests) (names []string, err error) {
	since, err := strconv.Atoi(version)
	if err != nil {
		return nil, err
	}
	for request := range writes {
		_, resource, _ := strings.Cut(request, " ")
		resource, _, _ = strings.Cut(resource, "/")
		kind, err := h.hubClient.RESTMapper().KindFor(schema.GroupVersionResource{Resource: resource})
		if err != nil {
			return nil, err
		}
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
		if err := h.hubClient.List(ctx, list); err != nil {
			return nil, err
		}
		for _, object := range list.Items {
			if changed, _ := strconv.Atoi(object.ResourceVersion); changed > since {
				names = append(names, kind.Kind+" "+client.ObjectKeyFromObject(&object).String())
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// listAll lists all cached kinds concurrently from the API server's cache, and returns the duration in seconds.
func (h *largeHub) listAll(ctx context.Context) (float64, error) {
	start := time.Now()
	group, ctx := errgroup.WithContext(ctx)
	for _, list := range []client.ObjectList{
		&workv1.ManifestWorkList{}, &clusterv1.ManagedClusterList{}, &addonv1alpha1.ManagedClusterAddOnList{}, &appsv1.ControllerRevisionList{},
		&corev1alpha1.ApplicationList{}, &changev1alpha1.SpaceList{}, &changev1alpha1.ChangeOrderList{}, &packagev1alpha1.PackageRevisionList{},
	} {
		group.Go(func() error { return h.hubClient.List(ctx, list) })
	}
	err := group.Wait()
	return time.Since(start).Seconds(), err
}
