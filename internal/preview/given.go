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

// given is what the clusters have been given of an Application.
type given struct {
	// clusters has the Components of each, by the names of their works.
	clusters map[string]map[string]*instance
	// byHash has each distinct Component, by its content hash.
	byHash map[string]*instance
	// newest is the Component that was written last, or nil. It was written at newestAt.
	newest   *instance
	newestAt time.Time
	// unknown has the Components of each cluster whose content cannot be determined, with the names of their works as keys.
	unknown map[string]map[string]string
}

// on returns the Components of a cluster, and records that it has some.
func (g *given) on(cluster string) map[string]*instance {
	if g.clusters[cluster] == nil {
		g.clusters[cluster] = map[string]*instance{}
	}
	return g.clusters[cluster]
}

func (g *given) add(cluster, work string, component *instance, written time.Time) {
	g.on(cluster)[work] = component
	if !written.Before(g.newestAt) {
		g.newest, g.newestAt = component, written
	}
}

// instanceOf decodes each distinct content once.
func (g *given) instanceOf(content *dispatch.Content, app *corev1alpha1.Application) (*instance, error) {
	hash := content.Hash()
	if g.byHash[hash] == nil {
		component, err := content.Component()
		if err != nil {
			return nil, err
		}
		g.byHash[hash] = newInstance(component, client.ObjectKeyFromObject(app))
	}
	return g.byHash[hash], nil
}

// readGiven reads what was delivered of an Application, which may be nil. Its works come first, because its status can be a second behind.
func (r *run) readGiven(ctx context.Context, app *corev1alpha1.Application) (*given, error) {
	found := &given{clusters: map[string]map[string]*instance{}, byHash: map[string]*instance{}, unknown: map[string]map[string]string{}}
	if app == nil {
		return found, nil
	}
	if r.hub.isHidden(app.Namespace) {
		return found, r.assumeDelivered(ctx, found, app)
	}
	works := &workv1.ManifestWorkList{}
	switch err := r.hub.List(ctx, works, client.MatchingLabels{dispatch.OwnerUIDLabel: string(app.UID)}); {
	case apierrors.IsForbidden(err):
		return found, r.addRebuilt(ctx, found, app)
	case err != nil:
		return nil, fmt.Errorf("listing the ManifestWorks of Application %s: %w", app.Name, err)
	}
	return found, r.addWorks(ctx, found, app, works.Items)
}

func (r *run) addWorks(ctx context.Context, to *given, app *corev1alpha1.Application, works []workv1.ManifestWork) error {
	for i := range works {
		work := &works[i]
		if !work.DeletionTimestamp.IsZero() {
			continue
		}
		hash := work.Annotations[dispatch.ContentHashAnnotation]
		if to.byHash[hash] == nil {
			component, err := r.componentOf(ctx, work)
			if err != nil {
				return fmt.Errorf("reading ManifestWork %s/%s: %w", work.Namespace, work.Name, err)
			}
			to.byHash[hash] = newInstance(component, client.ObjectKeyFromObject(app))
		}
		to.add(work.Namespace, work.Name, to.byHash[hash], dispatch.WrittenAt(work))
	}
	return nil
}

// addRebuilt adds the same Components as addWorks, from the status and the stored revisions.
func (r *run) addRebuilt(ctx context.Context, to *given, app *corev1alpha1.Application) error {
	all, err := application.RebuildDelivered(ctx, r.hub, app)
	if err != nil {
		return fmt.Errorf("determining what Application %s has delivered, without access to its ManifestWorks: %w", app.Name, err)
	}
	for _, delivered := range all {
		work := dispatch.WorkName("Component", app.Namespace, delivered.FullName)
		for i, cluster := range delivered.Clusters {
			if delivered.Contents == nil {
				if to.on(cluster); to.unknown[cluster] == nil {
					to.unknown[cluster] = map[string]string{}
				}
				to.unknown[cluster][work] = delivered.FullName
				continue
			}
			component, err := to.instanceOf(delivered.Contents[i], app)
			if err != nil {
				return err
			}
			to.add(cluster, work, component, delivered.Written)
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
