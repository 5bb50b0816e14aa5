package operations

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/kinds"
	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/change/release"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Kinds of a Subject.
const (
	KindSpace       = "Space"
	KindApplication = "Application"
	KindComponent   = "Component"
)

var kindWords = map[string]string{
	"space": KindSpace, "spaces": KindSpace, "application": KindApplication, "applications": KindApplication, "app": KindApplication, "wapp": KindApplication,
	"component": KindComponent, "components": KindComponent, "comp": KindComponent,
}

// Subject is a user's reference to a Space with its variants, an Application, or a Component by its name on the
// clusters.
type Subject struct {
	// Kind is empty for a Space or an Application.
	Kind, Name string
}

// ParseSubject reads NAME, KIND/NAME or KIND NAME.
func ParseSubject(args []string) (Subject, error) {
	parts := strings.Split(strings.Join(args, "/"), "/")
	subject := Subject{Name: parts[len(parts)-1]}
	if len(parts) == 2 {
		subject.Kind = kindWords[parts[0]]
	}
	const forms = "specify NAME, space/NAME, application/NAME or component/NAME"
	switch {
	case subject.Name == "" || len(parts) > 2:
		return Subject{}, errors.New(forms)
	case len(parts) == 2 && subject.Kind == "":
		return Subject{}, fmt.Errorf("unknown command or kind %q: %s", parts[0], forms)
	}
	return subject, nil
}

// Target is a resolved Subject.
type Target struct {
	// Spaces are the named Space and its variants, upstreams first and otherwise in the order of their stages. It is empty if the subject
	// is an Application.
	Spaces []*changev1alpha1.Space
	// Applications holds the named Application, or the Applications that the Spaces have released.
	Applications []corev1alpha1.Application

	// neighbors are all Spaces of the namespace, by name.
	neighbors map[string]*changev1alpha1.Space
}

// Space returns the named Space, or nil.
func (t *Target) Space() *changev1alpha1.Space {
	if len(t.Spaces) == 0 {
		return nil
	}
	return t.Spaces[0]
}

// ReleasedBy returns the Applications of one of the Spaces.
func (t *Target) ReleasedBy(space *changev1alpha1.Space) []corev1alpha1.Application {
	return slices.DeleteFunc(slices.Clone(t.Applications), func(app corev1alpha1.Application) bool {
		return app.Labels[changev1alpha1.SpaceUIDLabel] != string(space.UID)
	})
}

// Find resolves the subject literally.
func (s Subject) Find(ctx context.Context, hubClient client.Reader, namespace string) (*Target, error) {
	named, err := s.applications(ctx, hubClient, namespace)
	if err != nil {
		return nil, err
	}
	family := &Target{}
	if s.Kind == "" || s.Kind == KindSpace {
		// A user of Applications alone may not be allowed to read Spaces.
		if family, err = familyOf(ctx, hubClient, client.ObjectKey{Namespace: namespace, Name: s.Name}); err != nil && (len(named) == 0 || !apierrors.IsForbidden(err)) {
			return nil, err
		}
	}
	switch isSpace := family != nil && family.Space() != nil; {
	case !isSpace && len(named) > 0:
		return &Target{Applications: named}, nil
	case !isSpace && s.Kind == "":
		return nil, fmt.Errorf("there is no Space or Application %s in namespace %s", s.Name, namespace)
	case !isSpace:
		return nil, fmt.Errorf("there is no %s %s in namespace %s of the hub", s.Kind, s.Name, namespace)
	case len(named) > 0 && !slices.ContainsFunc(family.Applications, func(app corev1alpha1.Application) bool { return app.UID == named[0].UID }):
		return nil, fmt.Errorf("%s is both a Space and an unrelated Application: specify space/%[1]s or application/%[1]s", s.Name)
	}
	return family, nil
}

// FindOwner is like Find, but resolves an Application to the Space that released it, because the Space would revert any
// edit.
func (s Subject) FindOwner(ctx context.Context, hubClient client.Reader, namespace string) (*Target, error) {
	target, err := s.Find(ctx, hubClient, namespace)
	if err != nil || target.Space() != nil {
		return target, err
	}
	if len(target.Applications) > 1 {
		return nil, fmt.Errorf("the Component %s belongs to the Applications %s and %s: name one of them", s.Name, target.Applications[0].Name, target.Applications[1].Name)
	}
	app := &target.Applications[0]
	key, isReleased := SpaceOf(app)
	if !isReleased {
		return target, nil
	}
	family, err := familyOf(ctx, hubClient, key)
	switch {
	case err != nil:
		return nil, fmt.Errorf("Space %s releases Application %s: %w", key, app.Name, err)
	case family.Space() == nil || len(target.ReleasedBy(family.Space())) == 0: // a copy, or one that has outlived its Space
		return target, nil
	}
	return family, nil
}

