package preview

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	jsonpatch "github.com/evanphx/json-patch/v5"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/jsonmergepatch"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// Objects predicts the effect of applying objects to the hub. It compares the Applications among them, and takes the definitions and
// the ManagedClusterSetBindings into account. Objects without a namespace get the given one.
func (d *Differ) Objects(ctx context.Context, hubClient client.Client, namespace string, objects []*unstructured.Unstructured) (*Report, error) {
	r := d.begin(hubClient)
	var edits []edit
	seen := map[client.ObjectKey]bool{}
	for _, object := range objects {
		object = object.DeepCopy()
		var err error
		switch kind := object.GroupVersionKind(); {
		case kind.Group == corev1alpha1.GroupVersion.Group && kind.Kind == "Application":
			object.SetNamespace(cmp.Or(object.GetNamespace(), namespace))
			if seen[client.ObjectKeyFromObject(object)] {
				return nil, fmt.Errorf("there are two Applications named %s: remove one", object.GetName())
			}
			seen[client.ObjectKeyFromObject(object)] = true
			var e edit
			e, err = r.editOf(ctx, object)
			edits = append(edits, e)
		case kind.Group == corev1alpha1.GroupVersion.Group && strings.HasSuffix(kind.Kind, "Definition"):
			object.SetNamespace("")
			err = r.hub.Create(ctx, object)
		case kind.Kind == "ManagedClusterSetBinding":
			object.SetNamespace(cmp.Or(object.GetNamespace(), namespace))
			err = r.hub.Create(ctx, object)
		case mayChangeClusters(kind):
			r.report.Unknown = append(r.report.Unknown, fmt.Sprintf("%s %s is not compared, and may change what clusters get", kind.Kind, object.GetName()))
		case kind.Kind != "Namespace":
			r.report.notef("%s %s is not compared", kind.Kind, object.GetName())
		}
		if err != nil {
			return nil, fmt.Errorf("%s %s: %w", object.GetKind(), object.GetName(), err)
		}
	}
	if len(edits) == 0 && d.live != nil {
		return nil, errors.New("there is no Application in the input: to compare Spaces, apply them with spec.paused, and run wheel diff --live without a file")
	}
	if len(edits) == 0 {
		return nil, errors.New("there is no Application in the input: for manifests or a chart, use wheel deploy --dry-run")
	}
	return r.finish(ctx, r.diffEdits(ctx, edits, Group{}))
}

// mayChangeClusters reports whether objects of a kind are inputs of delivery, as Spaces, Placements and listed Secrets are.
func mayChangeClusters(kind schema.GroupVersionKind) bool {
	return strings.HasSuffix(kind.Group, ".wheelwright.dev") || kind.Group == valdv1.GroupVersion.Group || kind.Group == clusterv1.GroupName ||
		kind.GroupKind() == schema.GroupKind{Kind: "Secret"}
}

// editOf returns an Application before and after a simulated kubectl apply.
func (r *run) editOf(ctx context.Context, manifest *unstructured.Unstructured) (edit, error) {
	e := edit{current: &corev1alpha1.Application{}, next: &corev1alpha1.Application{}}
	encoded, err := manifest.MarshalJSON()
	if err == nil {
		err = yaml.UnmarshalStrict(encoded, e.next)
	}
	if err == nil {
		err = r.hub.Get(ctx, client.ObjectKeyFromObject(manifest), e.current)
	}
	switch {
	case apierrors.IsNotFound(err):
		e.current, e.next.Status, e.next.ResourceVersion = nil, corev1alpha1.ApplicationStatus{}, ""
		return e, r.validate(r.hub.Client.Create(ctx, e.next), e.next)
	case err != nil:
		return e, err
	}
	if e.next, err = simulateApply(e.current, manifest); err != nil {
		return e, err
	}
	if space := spaceOf(e.current); space != "" {
		r.report.notef("Space %s releases Application %s, and would undo this edit", space, manifest.GetName())
	}
	return e, r.validate(r.hub.Client.Update(ctx, e.next), e.next)
}

// validate interprets the result of a dry run, which also sets defaults. The namespace may not exist yet, and a reviewer may have no
// permission to write.
func (r *run) validate(err error, app *corev1alpha1.Application) error {
	if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) && !strings.Contains(err.Error(), "denied") {
		r.report.notef("the API server has not validated Application %s: %v", app.Name, err)
		return nil
	}
	return err
}

// simulateApply merges a spec into an Application as kubectl apply does. Without a record of the last apply, the file replaces all fields
// except those that wheel rollout sets.
func simulateApply(current *corev1alpha1.Application, manifest *unstructured.Unstructured) (*corev1alpha1.Application, error) {
	var last struct {
		Spec json.RawMessage `json:"spec"`
	}
	if json.Unmarshal([]byte(current.Annotations[corev1.LastAppliedConfigAnnotation]), &last) != nil || last.Spec == nil {
		spec := current.Spec
		spec.Paused, spec.RefreshTime, spec.DefinitionRevision, spec.ConfirmedRemovals = false, nil, nil, nil
		last.Spec, _ = json.Marshal(spec) // it was decoded from JSON, like the other two
	}
	live, _ := json.Marshal(current.Spec)
	desired, _ := json.Marshal(manifest.Object["spec"])
	patch, err := jsonmergepatch.CreateThreeWayJSONMergePatch(last.Spec, desired, live)
	if err == nil {
		live, err = jsonpatch.MergePatch(live, patch)
	}
	if err != nil {
		return nil, fmt.Errorf("merging its spec: %w", err)
	}
	next := &corev1alpha1.Application{ObjectMeta: *current.ObjectMeta.DeepCopy(), Status: *current.Status.DeepCopy()}
	return next, json.Unmarshal(live, &next.Spec)
}
