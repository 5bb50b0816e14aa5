package rollouts

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/hub/application"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// History prints the stored revisions, or the content of one of them.
func History(ctx context.Context, out io.Writer, hubClient client.Client, key client.ObjectKey, revision int64) error {
	_, history, err := readHistory(ctx, hubClient, key)
	if err != nil {
		return err
	}
	if revision != 0 {
		content, err := find(history, revision)
		if err != nil {
			return err
		}
		text, err := yaml.Marshal(content)
		if err != nil {
			return err
		}
		_, err = out.Write(text)
		return err
	}
	revisions, err := describe(history)
	if err != nil {
		return err
	}
	rows := [][]string{{"REVISION", "AGE", "CHANGED"}}
	for _, rev := range revisions {
		rows = append(rows, []string{fmt.Sprint(rev.Number), duration.HumanDuration(time.Since(rev.Time)), rev.Changed})
	}
	return terminal.Table(out, rows)
}

// Revision is a stored revision of an Application.
type Revision struct {
	Number int64
	Time   time.Time
	// Changed names the components that differ from the revision before.
	Changed string
	Content *corev1alpha1.ApplicationRevision
}

// Revisions returns the stored revisions, oldest first.
func Revisions(ctx context.Context, hubClient client.Client, key client.ObjectKey) ([]Revision, error) {
	_, history, err := readHistory(ctx, hubClient, key)
	if err != nil {
		return nil, err
	}
	return describe(history)
}

func describe(history []appsv1.ControllerRevision) ([]Revision, error) {
	revisions, before := make([]Revision, len(history)), &corev1alpha1.ApplicationRevision{}
	for i := range history {
		content, err := application.ReadRevision(&history[i])
		if err != nil {
			return nil, err
		}
		revisions[i] = Revision{Number: history[i].Revision, Time: history[i].CreationTimestamp.Time, Changed: cmp.Or(strings.Join(changes(before, content), ", "), "definitions"), Content: content}
		before = content
	}
	return revisions, nil
}

// changes names what differs between two revisions, other than their definitions.
func changes(before, after *corev1alpha1.ApplicationRevision) []string {
	var names []string
	component := func(rev *corev1alpha1.ApplicationRevision, name string) *corev1alpha1.ApplicationComponent {
		if index := slices.IndexFunc(rev.Components, func(c corev1alpha1.ApplicationComponent) bool { return c.Name == name }); index >= 0 {
			return &rev.Components[index]
		}
		return nil
	}
	for _, current := range after.Components {
		if old := component(before, current.Name); old == nil || !reflect.DeepEqual(*old, current) {
			names = append(names, current.Name)
		}
	}
	for _, old := range before.Components {
		if component(after, old.Name) == nil {
			names = append(names, "-"+old.Name)
		}
	}
	if !reflect.DeepEqual(before.Parameters, after.Parameters) {
		names = append(names, "parameters")
	}
	if !reflect.DeepEqual(before.Overrides, after.Overrides) {
		names = append(names, "overrides")
	}
	if !sets.New(before.Secrets...).Equal(sets.New(after.Secrets...)) {
		names = append(names, "secrets")
	}
	if before.ServiceAccountName != after.ServiceAccountName {
		names = append(names, "account "+cmp.Or(after.ServiceAccountName, "none"))
	}
	return names
}

// Previous returns the number of the revision that Undo restores by default.
func Previous(ctx context.Context, hubClient client.Client, key client.ObjectKey) (int64, error) {
	app, history, err := readHistory(ctx, hubClient, key)
	if err != nil {
		return 0, err
	}
	return previous(app, history)
}

// previous returns the revision before the current spec. If the spec has no revision of its own, that is the latest
// revision.
func previous(app *corev1alpha1.Application, history []appsv1.ControllerRevision) (int64, error) {
	if rollback := app.Status.Rollback; rollback != nil && app.Generation == app.Status.AcceptedGeneration {
		return rollback.ToRevision, nil // the revisions in between have failed too
	}
	before := int64(0)
	for i := range history {
		switch rolled := app.Status.Rollout; {
		case rolled == nil || history[i].Revision > rolled.Revision:
		case history[i].Revision < rolled.Revision:
			before = history[i].Revision
		default:
			last, err := application.ReadRevision(&history[i])
			if err != nil {
				return 0, err
			}
			if lacksRevision(app, last) {
				before = rolled.Revision
			}
		}
	}
	if before == 0 {
		return 0, fmt.Errorf("there is no revision of Application %s before the current one", client.ObjectKeyFromObject(app))
	}
	return before, nil
}

