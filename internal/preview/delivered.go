package preview

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/application"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/sign"
)

// deliveredState holds the Components that an Application has delivered to its clusters.
type deliveredState struct {
	// clusters maps a cluster and a work name to the Component.
	clusters map[string]map[string]*instance
	// byHash deduplicates Components by content hash.
	byHash map[string]*instance
	// newest is the Component that was written last, or nil. It was written at newestAt.
	newest   *instance
	newestAt time.Time
	// unknown maps a cluster and a work name to the name of a Component whose content cannot be determined.
	unknown map[string]map[string]string
}

// ensureCluster returns the Components of a cluster, and creates its entry if necessary.
func (s *deliveredState) ensureCluster(cluster string) map[string]*instance {
	if s.clusters[cluster] == nil {
		s.clusters[cluster] = map[string]*instance{}
	}
	return s.clusters[cluster]
}

func (s *deliveredState) add(cluster, work string, component *instance, writtenAt time.Time) {
	s.ensureCluster(cluster)[work] = component
	if !writtenAt.Before(s.newestAt) {
		s.newest, s.newestAt = component, writtenAt
	}
}

// instanceOf decodes each distinct content once.
func (s *deliveredState) instanceOf(content *dispatch.Content, app *corev1alpha1.Application) (*instance, error) {
	hash := content.Hash()
	if s.byHash[hash] == nil {
		component, err := content.Component()
		if err != nil {
			return nil, err
		}
		s.byHash[hash] = newInstance(component, client.ObjectKeyFromObject(app))
	}
	return s.byHash[hash], nil
}

// readDelivered reads the deliveries of an Application, which may be nil. It prefers the works, because the status can
// lag by a second.
func (r *run) readDelivered(ctx context.Context, app *corev1alpha1.Application) (*deliveredState, error) {
	state := &deliveredState{clusters: map[string]map[string]*instance{}, byHash: map[string]*instance{}, unknown: map[string]map[string]string{}}
	if app == nil {
		return state, nil
	}
	if r.hub.isHidden(app.Namespace) {
		return state, r.assumeDelivered(ctx, state, app)
	}
	works := &workv1.ManifestWorkList{}
	switch err := r.hub.List(ctx, works, client.MatchingLabels{dispatch.OwnerUIDLabel: string(app.UID)}); {
	case apierrors.IsForbidden(err):
		return state, r.addRebuilt(ctx, state, app)
	case err != nil:
		return nil, fmt.Errorf("listing the ManifestWorks of Application %s: %w", app.Name, err)
	}
	return state, r.addWorks(ctx, state, app, works.Items)
}

func (r *run) addWorks(ctx context.Context, state *deliveredState, app *corev1alpha1.Application, works []workv1.ManifestWork) error {
	for i := range works {
		work := &works[i]
		if !work.DeletionTimestamp.IsZero() {
			continue
		}
		hash := work.Annotations[dispatch.ContentHashAnnotation]
		if state.byHash[hash] == nil {
			component, err := r.componentOf(ctx, work)
			if err != nil {
				return fmt.Errorf("reading ManifestWork %s/%s: %w", work.Namespace, work.Name, err)
			}
			state.byHash[hash] = newInstance(component, client.ObjectKeyFromObject(app))
		}
		state.add(work.Namespace, work.Name, state.byHash[hash], dispatch.WrittenAt(work))
	}
	return nil
}

// addRebuilt adds the same Components as addWorks, from the status and the stored revisions.
func (r *run) addRebuilt(ctx context.Context, state *deliveredState, app *corev1alpha1.Application) error {
	rebuilt, err := application.RebuildDelivered(ctx, r.hub, app)
	if err != nil {
		return fmt.Errorf("determining what Application %s has delivered, without access to its ManifestWorks: %w", app.Name, err)
	}
	for _, delivered := range rebuilt {
		work := dispatch.WorkName("Component", app.Namespace, delivered.FullName)
		for i, cluster := range delivered.Clusters {
			if delivered.Contents == nil {
				if state.ensureCluster(cluster); state.unknown[cluster] == nil {
					state.unknown[cluster] = map[string]string{}
				}
				state.unknown[cluster][work] = delivered.FullName
				continue
			}
			component, err := state.instanceOf(delivered.Contents[i], app)
			if err != nil {
				return err
			}
			state.add(cluster, work, component, delivered.Written)
		}
	}
	return nil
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
