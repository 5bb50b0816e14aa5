package secrets

import (
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// restartedAtAnnotation is what kubectl rollout restart sets. Controllers that manage workloads tolerate it.
const restartedAtAnnotation = "kubectl.kubernetes.io/restartedAt"

// restartWorkloads restarts the workloads that use a Secret. Repeating it with the same time changes nothing.
func restartWorkloads(ctx context.Context, accountClient client.Client, secret types.NamespacedName, changed string) error {
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"template":{"metadata":{"annotations":{%q:%q}}}}}`, restartedAtAnnotation, changed))
	for _, kind := range []string{"DeploymentList", "StatefulSetList", "DaemonSetList"} {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(appsv1.SchemeGroupVersion.WithKind(kind))
		if err := accountClient.List(ctx, list, client.InNamespace(secret.Namespace)); err != nil {
			return err
		}
		for i := range list.Items {
			var workload struct {
				Spec struct {
					Template corev1.PodTemplateSpec `json:"template"`
				} `json:"spec"`
			}
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(list.Items[i].Object, &workload); err != nil {
				return err
			}
			if !uses(workload.Spec.Template.Spec, secret.Name) {
				continue
			}
			if err := accountClient.Patch(ctx, &list.Items[i], patch, client.FieldOwner("wheelwright-restart")); client.IgnoreNotFound(err) != nil {
				return err
			}
		}
	}
	return nil
}

// uses reports whether a pod reads a Secret. Pull secrets do not count: running containers do not need them.
func uses(pod corev1.PodSpec, secret string) bool {
	for _, volume := range pod.Volumes {
		if volume.Secret != nil && volume.Secret.SecretName == secret {
			return true
		}
		if volume.Projected != nil && slices.ContainsFunc(volume.Projected.Sources, func(source corev1.VolumeProjection) bool {
			return source.Secret != nil && source.Secret.Name == secret
		}) {
			return true
		}
	}
	for _, container := range slices.Concat(pod.InitContainers, pod.Containers) {
		for _, source := range container.EnvFrom {
			if source.SecretRef != nil && source.SecretRef.Name == secret {
				return true
			}
		}
		for _, variable := range container.Env {
			if from := variable.ValueFrom; from != nil && from.SecretKeyRef != nil && from.SecretKeyRef.Name == secret {
				return true
			}
		}
	}
	return false
}
