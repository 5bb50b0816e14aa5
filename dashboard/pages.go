package dashboard

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/dashboard/state"
	"wheelwright.dev/wheelwright/dashboard/view"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/operations"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

func fleet(viewer *Viewer, r *http.Request) (page, error) {
	query := r.URL.Query()
	return page{Template: "fleet", Title: "Fleet", Value: view.NewFleet(viewer.State, query.Get("by"), view.Health(query.Get("only")))}, nil
}

func cluster(viewer *Viewer, r *http.Request) (page, error) {
	found := view.NewCluster(viewer.State, r.PathValue("name"))
	if found == nil {
		return page{}, errMissing
	}
	return page{Template: "cluster", Title: found.Name, Value: found}, nil
}

var errFilter = errors.New("the parameter only must be behind or unhealthy")

func matrix(viewer *Viewer, r *http.Request) (page, error) {
	query := r.URL.Query()
	if !slices.Contains([]string{"", "behind", "unhealthy"}, query.Get("only")) {
		return page{}, errFilter
	}
	return page{Template: "matrix", Title: "Deployments", Value: view.NewMatrix(viewer.State, query.Get("q"), query.Get("only"))}, nil
}

// list returns a page with the objects of a kind, filtered by the q parameter.
func list(read func(*state.State) view.List) reader {
	return func(viewer *Viewer, r *http.Request) (page, error) {
		found, wanted := read(viewer.State), strings.ToLower(r.URL.Query().Get("q"))
		found.Query = r.URL.Query().Get("q")
		found.Items = slices.DeleteFunc(found.Items, func(item view.Item) bool {
			return !strings.Contains(strings.ToLower(item.Name+" "+string(item.Health)+" "+item.Decision+" "+strings.Join(item.Cells, " ")), wanted)
		})
		return page{Template: "list", Title: found.Title, Value: found}, nil
	}
}

func keyOf(r *http.Request) client.ObjectKey {
	return client.ObjectKey{Namespace: r.PathValue("namespace"), Name: r.PathValue("name")}
}

func application(viewer *Viewer, r *http.Request) (page, error) {
	key := keyOf(r)
	app, found := viewer.State.Applications.Get(key.Namespace, key.Name)
	if !found {
		return page{}, errMissing
	}
	revisions, err := rollouts.Revisions(r.Context(), viewer.Client, key)
	if err != nil && !apierrors.IsForbidden(err) && !apierrors.IsNotFound(err) {
		return page{}, err
	}
	if number := r.URL.Query().Get("revision"); number != "" {
		return difference(key, revisions, number)
	}
	return page{Template: "application", Title: app.Name, Value: view.NewApplication(viewer.State, app, revisions)}, nil
}

func space(viewer *Viewer, r *http.Request) (page, error) {
	key := keyOf(r)
	found, exists := viewer.State.Spaces.Get(key.Namespace, key.Name)
	if !exists {
		return page{}, errMissing
	}
	reader := cachedReader{viewer.Client, viewer.State}
	target, err := operations.Subject{Kind: operations.KindSpace, Name: key.Name}.Find(r.Context(), reader, key.Namespace)
	if err != nil {
		return page{}, err
	}
	history, err := target.History(r.Context(), reader)
	return page{Template: "space", Title: found.Name, Value: view.NewSpace(viewer.State, found, history)}, err
}

// Difference is the diff between two revisions.
type Difference struct {
	Name, Path, Before, After string
	Lines                     []view.Line
}

func difference(key client.ObjectKey, revisions []rollouts.Revision, number string) (page, error) {
	wanted, err := strconv.ParseInt(number, 10, 64)
	index := slices.IndexFunc(revisions, func(rev rollouts.Revision) bool { return rev.Number == wanted })
	if err != nil || index < 0 {
		return page{}, errMissing
	}
	diff := Difference{Name: key.Name, Path: "/applications/" + key.String(), After: number}
	sides := [2]content.Files{{}, {}}
	for side, i := range []int{index - 1, index} {
		if i < 0 {
			continue
		}
		text, err := yaml.Marshal(revisions[i].Content)
		if err != nil {
			return page{}, err
		}
		sides[side]["spec.yaml"] = string(text)
	}
	if index > 0 {
		diff.Before = strconv.FormatInt(revisions[index-1].Number, 10)
	}
	text, err := packages.Diff(sides[0], sides[1])
	diff.Lines = view.Lines(text)
	return page{Template: "difference", Title: fmt.Sprintf("%s, revision %s", key.Name, number), Value: diff}, err
}

func order(viewer *Viewer, r *http.Request) (page, error) {
	key := keyOf(r)
	found, exists := viewer.State.Orders.Get(key.Namespace, key.Name)
	if !exists {
		return page{}, errMissing
	}
	var log []changev1alpha1.ChangeRecordSpec
	if report, err := viewer.changes(key.Namespace).Report(r.Context(), key.Name); err == nil { // the log is optional
		log = report.Records
	}
	return page{Template: "order", Title: found.Name, Value: view.NewOrder(viewer.State, found, log)}, nil
}

func (v *Viewer) changes(namespace string) changes.Hub {
	return changes.Hub{Hub: v.packages(namespace)}
}

func (v *Viewer) packages(namespace string) packages.Hub {
	return packages.Hub{Client: v.Client, Namespace: namespace}
}

func vald(viewer *Viewer, r *http.Request) (page, error) {
	key := keyOf(r)
	found, exists := viewer.State.Valds.Get(key.Namespace, key.Name)
	if !exists {
		return page{}, errMissing
	}
	works := &workv1.ManifestWorkList{}
	err := viewer.Client.List(r.Context(), works, client.MatchingLabels{dispatch.OwnerUIDLabel: string(found.UID)})
	if err != nil && !apierrors.IsForbidden(err) {
		return page{}, err
	}
	return page{Template: "vald", Title: found.Name, Value: view.NewVald(viewer.State, found, works.Items)}, nil
}

func revision(viewer *Viewer, r *http.Request) (page, error) {
	key := keyOf(r)
	found, exists := viewer.State.Revisions.Get(key.Namespace, key.Name)
	if !exists {
		return page{}, errMissing
	}
	hub := viewer.packages(key.Namespace)
	files, err := filesOf(r.Context(), hub, found)
	if err != nil {
		return page{}, err
	}
	pkg := view.NewPackage(viewer.State, found, files)
	before, err := hub.Before(r.Context(), found)
	if err != nil || before == nil {
		return page{Template: "package", Title: found.Spec.PackageName, Value: pkg}, err
	}
	former, err := filesOf(r.Context(), hub, before)
	if err != nil {
		return page{}, err
	}
	text, err := packages.Diff(former, files)
	pkg.Before, pkg.Differences = cmp.Or(before.Spec.WorkspaceName, before.Name), view.Lines(text)
	return page{Template: "package", Title: found.Spec.PackageName, Value: pkg}, err
}

func filesOf(ctx context.Context, hub packages.Hub, revision *packagev1alpha1.PackageRevision) (content.Files, error) {
	if revision.Status.Resources == "" { // no contents yet
		return nil, nil
	}
	return hub.Files(ctx, revision.Status.Resources)
}
