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

// queryResult is an answer with its reason, or the reason why there is none.
type queryResult struct {
	// answer is nil if the result is unknown.
	answer *bool
	// reason is a reason from package condition, or empty if the answer needs none.
	reason  string
	message string
	// cause, cannotApply and awaitedAction answer a diagnostic query.
	cause         string
	cannotApply   bool
	awaitedAction string
	// request is the answer to a request.
	request corev1alpha1.RequestAnswer
	// recheck is the requeue delay if the result can change without a watch event, or 0.
	recheck time.Duration
}

func knownResult(answer bool, reason, format string, args ...any) queryResult {
	return queryResult{answer: &answer, reason: reason, message: fmt.Sprintf(format, args...)}
}

func unknownResult(format string, args ...any) queryResult {
	return queryResult{reason: condition.ReasonUnbound, message: fmt.Sprintf(format, args...)}
}

// isDeployed reports whether an object runs as delivered, based on the Helm release that its operator created. Operator
// SDK names the release after the object.
func (r *Reconciler) isDeployed(ctx context.Context, observation types.NamespacedName, query *corev1alpha1.ObservedObject) (queryResult, error) {
	if query == nil {
		return queryResult{}, errors.New("the hub asks for the health of an object, but names none")
	}
	// 1. The object itself.
	name := types.NamespacedName{Namespace: observation.Namespace, Name: query.Name}
	object, err := r.getAndWatch(ctx, observation, reference{schema.FromAPIVersionAndKind(query.APIVersion, query.Kind), name})
	if meta.IsNoMatchError(err) {
		return r.awaitKind(ctx, observation, query)
	}
	if err != nil {
		return queryResult{}, err
	}
	if object == nil || !object.GetDeletionTimestamp().IsZero() {
		return knownResult(false, condition.ReasonRollingOut, "%s %s is not on the cluster", query.Kind, name), nil
	}
	// 2. The operator's Helm release.
	spec, _, _ := unstructured.NestedMap(object.Object, "spec")
	if err := r.watches.add(observation, reference{secretKind, types.NamespacedName{Namespace: name.Namespace, Name: recordPrefix + name.Name}}); err != nil {
		return queryResult{}, err
	}
	release, err := r.releases.find(ctx, name, spec)
	if exceeded := (*evaluate.LimitError)(nil); errors.As(err, &exceeded) {
		return queryResult{reason: condition.ReasonEvaluationExceeded, message: err.Error(), recheck: limitRecheck}, nil
	}
	if err != nil {
		return queryResult{}, err
	}
	failure, seen := operatorStatus(object)
	if release == nil && !seen {
		return unknownResult("no operator manages %s %s: install one that watches namespace %s", query.Kind, name, name.Namespace), nil
	}
	if pending, err := waitsFor(query, spec, release); pending != "" || err != nil {
		return knownResult(false, condition.ReasonRollingOut, "%s %s %s%s", query.Kind, name, pending, failure), err
	}
	// 3. The objects in the release.
	return r.areHealthy(ctx, observation, release)
}

// getAndWatch reads a live object and enqueues the Observation on later changes to it. It returns nil if the object
// does not exist.
func (r *Reconciler) getAndWatch(ctx context.Context, observation types.NamespacedName, ref reference) (*unstructured.Unstructured, error) {
	if _, err := r.mapper.RESTMapping(ref.kind.GroupKind(), ref.kind.Version); err != nil {
		return nil, err
	}
	if err := r.watches.add(observation, ref); err != nil {
		return nil, err
	}
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(ref.kind)
	err := r.spokeReader.Get(ctx, ref.key, live)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading %s %s: %w", ref.kind.Kind, ref.key, err)
	}
	return live, nil
}

