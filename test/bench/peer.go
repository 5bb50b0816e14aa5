package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	workv1 "open-cluster-management.io/api/work/v1"
	workv1alpha1 "open-cluster-management.io/api/work/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/loopback"
	"wheelwright.dev/wheelwright/fleet/process"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/test/simulated"
)

// cost is a controller's resource usage for one rollout.
type cost struct {
	seconds, processor, memory float64
	requests                   requests
}

// compareWithPeer rolls one change out with Wheelwright, and with the ManifestWorkReplicaSet controller of the OCM release in $OCM. The peer
// delivers the objects that the component renders. Each runs while the other is stopped.
func (h *largeHub) compareWithPeer(ctx context.Context) ([]record, error) {
	ocm := os.Getenv("OCM")
	if ocm == "" {
		fmt.Fprintln(os.Stderr, "Skipping the comparison with a peer: OCM is not set.")
		return nil, nil
	}
	app := fleetApplication("beside-peer")
	app.Spec.Placement.RolloutStrategy = inWaves()
	if err := h.deliver(ctx, app); err != nil {
		return nil, err
	}
	ours, err := h.costOf(ctx, h.manager.Pods()[0].Pid, func() error { return h.edit(ctx, app, 1) })
	if err != nil {
		return nil, err
	}
	if err := errors.Join(h.remove(ctx, app), h.manager.Pause(ctx)); err != nil {
		return nil, err
	}
	theirs, err := h.peerCost(ctx, filepath.Join(ocm, "work"))
	h.manager.Resume()
	if err := errors.Join(err, h.manager.AwaitReady(ctx)); err != nil {
		return nil, err
	}
	const peer = "OCM's ManifestWorkReplicaSet controller"
	return []record{
		measured("peer-rollout-1000", ours.seconds, "s").withBaseline(theirs.seconds, peer).atMostTimes(0.5),
		measured("peer-rollout-1000-cpu", ours.processor, "s").withBaseline(theirs.processor, peer),
		measured("peer-rollout-1000-memory", ours.memory, "MiB").withBaseline(theirs.memory, peer),
		measured("peer-rollout-1000-requests", ours.requests.sum(), "requests").withBaseline(theirs.requests.sum(), peer).
			withNote(fmt.Sprintf("Wheelwright: %s; peer: %s", ours.requests, theirs.requests)),
	}, h.warm(ctx)
}

// costOf measures a controller's process during a rollout. The status writes of the clusters are not its requests.
func (h *largeHub) costOf(ctx context.Context, pid int, rollOut func() error) (c cost, err error) {
	isControllerRequest := func(labels map[string]string) bool { return isRequest(labels) && !isWorkStatus(labels) }
	if err := awaitProcessIdle(ctx, func() int { return pid }); err != nil {
		return c, err
	}
	before, errRequests := served(ctx, h.fleet.Hub().Config, isControllerRequest)
	cpuBefore, errProcessor := processorTime(pid)
	start := time.Now()
	if err := errors.Join(errRequests, errProcessor, rollOut()); err != nil {
		return c, err
	}
	c.seconds = time.Since(start).Seconds()
	after, errRequests := served(ctx, h.fleet.Hub().Config, isControllerRequest)
	cpuAfter, errProcessor := processorTime(pid)
	c.requests, c.processor = after.since(before), cpuAfter-cpuBefore
	c.memory, err = residentOf(pid)
	return c, errors.Join(errRequests, errProcessor, err)
}

func (h *largeHub) peerCost(ctx context.Context, program string) (c cost, err error) {
	ports, err := loopback.FreePorts(1)
	if err != nil {
		return c, err
	}
	hub := h.fleet.ControlPlane(h.fleet.Hub().Name)
	peer, err := process.Start(ctx, process.Spec{Name: "OCM's work manager", Path: program, LogFile: hub.LogFile("work-manager"), Args: []string{
		"manager", "--kubeconfig=" + hub.Kubeconfig(), "--namespace=" + namespace, "--feature-gates=ManifestWorkReplicaSet=true",
		"--disable-leader-election", fmt.Sprintf("--listen=127.0.0.1:%d", ports[0]),
		"--kube-api-qps=500", "--kube-api-burst=1000", // the defaults of Wheelwright's hub
	}})
	if err != nil {
		return c, err
	}
	defer func() { err = errors.Join(err, peer.Kill()) }()
	name := metav1.ObjectMeta{Namespace: namespace, Name: "peer"}
	placement, set := &clusterv1beta1.Placement{ObjectMeta: name}, &workv1alpha1.ManifestWorkReplicaSet{ObjectMeta: *name.DeepCopy()}
	set.Spec.PlacementRefs = []workv1alpha1.LocalPlacementReference{{Name: placement.Name, RolloutStrategy: *inWaves()}}
	if err := h.hubClient.Create(ctx, placement); err != nil {
		return c, err
	}
	if err := h.rollOutByPeer(ctx, set, 0); err != nil {
		return c, err
	}
	if c, err = h.costOf(ctx, peer.Pid(), func() error { return h.rollOutByPeer(ctx, set, 1) }); err != nil {
		return c, err
	}
	if err := errors.Join(h.hubClient.Delete(ctx, set), h.hubClient.Delete(ctx, placement)); err != nil {
		return c, err
	}
	return c, awaitProcessIdle(ctx, peer.Pid)
}

// rollOutByPeer writes the n-th version of the workload, and waits until its rollout has begun and ended.
func (h *largeHub) rollOutByPeer(ctx context.Context, set *workv1alpha1.ManifestWorkReplicaSet, n int) (err error) {
	before := set.DeepCopy()
	if set.Spec.ManifestWorkTemplate.Workload.Manifests, err = renderedWebService(ctx, n); err != nil {
		return err
	}
	events, err := watchChanges(ctx, h.hubClient, &workv1alpha1.ManifestWorkReplicaSetList{}, client.InNamespace(namespace))
	if err != nil {
		return err
	}
	defer events.Stop()
	if n == 0 {
		err = h.hubClient.Create(ctx, set)
	} else {
		err = h.hubClient.Patch(ctx, set, client.MergeFrom(before))
	}
	if err != nil {
		return err
	}
	begun := false
	for event := range events.ResultChan() {
		if current, ok := event.Object.(*workv1alpha1.ManifestWorkReplicaSet); ok {
			done := meta.IsStatusConditionTrue(current.Status.Conditions, workv1alpha1.ManifestWorkReplicaSetConditionPlacementRolledOut)
			if begun = begun || !done; begun && done && current.Status.Summary.Available == clusters {
				return nil
			}
		}
	}
	return errors.Join(errors.New("the watch ended before the peer's rollout did"), ctx.Err())
}

// renderedWebService returns the objects that a cluster renders for fleetApplication.
func renderedWebService(ctx context.Context, n int) ([]workv1.Manifest, error) {
	webservice, err := simulated.Definition()
	if err != nil {
		return nil, err
	}
	evaluator := evaluate.New(evaluate.Options{Size: 1})
	defer evaluator.Close()
	rendering, err := evaluator.Render(ctx, evaluate.Work{
		Type: "webservice", Definition: definition.FromObject(webservice), Properties: properties(n).Raw,
		Context: cue.Context{Name: "peer-web", Namespace: namespace},
	})
	if err != nil {
		return nil, err
	}
	var manifests []workv1.Manifest
	for _, output := range rendering.Objects {
		output.Object.SetNamespace(namespace)
		manifests = append(manifests, workv1.Manifest{RawExtension: runtime.RawExtension{Object: output.Object}})
	}
	return manifests, nil
}
