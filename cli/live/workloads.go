package live

import (
	"context"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/workflow"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// podlessGroups are the API groups whose kinds are assumed to own no pods. Any other kind might.
var podlessGroups = []string{
	"", corev1alpha1.GroupVersion.Group, "rbac.authorization.k8s.io", "networking.k8s.io", "policy", "autoscaling", "apiextensions.k8s.io",
	"storage.k8s.io", "scheduling.k8s.io", "admissionregistration.k8s.io",
}

// workloads adds owned ReplicaSets, Jobs and pods, and the Jobs of workflow steps. It lists each kind once per relevant
// namespace.
func (r *treeReader) workloads(ctx context.Context) error {
	for _, namespace := range r.namespaces() {
		children := map[types.UID][]*Node{}
		for _, read := range []func(context.Context, string, map[types.UID][]*Node) error{r.replicaSets, r.jobs, r.pods} {
			err := read(ctx, namespace, children)
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if err != nil {
				r.root.Unread = append(r.root.Unread, readFailure("the ReplicaSets, Jobs and pods of namespace "+namespace, err))
			}
		}
		attach(r.root, children, map[types.UID]bool{})
	}
	return nil
}

// namespaces returns the namespaces in which a node may own pods.
func (r *treeReader) namespaces() []string {
	found := map[string]bool{}
	r.root.Walk(func(node *Node) {
		if kind := schema.FromAPIVersionAndKind(node.APIVersion, node.Kind); !slices.Contains(podlessGroups, kind.Group) && node.Present() {
			found[node.Namespace] = true
		}
		if node.Component != nil && node.Component.Status.WorkflowRun != nil {
			found[node.Namespace] = true
		}
	})
	delete(found, "")
	return slices.Sorted(maps.Keys(found))
}

// replicaSets reads the ReplicaSets that are not scaled to zero.
func (r *treeReader) replicaSets(ctx context.Context, namespace string, children map[types.UID][]*Node) error {
	sets := &appsv1.ReplicaSetList{}
	err := r.reader.List(ctx, sets, client.InNamespace(namespace))
	for i := range sets.Items {
		set := &sets.Items[i]
		if set.Status.Replicas == 0 && (set.Spec.Replicas == nil || *set.Spec.Replicas == 0) {
			continue
		}
		add(children, set, newChild(set, appsv1.SchemeGroupVersion.WithKind("ReplicaSet")))
	}
	return err
}

// jobs reads the Jobs of controllers, such as CronJobs, and of workflow steps.
func (r *treeReader) jobs(ctx context.Context, namespace string, children map[types.UID][]*Node) error {
	jobs := &batchv1.JobList{}
	err := r.reader.List(ctx, jobs, client.InNamespace(namespace))
	for i := range jobs.Items {
		job := &jobs.Items[i]
		node := newChild(job, batchv1.SchemeGroupVersion.WithKind("Job"))
		step, isStep := job.Annotations[workflow.StepAnnotation]
		if !isStep {
			add(children, job, node)
			continue
		}
		node.Step = step
		owner := types.UID(job.Labels[corev1alpha1.ComponentUIDLabel])
		children[owner] = append(children[owner], node)
	}
	return err
}

func (r *treeReader) pods(ctx context.Context, namespace string, children map[types.UID][]*Node) error {
	pods := &corev1.PodList{}
	err := r.reader.List(ctx, pods, client.InNamespace(namespace))
	for i := range pods.Items {
		pod := &pods.Items[i]
		node := &Node{APIVersion: "v1", Kind: "Pod", Namespace: pod.Namespace, Name: pod.Name}
		node.setFromPod(pod)
		add(children, pod, node)
	}
	return err
}

// newChild returns the node of an object that the Component owns indirectly.
func newChild(object client.Object, kind schema.GroupVersionKind) *Node {
	node := &Node{APIVersion: kind.GroupVersion().String(), Kind: kind.Kind, Namespace: object.GetNamespace(), Name: object.GetName()}
	node.setMetadata(object)
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		node.Health, node.Message = Unreadable, err.Error()
		return node
	}
	live := &unstructured.Unstructured{Object: fields}
	live.SetGroupVersionKind(kind)
	node.assess(live)
	return node
}

// add indexes node by the object's controller.
func add(children map[types.UID][]*Node, object metav1.Object, node *Node) {
	if owner := metav1.GetControllerOf(object); owner != nil {
		children[owner.UID] = append(children[owner.UID], node)
	}
}

// attach links children to their owners, and visits each object once.
func attach(node *Node, children map[types.UID][]*Node, visited map[types.UID]bool) {
	if node.UID == "" || visited[node.UID] {
		return
	}
	visited[node.UID] = true
	node.Below = append(node.Below, children[node.UID]...)
	for _, child := range node.Below {
		attach(child, children, visited)
	}
}