// FindToShow resolves a subject for read-only commands: a bare name like FindOwner, and a name with a kind like Find.
func (s Subject) FindToShow(ctx context.Context, hubClient client.Reader, namespace string) (*Target, error) {
	if s.Kind == "" {
		if target, err := s.FindOwner(ctx, hubClient, namespace); !apierrors.IsForbidden(err) {
			return target, err
		}
	}
	return s.Find(ctx, hubClient, namespace)
}

// SpaceOf returns the Space that has released an Application, if one has.
func SpaceOf(app *corev1alpha1.Application) (client.ObjectKey, bool) {
	namespace, name, isReleased := strings.Cut(app.Annotations[changev1alpha1.SpaceAnnotation], "/")
	return client.ObjectKey{Namespace: namespace, Name: name}, isReleased
}

// applications returns the Applications that have the subject's name, or its Component.
func (s Subject) applications(ctx context.Context, hubClient client.Reader, namespace string) ([]corev1alpha1.Application, error) {
	switch s.Kind {
	case KindSpace:
		return nil, nil
	case KindComponent:
		list := &corev1alpha1.ApplicationList{}
		if err := hubClient.List(ctx, list, client.InNamespace(namespace)); err != nil {
			return nil, fmt.Errorf("listing the Applications in namespace %s: %w", namespace, err)
		}
		return slices.DeleteFunc(list.Items, func(app corev1alpha1.Application) bool { return !componentsOf(&app).Has(s.Name) }), nil
	}
	app := corev1alpha1.Application{}
	switch err := hubClient.Get(ctx, client.ObjectKey{Namespace: namespace, Name: s.Name}, &app); {
	case apierrors.IsNotFound(err):
		return nil, nil
	case kinds.IsMissing(err):
		return nil, fmt.Errorf("this cluster is not a Wheelwright hub: select the hub with --context (%w)", err)
	case err != nil:
		return nil, fmt.Errorf("reading Application %s/%s: %w", namespace, s.Name, err)
	}
	return []corev1alpha1.Application{app}, nil
}

// familyOf returns a Space with all its variants and their Applications. The target is empty if there is no such Space.
func familyOf(ctx context.Context, hubClient client.Reader, key client.ObjectKey) (*Target, error) {
	spaces := &changev1alpha1.SpaceList{}
	if err := hubClient.List(ctx, spaces, client.InNamespace(key.Namespace)); err != nil {
		return nil, fmt.Errorf("listing the Spaces in namespace %s: %w", key.Namespace, err)
	}
	target, variants := &Target{neighbors: map[string]*changev1alpha1.Space{}}, map[string][]*changev1alpha1.Space{}
	for i := range spaces.Items {
		space := &spaces.Items[i]
		if target.neighbors[space.Name] = space; space.Name == key.Name {
			target.Spaces = append(target.Spaces, space)
		} else { // omitting the named Space breaks upstream cycles
			variants[space.Spec.Upstream] = append(variants[space.Spec.Upstream], space)
		}
	}
	for i := 0; i < len(target.Spaces); i++ {
		space := target.Spaces[i]
		position := func(variant *changev1alpha1.Space) int {
			return slices.IndexFunc(space.TargetedStages(), func(stage changev1alpha1.WorkflowStage) bool { return space.VariantName(stage.Name) == variant.Name })
		}
		slices.SortStableFunc(variants[space.Name], func(a, b *changev1alpha1.Space) int { return position(a) - position(b) })
		target.Spaces = append(target.Spaces, variants[space.Name]...)
		found := &corev1alpha1.ApplicationList{}
		err := hubClient.List(ctx, found, client.InNamespace(release.Namespace(space)), client.MatchingLabels{changev1alpha1.SpaceUIDLabel: string(space.UID)})
		if err != nil {
			return nil, fmt.Errorf("listing the Applications of Space %s: %w", space.Name, err)
		}
		target.Applications = append(target.Applications, found.Items...)
	}
	return target, nil
}

// componentsOf returns the names of an Application's Components on the clusters, including those that are being deleted.
func componentsOf(app *corev1alpha1.Application) sets.Set[string] {
	names := sets.New[string]()
	for _, component := range app.Spec.Components {
		names.Insert(application.ComponentName(app, component.Name))
	}
	if app.Status.Deliveries != nil {
		for _, delivered := range app.Status.Deliveries.Components {
			names.Insert(delivered.FullName)
		}
	}
	for _, waiting := range app.Status.AwaitingAction {
		names.Insert(waiting.FullName)
	}
	return names
}
