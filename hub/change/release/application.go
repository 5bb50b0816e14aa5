package release

import (
	"cmp"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// newApplication returns an Application of one component for the target of the Space.
func (b *builder) newApplication(name, component, typ string, properties []byte) *corev1alpha1.Application {
	app := &corev1alpha1.Application{
		TypeMeta:   metav1.TypeMeta{APIVersion: corev1alpha1.GroupVersion.String(), Kind: "Application"},
		ObjectMeta: metav1.ObjectMeta{Namespace: Namespace(b.space), Name: name},
		Spec: corev1alpha1.ApplicationSpec{
			Components:         []corev1alpha1.ApplicationComponent{{Name: component, Type: typ, Properties: &runtime.RawExtension{Raw: properties}}},
			Placement:          *b.space.Spec.Target.DeepCopy(),
			ServiceAccountName: b.space.Spec.ServiceAccountName,
		},
	}
	b.protect(app)
	return app
}

// protect defaults an Application's deletion protection to the Space's, and copies the Space's confirmed removals.
func (b *builder) protect(app *corev1alpha1.Application) {
	spec := b.space.Spec.DeepCopy()
	app.Spec.DeletionProtection = cmp.Or(app.Spec.DeletionProtection, spec.DeletionProtection)
	app.Spec.RemovalLimit = cmp.Or(app.Spec.RemovalLimit, spec.RemovalLimit)
	app.Spec.ConfirmedRemovals = ptr.Deref(spec.ConfirmedRemovals, nil)
}

// addApplication applies the Space's settings to an Application. Its placement may list a subset of the target's
// clusters and set its own strategy. Selectors are rejected because they could later match other clusters.
func (b *builder) addApplication(resource *content.Resource) error {
	app := &corev1alpha1.Application{}
	if err := decode(resource, app); err != nil {
		return err
	}
	if app.Annotations[manifestset.NameFromSpaceAnnotation] == "true" {
		app.Name = b.space.Name
	}
	placement, target, account := &app.Spec.Placement, b.space.Spec.Target, b.space.Spec.ServiceAccountName
	if placement.ClusterSelector != nil || placement.PlacementRef != nil {
		return errors.New("the clusters are selected by the target of the Space: remove spec.placement, or list some of these clusters in spec.placement.clusters")
	}
	if account != "" && app.Spec.ServiceAccountName != "" && app.Spec.ServiceAccountName != account {
		return fmt.Errorf("spec.serviceAccountName must be %s, as in the Space, or be omitted", account)
	}
	if app.Spec.Retirement != nil || app.Spec.ConfirmedRemovals != nil {
		return errors.New("the Space sets spec.retirement and spec.confirmedRemovals: remove them, and confirm removals in the Space")
	}
	app.Spec.ServiceAccountName = cmp.Or(app.Spec.ServiceAccountName, account)
	b.protect(app)
	var outside []string
	for _, cluster := range placement.Clusters {
		if !b.clusters.Has(cluster) {
			outside = append(outside, cluster)
		}
	}
	if placement.Clusters == nil {
		strategy := placement.RolloutStrategy
		*placement = *target.DeepCopy()
		if strategy != nil {
			placement.RolloutStrategy = strategy
		}
	} else if placement.RolloutStrategy == nil {
		placement.RolloutStrategy = target.RolloutStrategy.DeepCopy()
	}
	b.result.Applications = append(b.result.Applications, app)
	return b.rejectUnselected(outside)
}