// awaitKind enqueues the Observation when CRDs change. The API server starts serving a kind shortly after the CRD's
// last event, so an established kind is polled.
func (r *Reconciler) awaitKind(ctx context.Context, observation types.NamespacedName, query *corev1alpha1.ObservedObject) (queryResult, error) {
	result := unknownResult("this cluster has no kind %s of %s: install the operator that provides it", query.Kind, query.APIVersion)
	if err := r.watches.add(observation, reference{kind: definitionKind}); err != nil {
		return result, err
	}
	wanted := schema.FromAPIVersionAndKind(query.APIVersion, query.Kind)
	names := &metav1.PartialObjectMetadataList{}
	names.SetGroupVersionKind(definitionKind)
	if err := r.spokeClient.List(ctx, names); err != nil {
		return result, fmt.Errorf("listing the CustomResourceDefinitions of this cluster: %w", err)
	}
	for i := range names.Items {
		if !strings.HasSuffix(names.Items[i].Name, "."+wanted.Group) {
			continue
		}
		definition := &apiextensionsv1.CustomResourceDefinition{}
		err := r.spokeReader.Get(ctx, client.ObjectKeyFromObject(&names.Items[i]), definition)
		if client.IgnoreNotFound(err) != nil {
			return result, fmt.Errorf("reading CustomResourceDefinition %s: %w", names.Items[i].Name, err)
		}
		if establishes(definition, wanted) {
			result.recheck = shortRecheck
		}
	}
	return result, nil
}

func establishes(definition *apiextensionsv1.CustomResourceDefinition, kind schema.GroupVersionKind) bool {
	return definition.Spec.Group == kind.Group && definition.Status.AcceptedNames.Kind == kind.Kind &&
		slices.ContainsFunc(definition.Spec.Versions, func(version apiextensionsv1.CustomResourceDefinitionVersion) bool {
			return version.Name == kind.Version && version.Served
		}) &&
		slices.ContainsFunc(definition.Status.Conditions, func(cond apiextensionsv1.CustomResourceDefinitionCondition) bool {
			return cond.Type == apiextensionsv1.Established && cond.Status == apiextensionsv1.ConditionTrue
		})
}

// waitsFor explains why the release does not reflect the delivered spec yet, or returns "".
func waitsFor(query *corev1alpha1.ObservedObject, spec map[string]any, release *release) (string, error) {
	hash, err := spechash.Of(spec)
	switch {
	case err != nil:
		return "", err
	case hash != query.SpecHash:
		return "differs from what the hub delivered", nil
	case release == nil:
		return "has no Helm release yet", nil
	case release.status != helmrelease.StatusDeployed:
		return fmt.Sprintf("has a Helm release in status %s", release.status), nil
	case !release.matchesSpec:
		return "still has a Helm release of another spec", nil
	}
	return "", nil
}

// operatorStatus returns the failure that an Operator SDK operator reports in the object's status, and whether it has
// seen the object.
func operatorStatus(object *unstructured.Unstructured) (failure string, seen bool) {
	conditions, _, _ := unstructured.NestedSlice(object.Object, "status", "conditions")
	for _, item := range conditions {
		cond, _ := item.(map[string]any)
		if typ := cond["type"]; cond["status"] == "True" && (typ == "ReleaseFailed" || typ == "Irreconcilable") {
			failure = fmt.Sprintf("; its operator reports: %v", cond["message"])
		}
	}
	return failure, len(conditions) > 0
}

// areHealthy assesses the objects of a release with the generic health checks.
func (r *Reconciler) areHealthy(ctx context.Context, observation types.NamespacedName, release *release) (queryResult, error) {
	for _, object := range release.objects {
		key := types.NamespacedName{Namespace: object.GetNamespace(), Name: object.GetName()}
		live, err := r.getAndWatch(ctx, observation, reference{object.GroupVersionKind(), key})
		if err != nil {
			return queryResult{}, err
		}
		if live == nil {
			return knownResult(false, condition.ReasonUnhealthy, "%s %s is gone", object.GetKind(), key), nil
		}
		inspected := health.Object{Output: cue.Output{Object: object}, Live: live}
		if err := r.inspector.Inspect(ctx, nil, &inspected); err != nil {
			return queryResult{}, err
		}
		assessment, err := health.JudgeSome([]health.Object{inspected})
		if err != nil {
			return queryResult{}, err
		}
		if !assessment.Healthy {
			result := knownResult(false, assessment.Reason, "%s", strings.TrimSuffix(assessment.Message, "."))
			result.recheck = assessment.RecheckAfter
			return result, nil
		}
	}
	return knownResult(true, condition.ReasonHealthy, "its Helm release is deployed, and all %d objects are healthy", len(release.objects)), nil
}
