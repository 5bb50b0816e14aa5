package observation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	helmrelease "helm.sh/helm/v3/pkg/release"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/health"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/shared/spechash"
)

var definitionKind = apiextensionsv1.SchemeGroupVersion.WithKind("CustomResourceDefinition")

// verdict is an answer with its reason, or the reason why there is none.
type verdict struct {
	// answer is nil where there is none.
	answer *bool
	// reason is one of package condition, and empty where the answer says it all.
	reason  string
	message string
	// cause is the answer to a diagnostic query.
	cause string
	// cannotApply is part of that answer.
	cannotApply bool
	// awaitedAction is part of it too.
	awaitedAction string
	// request is the answer to a request.
	request corev1alpha1.RequestAnswer
	// recheck is when it may be another one though nothing tells so, or 0.
	recheck time.Duration
}

func says(answer bool, reason, format string, args ...any) verdict {
	return verdict{answer: &answer, reason: reason, message: fmt.Sprintf(format, args...)}
}

func saysNothing(format string, args ...any) verdict {
	return verdict{reason: condition.ReasonUnbound, message: fmt.Sprintf(format, args...)}
}

// isDeployed tells whether an object runs as the hub delivered it, by the Helm release that its operator made of it. The release has the
// object's name, as operators of Operator SDK name it.
func (r *Reconciler) isDeployed(ctx context.Context, observation types.NamespacedName, asked *corev1alpha1.ObservedObject) (verdict, error) {
	if asked == nil {
		return verdict{}, errors.New("the hub asks for the health of an object, but names none")
	}
	// 1. The object itself.
	name := types.NamespacedName{Namespace: observation.Namespace, Name: asked.Name}
	object, err := r.look(ctx, observation, reference{schema.FromAPIVersionAndKind(asked.APIVersion, asked.Kind), name})
	if meta.IsNoMatchError(err) {
		return r.awaitKind(ctx, observation, asked)
	}
	if err != nil {
		return verdict{}, err
	}
	if object == nil || !object.GetDeletionTimestamp().IsZero() {
		return says(false, condition.ReasonRollingOut, "%s %s is not on the cluster", asked.Kind, name), nil
	}
	// 2. What its operator made of it.
	spec, _, _ := unstructured.NestedMap(object.Object, "spec")
	if err := r.watches.add(observation, reference{secretKind, types.NamespacedName{Namespace: name.Namespace, Name: recordPrefix + name.Name}}); err != nil {
		return verdict{}, err
	}
	release, err := r.releases.find(ctx, name, spec)
	if exceeded := (*evaluate.LimitError)(nil); errors.As(err, &exceeded) {
		return verdict{reason: condition.ReasonEvaluationExceeded, message: err.Error(), recheck: later}, nil
	}
	if err != nil {
		return verdict{}, err
	}
	complaint, seen := operatorSays(object)
	if release == nil && !seen {
		return saysNothing("no operator manages %s %s: install one that watches namespace %s", asked.Kind, name, name.Namespace), nil
	}
	if waits, err := waitsFor(asked, spec, release); waits != "" || err != nil {
		return says(false, condition.ReasonRollingOut, "%s %s %s%s", asked.Kind, name, waits, complaint), err
	}
	// 3. What is in it.
	return r.areHealthy(ctx, observation, release)
}

// look reads an object live, and has the Observation woken whenever it changes. It gives nil where there is none.
func (r *Reconciler) look(ctx context.Context, observation types.NamespacedName, on reference) (*unstructured.Unstructured, error) {
	if _, err := r.mapper.RESTMapping(on.kind.GroupKind(), on.kind.Version); err != nil {
		return nil, err
	}
	if err := r.watches.add(observation, on); err != nil {
		return nil, err
	}
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(on.kind)
	err := r.spokeReader.Get(ctx, on.key, live)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading %s %s: %w", on.kind.Kind, on.key, err)
	}
	return live, nil
}

