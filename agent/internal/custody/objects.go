package custody

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/helmrecord"
)

// OwnerOf returns the Component that owns an object, by its labels or through a Helm release. It returns false for an
// unowned object.
func (b *Board) OwnerOf(ctx context.Context, caller object.Owner, live metav1.Object) (owner object.Owner, owned bool) {
	if owner, owned = object.OwnerOf(live.GetLabels()); owned {
		return owner, true
	}
	release := helmrecord.ReleaseOf(live)
	b.withView(ctx, caller, func(v view) bool {
		if ns := v.namespaces[release.Namespace]; ns != nil {
			for _, e := range ns.entries {
				if e.Deployed[release.Name] != nil && (!owned || !v.isLeaving(e)) {
					owner, owned = e.Owner, true
				}
			}
		}
		return true
	})
	return owner, owned
}

// NeedsNodePorts reports whether an object is a Service that asks for particular node ports.
func NeedsNodePorts(desired *unstructured.Unstructured) bool { return len(nodePortsOf(desired)) > 0 }

func nodePortsOf(desired *unstructured.Unstructured) []int32 {
	service := &corev1.Service{}
	if desired.GetAPIVersion() != "v1" || desired.GetKind() != "Service" || runtime.DefaultUnstructuredConverter.FromUnstructured(desired.Object, service) != nil {
		return nil
	}
	return nodePorts(service)
}

func nodePorts(service *corev1.Service) []int32 {
	ports := []int32{service.Spec.HealthCheckNodePort}
	for _, port := range service.Spec.Ports {
		ports = append(ports, port.NodePort)
	}
	return slices.DeleteFunc(ports, func(port int32) bool { return port == 0 })
}

// FreeNodePorts deletes the released Services that hold node ports of a wanted one, and reports whether there were any. It does not
// wait for successors, because these may depend on the Component that needs the port. The error is a *WaitError if a Component still
// wants such a Service.
func (g *Guard) FreeNodePorts(ctx context.Context, desired *unstructured.Unstructured) (freed bool, err error) {
	ports, services := nodePortsOf(desired), &corev1.ServiceList{}
	if err := g.list(ctx, services, client.InNamespace(desired.GetNamespace())); err != nil {
		return false, fmt.Errorf("looking for the Service that has its node port: %w", err)
	}
	for i := range services.Items {
		holder := &services.Items[i]
		if holder.Name == desired.GetName() || !slices.ContainsFunc(nodePorts(holder), func(port int32) bool { return slices.Contains(ports, port) }) {
			continue
		}
		key := object.Key{Kind: "Service", Namespace: holder.Namespace, Name: holder.Name}
		owner, owned := g.Board.OwnerOf(ctx, g.Owner, holder)
		if !owned || hasRetainPolicy(holder) || len(object.Sharers(holder.Annotations)) > 0 {
			continue
		}
		if !g.Board.MayAdopt(ctx, g.Owner, owner, key, holder) || g.isWantedNext(ctx, key) {
			if owner == g.Owner {
				continue // the API server reports the conflict
			}
			return freed, &WaitError{Why: fmt.Sprintf("%s of Component %s has the node port", key, owner.Name)}
		}
		err := g.Actor.Delete(ctx, holder, client.Preconditions{UID: &holder.UID, ResourceVersion: &holder.ResourceVersion})
		if client.IgnoreNotFound(err) != nil {
			return freed, fmt.Errorf("deleting %s, which has its node port: %w", key, err)
		}
		freed = true
	}
	return freed, nil
}

// isWantedNext is isWanted without the Components whose content is about to be replaced.
func (g *Guard) isWantedNext(ctx context.Context, key object.Key) (wanted bool) {
	g.Board.withView(ctx, g.Owner, func(v view) bool {
		wanted = v.self.wants(key) || slices.ContainsFunc(v.others(), func(other *entry) bool { return other.wants(key) && !v.supersedes(other) })
		return true
	})
	return wanted
}

// HasNeighbors reports whether another Component shares the namespace of owner, or owner is nested.
func (b *Board) HasNeighbors(ctx context.Context, owner object.Owner) (has bool) {
	b.withView(ctx, owner, func(v view) bool {
		components, err := v.list(owner.Namespace)
		has = err != nil || len(components) > 1 || v.self.Parent != nil
		return true
	})
	return has
}
