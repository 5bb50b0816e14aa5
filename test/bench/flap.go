package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/test/simulated"
)

var (
	flapApplications = rounds(100, 2) // on each of the clusters
	flapClusters     = rounds(100, 2) // of which the first one flaps
	flaps            = rounds(7, 1)
)

// flap measures the manager's CPU time and list requests when a cluster with many Applications disconnects and
// reconnects.
func (h *largeHub) flap(ctx context.Context) ([]record, error) {
	for n := range flapApplications {
		app := fleetApplication(fmt.Sprintf("flap-%d", n))
		app.Spec.Placement = corev1alpha1.ApplicationPlacement{Clusters: simulated.Names(flapClusters)}
		if err := h.hubClient.Create(ctx, app); err != nil {
			return nil, err
		}
		if err := h.awaitReady(ctx, app, bulkTimeout); err != nil {
			return nil, err
		}
	}
	if err := awaitIdle(ctx, h.manager); err != nil {
		return nil, err
	}
	config := h.fleet.Hub().Config
	before, err := served(ctx, config, isList)
	if err != nil {
		return nil, err
	}
	var used, idle []time.Duration
	for range flaps {
		flapCPU, err := h.cpuDuring(ctx, func() error {
			for _, available := range []metav1.ConditionStatus{metav1.ConditionUnknown, metav1.ConditionTrue} {
				if err := h.setAvailable(ctx, simulated.Names(1)[0], available); err != nil {
					return err
				}
				if err := awaitIdle(ctx, h.manager); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		idleCPU, err := h.cpuDuring(ctx, func() error { return errors.Join(awaitIdle(ctx, h.manager), awaitIdle(ctx, h.manager)) })
		if err != nil {
			return nil, err
		}
		used, idle = append(used, flapCPU), append(idle, idleCPU)
	}
	after, err := served(ctx, config, isList)
	delta := after.since(before)
	return []record{
		measured("flap-1000", percentile(used, 50), "ms").withBaseline(percentile(idle, 50), "the same time without a flap"),
		measured("flap-1000-lists", delta.sum(), "lists").atMost(0).withNote(delta.String()),
	}, err
}

// cpuDuring returns the manager's CPU time while run executes.
func (h *largeHub) cpuDuring(ctx context.Context, run func() error) (time.Duration, error) {
	pid := h.manager.Pods()[0].Pid
	before, err := processorTime(pid)
	if err != nil {
		return 0, err
	}
	if err := run(); err != nil {
		return 0, err
	}
	after, err := processorTime(pid)
	return time.Duration((after - before) * float64(time.Second)), err
}

// setAvailable sets a cluster's Available condition, as OCM does.
func (h *largeHub) setAvailable(ctx context.Context, name string, available metav1.ConditionStatus) error {
	cluster := &clusterv1.ManagedCluster{}
	if err := h.hubClient.Get(ctx, client.ObjectKey{Name: name}, cluster); err != nil {
		return err
	}
	before := cluster.DeepCopy()
	meta.SetStatusCondition(&cluster.Status.Conditions, metav1.Condition{
		Type: clusterv1.ManagedClusterConditionAvailable, Status: available, Reason: "Measured",
	})
	return h.hubClient.Status().Patch(ctx, cluster, client.MergeFrom(before))
}

// isList matches list requests, except for services, which the API server lists itself.
func isList(labels map[string]string) bool {
	return labels["verb"] == "LIST" && labels["resource"] != "services"
}