// lacksRevision reports whether the hub rejected the spec or has yet to create its revision. Merely resuming a rollout
// creates none.
func lacksRevision(app *corev1alpha1.Application, last *corev1alpha1.ApplicationRevision) bool {
	switch app.Generation {
	case app.Status.AcceptedGeneration:
		return false
	case app.Status.ObservedGeneration:
		return true
	}
	current := &corev1alpha1.ApplicationRevision{
		Components: app.Spec.Components, Parameters: app.Spec.Parameters, Overrides: app.Spec.Overrides, ServiceAccountName: app.Spec.ServiceAccountName,
	}
	for _, secret := range app.Spec.Secrets {
		current.Secrets = append(current.Secrets, secret.Name)
	}
	return len(changes(last, current)) > 0 || !app.Spec.RefreshTime.Equal(app.Status.RefreshTime)
}

// Undo restores the components, parameters, overrides and definitions of a revision, and returns its number. 0 selects
// the previous revision.
func Undo(ctx context.Context, hubClient client.Client, key client.ObjectKey, to int64) (int64, error) {
	app, history, err := readHistory(ctx, hubClient, key)
	if err != nil {
		return 0, err
	}
	if app.Spec.Paused {
		return 0, fmt.Errorf("the rollout of Application %s is paused: run %s rollout resume application %s -n %s%s first",
			key, terminal.Program, key.Name, key.Namespace, terminal.Context)
	}
	if to == 0 {
		if to, err = previous(app, history); err != nil {
			return 0, err
		}
	}
	content, err := find(history, to)
	if err != nil {
		return 0, err
	}
	if err := checkAccount(app, to, content.ServiceAccountName); err != nil {
		return 0, err
	}
	before := app.DeepCopy()
	app.Spec.Secrets = restoredSecrets(app.Spec.Secrets, content.Secrets)
	app.Spec.Components, app.Spec.Parameters, app.Spec.DefinitionRevision = content.Components, content.Parameters, &to
	app.Spec.Overrides = content.Overrides
	if err := hubClient.Patch(ctx, app, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); err != nil {
		return 0, fmt.Errorf("changing Application %s: %w", key, err)
	}
	return to, nil
}

// checkAccount rejects a revision with a different ServiceAccount. Restoring the account could reinstate revoked
// permissions.
func checkAccount(app *corev1alpha1.Application, number int64, account string) error {
	current := app.Spec.ServiceAccountName
	if current == account {
		return nil
	}
	first := "set spec.serviceAccountName to " + account
	if account == "" {
		first = "remove spec.serviceAccountName"
	}
	return fmt.Errorf("revision %d has the ServiceAccount %s, and Application %s has %s now: %s first, then roll back with --to-revision %d",
		number, cmp.Or(account, "none"), client.ObjectKeyFromObject(app), cmp.Or(current, "none"), first, number)
}

// Pause pauses or resumes a rollout.
func Pause(ctx context.Context, hubClient client.Client, key client.ObjectKey, paused bool) error {
	return patchApplication(ctx, hubClient, key, func(app *corev1alpha1.Application) { app.Spec.Paused = paused })
}

func patchApplication(ctx context.Context, hubClient client.Client, key client.ObjectKey, edit func(*corev1alpha1.Application)) error {
	app := &corev1alpha1.Application{}
	if err := hubClient.Get(ctx, key, app); err != nil {
		return fmt.Errorf("reading Application %s: %w", key, err)
	}
	before := app.DeepCopy()
	edit(app)
	if err := hubClient.Patch(ctx, app, client.MergeFrom(before)); err != nil {
		return fmt.Errorf("changing Application %s: %w", key, err)
	}
	return nil
}

func readHistory(ctx context.Context, hubClient client.Client, key client.ObjectKey) (*corev1alpha1.Application, []appsv1.ControllerRevision, error) {
	app := &corev1alpha1.Application{}
	if err := hubClient.Get(ctx, key, app); err != nil {
		return nil, nil, fmt.Errorf("reading Application %s: %w", key, err)
	}
	history, err := application.History(ctx, hubClient, app)
	return app, history, err
}

func find(history []appsv1.ControllerRevision, revision int64) (*corev1alpha1.ApplicationRevision, error) {
	var numbers []string
	for i := range history {
		if history[i].Revision == revision {
			return application.ReadRevision(&history[i])
		}
		numbers = append(numbers, fmt.Sprint(history[i].Revision))
	}
	return nil, fmt.Errorf("revision %d is not kept; there are %s", revision, strings.Join(numbers, ", "))
}