// awaitKind has the Observation woken when kinds come to the cluster. An API server serves a kind a moment after it has said so for the
// last time, so a kind that is established is asked for again.
func (r *Reconciler) awaitKind(ctx context.Context, observation types.NamespacedName, asked *corev1alpha1.ObservedObject) (verdict, error) {
	found := saysNothing("this cluster has no kind %s of %s: install the operator that provides it", asked.Kind, asked.APIVersion)
	if err := r.watches.add(observation, reference{kind: definitionKind}); err != nil {
		return found, err
	}
	wanted := schema.FromAPIVersionAndKind(asked.APIVersion, asked.Kind)
	names := &metav1.PartialObjectMetadataList{}
	names.SetGroupVersionKind(definitionKind)
	if err := r.spokeClient.List(ctx, names); err != nil {
		return found, fmt.Errorf("listing the CustomResourceDefinitions of this cluster: %w", err)
	}
	for i := range names.Items {
		if !strings.HasSuffix(names.Items[i].Name, "."+wanted.Group) {
			continue
		}
		definition := &apiextensionsv1.CustomResourceDefinition{}
		err := r.spokeReader.Get(ctx, client.ObjectKeyFromObject(&names.Items[i]), definition)
		if client.IgnoreNotFound(err) != nil {
			return found, fmt.Errorf("reading CustomResourceDefinition %s: %w", names.Items[i].Name, err)
		}
		if establishes(definition, wanted) {
			found.recheck = soon
		}
	}
	return found, nil
}

func establishes(definition *apiextensionsv1.CustomResourceDefinition, kind schema.GroupVersionKind) bool {
	return definition.Spec.Group == kind.Group && definition.Status.AcceptedNames.Kind == kind.Kind &&
		slices.ContainsFunc(definition.Spec.Versions, func(version apiextensionsv1.CustomResourceDefinitionVersion) bool {
			return version.Name == kind.Version && version.Served
		}) &&
		slices.ContainsFunc(definition.Status.Conditions, func(one apiextensionsv1.CustomResourceDefinitionCondition) bool {
			return one.Type == apiextensionsv1.Established && one.Status == apiextensionsv1.ConditionTrue
		})
}

// waitsFor says what is missing until the release stands for what the hub delivered, or "".
func waitsFor(asked *corev1alpha1.ObservedObject, spec map[string]any, release *release) (string, error) {
	hash, err := spechash.Of(spec)
	switch {
	case err != nil:
		return "", err
	case hash != asked.SpecHash:
		return "differs from what the hub delivered", nil
	case release == nil:
		return "has no Helm release yet", nil
	case release.status != helmrelease.StatusDeployed:
		return fmt.Sprintf("has a Helm release in status %s", release.status), nil
	case !release.carries:
		return "still has a Helm release of another spec", nil
	}
	return "", nil
}

// operatorSays is what an operator of Operator SDK complains of in the status of an object, and whether it has seen the object at all.
func operatorSays(object *unstructured.Unstructured) (complaint string, seen bool) {
	conditions, _, _ := unstructured.NestedSlice(object.Object, "status", "conditions")
	for _, item := range conditions {
		one, _ := item.(map[string]any)
		if typ := one["type"]; one["status"] == "True" && (typ == "ReleaseFailed" || typ == "Irreconcilable") {
			complaint = fmt.Sprintf("; its operator reports: %v", one["message"])
		}
	}
	return complaint, len(conditions) > 0
}

// areHealthy judges the objects of a release by what is common to Kubernetes' kinds.
func (r *Reconciler) areHealthy(ctx context.Context, observation types.NamespacedName, release *release) (verdict, error) {
	for _, object := range release.objects {
		key := types.NamespacedName{Namespace: object.GetNamespace(), Name: object.GetName()}
		live, err := r.look(ctx, observation, reference{object.GroupVersionKind(), key})
		if err != nil {
			return verdict{}, err
		}
		if live == nil {
			return says(false, condition.ReasonUnhealthy, "%s %s is gone", object.GetKind(), key), nil
		}
		inspected := health.Object{Output: cue.Output{Object: object}, Live: live}
		if err := r.inspector.Inspect(ctx, nil, &inspected); err != nil {
			return verdict{}, err
		}
		judged, err := health.JudgeSome([]health.Object{inspected})
		if err != nil {
			return verdict{}, err
		}
		if !judged.Healthy {
			found := says(false, judged.Reason, "%s", strings.TrimSuffix(judged.Message, "."))
			found.recheck = judged.RecheckAfter
			return found, nil
		}
	}
	return says(true, condition.ReasonHealthy, "its Helm release is deployed, and all %d objects are healthy", len(release.objects)), nil
}
