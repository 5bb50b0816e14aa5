package preview

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/sign"
)

// given is what the clusters have been given of an Application.
type given struct {
	// clusters has the Components of each, by the names of their works.
	clusters map[string]map[string]*instance
	// byHash has each distinct Component, by its content hash.
	byHash map[string]*instance
	// newest is the Component that was written last, or nil.
	newest *instance
}

// readGiven reads the works of an Application, which may be nil.
func (r *run) readGiven(ctx context.Context, app *corev1alpha1.Application) (given, error) {
	found := given{clusters: map[string]map[string]*instance{}, byHash: map[string]*instance{}}
	if app == nil {
		return found, nil
	}
	works := &workv1.ManifestWorkList{}
	if err := r.hub.List(ctx, works, client.MatchingLabels{dispatch.OwnerUIDLabel: string(app.UID)}); err != nil {
		return found, fmt.Errorf("listing the ManifestWorks of Application %s: %w", app.Name, err)
	}
	var last time.Time
	for i := range works.Items {
		work := &works.Items[i]
		if !work.DeletionTimestamp.IsZero() {
			continue
		}
		hash := work.Annotations[dispatch.ContentHashAnnotation]
		if found.byHash[hash] == nil {
			component, err := r.componentOf(ctx, work)
			if err != nil {
				return found, fmt.Errorf("reading ManifestWork %s/%s: %w", work.Namespace, work.Name, err)
			}
			found.byHash[hash] = newInstance(component, client.ObjectKeyFromObject(app))
		}
		if found.clusters[work.Namespace] == nil {
			found.clusters[work.Namespace] = map[string]*instance{}
		}
		found.clusters[work.Namespace][work.Name] = found.byHash[hash]
		if written := dispatch.WrittenAt(work); !written.Before(last) {
			last, found.newest = written, found.byHash[hash]
		}
	}
	return found, nil
}

// componentOf returns the Component in a work with its signed spec, which is the one that the agent uses.
func (r *run) componentOf(ctx context.Context, work *workv1.ManifestWork) (*corev1alpha1.Component, error) {
	if len(work.Spec.Workload.Manifests) != 1 {
		return nil, errors.New("it does not have exactly one Component")
	}
	component := &corev1alpha1.Component{}
	if err := json.Unmarshal(work.Spec.Workload.Manifests[0].Raw, component); err != nil {
		return nil, err
	}
	if component.Spec.Signed == nil {
		return nil, errors.New("it is not signed")
	}
	statement, err := sign.Unverified(component.Spec.Signed)
	if err != nil {
		return nil, err
	}
	component.Spec, component.Annotations = corev1alpha1.ComponentSpec{}, nil
	if err := statement.DecodeSpec(&component.Spec); err != nil || statement.Definitions == "" {
		return component, err
	}
	name, _ := dispatch.DefinitionsOf(work)
	shared := &workv1.ManifestWork{}
	if err := r.hub.Get(ctx, client.ObjectKey{Namespace: work.Namespace, Name: name}, shared); err != nil {
		return nil, fmt.Errorf("reading its shared definitions: %w", err)
	}
	component.Spec.DefinitionSnapshot, err = dispatch.OpenDefinitions(shared, statement.Definitions)
	return component, err
}
