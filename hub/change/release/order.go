package release

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/packages/syncorder"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// DependenciesOf returns spec.dependsOn of a Space with defaults filled in, so that it is valid for an Application in
// another namespace.
func DependenciesOf(space *changev1alpha1.Space) []corev1alpha1.ApplicationDependency {
	var entries []corev1alpha1.ApplicationDependency
	for _, entry := range ptr.Deref(space.Spec.DependsOn, nil) {
		entry.Kind, entry.Namespace = cmp.Or(entry.Kind, corev1alpha1.DependencySpace), cmp.Or(entry.Namespace, space.Namespace)
		entries = append(entries, *entry.DeepCopy())
	}
	return entries
}

// MergeDependencies appends the entries that a list does not have. Two entries for one object both apply, so the stricter one decides.
func MergeDependencies(entries, more []corev1alpha1.ApplicationDependency) []corev1alpha1.ApplicationDependency {
	for _, entry := range more {
		if !slices.ContainsFunc(entries, func(other corev1alpha1.ApplicationDependency) bool { return equality.Semantic.DeepEqual(entry, other) }) {
			entries = append(entries, entry)
		}
	}
	return entries
}

// planSteps sorts the plain objects. A revision that an older hub released has them in one step.
func (b *builder) planSteps(objects []*content.Resource) (err error) {
	if b.ordered {
		b.steps, err = syncorder.Steps(objects)
	} else if len(b.manifests) > 0 {
		b.steps = []syncorder.Step{{Objects: b.manifests}}
	}
	return err
}

// addSteps wraps the plain objects in one Application. If the package has Applications of its own, the steps before and after wave 0 get one
// each, so that they come before and after those. Wave 0 itself waits only for charts.
func (b *builder) addSteps() (err error) {
	if slices.ContainsFunc(b.steps, func(step syncorder.Step) bool { return step.Jobs }) {
		if b.digest, err = b.digestOfPackage(); err != nil {
			return err
		}
	}
	own := slices.Clone(b.result.Applications)
	var early, middle, late []syncorder.Step
	for _, step := range b.steps {
		switch order := step.Compare(syncorder.Position{}); {
		case order == 0 || len(own) == 0:
			middle = append(middle, step)
		case order < 0:
			early = append(early, step)
		default:
			late = append(late, step)
		}
	}
	before, err := b.addWrapper(b.space.Name+"-before", early, nil)
	if err != nil {
		return err
	}
	for _, app := range own {
		dependOn(app, before)
	}
	charts := slices.DeleteFunc(slices.Clone(own), func(app *corev1alpha1.Application) bool { return !b.ordered || !hasChart(app) })
	manifests, err := b.addWrapper(manifestsName(b.space), middle, slices.Concat(before, charts))
	if err != nil {
		return err
	}
	_, err = b.addWrapper(b.space.Name+"-after", late, slices.Concat(before, own, manifests))
	return err
}

// addWrapper adds and returns an Application for the steps, if there are any.
func (b *builder) addWrapper(name string, steps []syncorder.Step, after []*corev1alpha1.Application) ([]*corev1alpha1.Application, error) {
	if len(steps) == 0 {
		return nil, nil
	}
	if b.hasApplication(name) {
		return nil, fmt.Errorf("the hub needs the name of Application %s for sync waves and hooks: rename it", name)
	}
	app, err := b.wrap(name, steps)
	if err != nil {
		return nil, err
	}
	dependOn(app, after)
	b.result.Applications = append(b.result.Applications, app)
	return []*corev1alpha1.Application{app}, nil
}

func (b *builder) hasApplication(name string) bool {
	return slices.ContainsFunc(b.result.Applications, func(app *corev1alpha1.Application) bool { return app.Name == name })
}

// dependOn adds dependencies to app. They are optional, since an Application of the package may target only some
// clusters.
func dependOn(app *corev1alpha1.Application, others []*corev1alpha1.Application) {
	for _, other := range others {
		app.Spec.DependsOn = append(app.Spec.DependsOn, corev1alpha1.ApplicationDependency{Name: other.Name, Optional: true})
	}
}

func hasChart(app *corev1alpha1.Application) bool {
	return slices.ContainsFunc(app.Spec.Components, func(component corev1alpha1.ApplicationComponent) bool {
		return path.Base(component.Type) == helmType || component.Content != nil
	})
}

// digestOfPackage hashes what the package delivers. It ignores the Space's settings and undelivered files, so that
// changing them runs no hook.
func (b *builder) digestOfPackage() (string, error) {
	sum := sha256.New()
	encoder := json.NewEncoder(sum)
	var failures []error
	for _, object := range b.manifests {
		failures = append(failures, encoder.Encode(object.RNode))
	}
	for _, app := range b.result.Applications {
		failures = append(failures, encoder.Encode(corev1alpha1.ApplicationSpec{
			Components: app.Spec.Components, Parameters: app.Spec.Parameters, Overrides: app.Spec.Overrides, Definitions: app.Spec.Definitions,
		}))
	}
	for _, vald := range b.result.Valds {
		failures = append(failures, encoder.Encode(vald.Spec))
	}
	return fmt.Sprintf("%.8x", sum.Sum(nil)), errors.Join(failures...)
}

// addDependencies adds the Space's dependencies to every Application. The hub writes Applications as itself, so only
// the Space's author has been authorized to block a removal in another namespace.
func (b *builder) addDependencies() error {
	entries := DependenciesOf(b.space)
	if len(entries) > 0 && len(b.result.Valds) > 0 {
		return fmt.Errorf("a ValdOperatorRelease cannot wait for spec.dependsOn of Space %s: release it from a Space without dependencies", b.space.Name)
	}
	for _, app := range b.result.Applications {
		for _, entry := range app.Spec.DependsOn {
			if namespace := cmp.Or(entry.Namespace, Namespace(b.space)); namespace != Namespace(b.space) && namespace != b.space.Namespace && ptr.Deref(entry.BlocksRemoval, true) {
				return fmt.Errorf("the Application %s depends on %s in namespace %s: move the entry to spec.dependsOn of the Space, or set blocksRemoval: false",
					app.Name, entry.Name, namespace)
			}
		}
		app.Spec.DependsOn = MergeDependencies(app.Spec.DependsOn, entries)
	}
	return b.checkCycle()
}

// checkCycle refuses a cycle among the Applications of the release, before it is published.
func (b *builder) checkCycle() error {
	nodes := make([]rollout.Object, len(b.result.Applications))
	for i, app := range b.result.Applications {
		nodes[i].Name = app.Name
		for _, entry := range app.Spec.DependsOn {
			if entry.Kind != corev1alpha1.DependencySpace && cmp.Or(entry.Namespace, Namespace(b.space)) == Namespace(b.space) {
				nodes[i].DependsOn = append(nodes[i].DependsOn, entry.Name)
			}
		}
	}
	if _, cycle := rollout.Order(nodes); cycle != nil {
		return fmt.Errorf("its Applications depend on each other, %s: remove an entry of spec.dependsOn; a plain object that a chart needs takes a negative sync wave",
			strings.Join(cycle, " -> "))
	}
	return nil
}
