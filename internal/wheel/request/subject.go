package request

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/change/release"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Kinds of a Subject.
const (
	kindSpace       = "Space"
	kindApplication = "Application"
	kindComponent   = "Component"
)

var kindWords = map[string]string{
	"space": kindSpace, "application": kindApplication, "app": kindApplication, "wapp": kindApplication, "component": kindComponent, "comp": kindComponent,
}

// Subject is what a user names: a Space with its variants, an Application, or a Component by its name on the clusters.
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
	if subject.Name == "" || len(parts) > 1 && subject.Kind == "" {
		return Subject{}, errors.New("specify NAME, space/NAME, application/NAME or component/NAME")
	}
	return subject, nil
}

// applications returns the Applications of a subject, sorted.
func (s Subject) applications(ctx context.Context, hubClient client.Reader, namespace string) ([]corev1alpha1.Application, error) {
	here := &corev1alpha1.ApplicationList{}
	if err := hubClient.List(ctx, here, client.InNamespace(namespace)); err != nil {
		return nil, fmt.Errorf("listing the Applications in namespace %s: %w", namespace, err)
	}
	named := slices.DeleteFunc(slices.Clone(here.Items), func(app corev1alpha1.Application) bool {
		if s.Kind == kindComponent {
			return !componentsOf(&app).Has(s.Name)
		}
		return s.Kind == kindSpace || app.Name != s.Name
	})
	var released []corev1alpha1.Application
	isSpace := false
	if s.Kind == "" || s.Kind == kindSpace {
		var err error
		// A user of Applications alone may not be allowed to read Spaces.
		if released, isSpace, err = releasedBy(ctx, hubClient, namespace, s.Name); err != nil && (len(named) == 0 || !apierrors.IsForbidden(err)) {
			return nil, err
		}
	}
	switch {
	case !isSpace && len(named) > 0:
		return named, nil
	case !isSpace && s.Kind == "":
		return nil, fmt.Errorf("there is no Space or Application %s in namespace %s", s.Name, namespace)
	case !isSpace:
		return nil, fmt.Errorf("there is no %s %s in namespace %s of the hub", s.Kind, s.Name, namespace)
	case len(named) > 0 && !slices.ContainsFunc(released, func(app corev1alpha1.Application) bool { return app.UID == named[0].UID }):
		return nil, fmt.Errorf("%s is both a Space and an unrelated Application: specify space/%[1]s or application/%[1]s", s.Name)
	case len(released) == 0:
		return nil, fmt.Errorf("neither Space %s nor a variant of it has released an Application", s.Name)
	}
	return released, nil
}

// releasedBy returns the Applications of a Space and of all its variants, and whether there is such a Space.
func releasedBy(ctx context.Context, hubClient client.Reader, namespace, name string) (apps []corev1alpha1.Application, exists bool, err error) {
	spaces := &changev1alpha1.SpaceList{}
	if err := hubClient.List(ctx, spaces, client.InNamespace(namespace)); err != nil {
		return nil, false, fmt.Errorf("listing the Spaces in namespace %s: %w", namespace, err)
	}
	family := sets.New(name)
	for size := 0; size != family.Len(); {
		size = family.Len()
		for _, space := range spaces.Items {
			if family.Has(space.Spec.Upstream) {
				family.Insert(space.Name)
			}
		}
	}
	for i := range spaces.Items {
		space := &spaces.Items[i]
		if exists = exists || space.Name == name; !family.Has(space.Name) {
			continue
		}
		found := &corev1alpha1.ApplicationList{}
		err := hubClient.List(ctx, found, client.InNamespace(release.Namespace(space)), client.MatchingLabels{changev1alpha1.SpaceUIDLabel: string(space.UID)})
		if err != nil {
			return nil, false, fmt.Errorf("listing the Applications of Space %s: %w", space.Name, err)
		}
		apps = append(apps, found.Items...)
	}
	return apps, exists, nil
}

// componentsOf are the names of an Application's Components on the clusters, including those that are being deleted.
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
