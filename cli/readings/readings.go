// Package readings lists the hub's feedback for each component of an Application on each cluster. Start at Read.
package readings

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/component/pairs"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Row is one component on one cluster.
type Row struct {
	Component string    `json:"component"`
	Cluster   string    `json:"cluster"`
	State     string    `json:"state"`
	Reason    string    `json:"reason,omitempty"`
	Revision  string    `json:"revision,omitempty"`
	Since     time.Time `json:"since,omitzero"`
}

// Listing is the rows of an Application.
type Listing struct {
	Rows []Row
	// NoDetails is true if the user may not read ManifestWorks. No row has Since then, and only those that are not healthy have a Revision.
	NoDetails bool
	// Incomplete explains why rows are missing, or is empty.
	Incomplete string
}

// List returns the rows of Read.
func List(ctx context.Context, hubClient client.Client, app *corev1alpha1.Application) ([]Row, error) {
	listing, err := Read(ctx, hubClient, app)
	return listing.Rows, err
}

// Read joins the Application's works, or their summary if the user may not read them, with its status. A component that
// is in neither has not been dispatched yet. A row is healthy if the status is current and does not list it as
// unhealthy.
func Read(ctx context.Context, hubClient client.Client, app *corev1alpha1.Application) (listing Listing, err error) {
	var joined []pairs.Pair
	works := &workv1.ManifestWorkList{}
	switch err := hubClient.List(ctx, works, client.MatchingLabels{dispatch.OwnerUIDLabel: string(app.UID)}); {
	case apierrors.IsForbidden(err):
		listing.NoDetails = true
		if joined, err = pairs.FromStatus(app); err != nil {
			listing.Incomplete = "only unhealthy components are listed, because you may not read ManifestWorks, and " + err.Error()
		}
	case err != nil:
		return listing, fmt.Errorf("listing the works of Application %s/%s: %w", app.Namespace, app.Name, err)
	default:
		delivered := make([]*workv1.ManifestWork, len(works.Items))
		for i := range works.Items {
			delivered[i] = &works.Items[i]
		}
		joined = pairs.Join(app, delivered)
	}
	for _, pair := range joined {
		row := Row{Component: pair.Component, Cluster: pair.Cluster}
		if row.State, row.Reason = stateOf(app, pair); pair.Work != nil {
			row.Revision, row.Since = dispatch.Revision(pair.Work), since(pair.Work)
		} else if pair.Delivered && pair.Reading != nil {
			row.Revision = pair.Reading.Revision
		}
		listing.Rows = append(listing.Rows, row)
	}
	return listing, nil
}

func stateOf(app *corev1alpha1.Application, pair pairs.Pair) (state, reason string) {
	counts := app.Status.Counts
	allListed := int(counts.Unhealthy+counts.Unknown+counts.Waiting) == len(app.Status.UnhealthyComponents)
	switch {
	case pair.Delivered && (app.Status.ObservedGeneration != app.Generation || app.Status.AcceptedGeneration != app.Generation):
		return string(dispatch.Unknown), "NotReadYet"
	case pair.Reading != nil:
		return pair.Reading.State, pair.Reading.Reason
	case slices.ContainsFunc(app.Status.Leaving, func(leaving corev1alpha1.LeavingCluster) bool { return leaving.Cluster == pair.Cluster }):
		return string(dispatch.Unknown), "Leaving"
	case !allListed:
		return string(dispatch.Unknown), "NotNamed"
	}
	return string(dispatch.Healthy), ""
}

// since returns the last transition time of the work's feedback condition.
func since(work *workv1.ManifestWork) time.Time {
	for _, manifest := range work.Status.ResourceStatus.Manifests {
		if c := meta.FindStatusCondition(manifest.Conditions, "StatusFeedbackSynced"); c != nil {
			return c.LastTransitionTime.Time
		}
	}
	return time.Time{}
}

// Rollout describes the progress of an unfinished rollout, or returns "".
func Rollout(app *corev1alpha1.Application) string {
	found := meta.FindStatusCondition(app.Status.Conditions, condition.RolledOut)
	if found == nil || found.Status == metav1.ConditionTrue {
		return ""
	}
	return found.Message
}

// Newer returns a line for each hub definition that is newer than the one in use.
func Newer(app *corev1alpha1.Application) []string {
	var lines []string
	for _, def := range app.Status.NewerDefinitions {
		name := strings.TrimSpace(def.Kind + " " + def.Name + " " + def.Version)
		lines = append(lines, fmt.Sprintf("%s is newer than what %s has: %s rollout refresh application %s -n %s%s adopts it, with --dry-run it shows the difference",
			name, strings.Join(def.Components, ", "), terminal.Program, app.Name, app.Namespace, terminal.Context))
	}
	return lines
}

// Print writes the rows as a table.
func Print(out io.Writer, rows []Row, now time.Time) error {
	table := [][]string{{"COMPONENT", "CLUSTER", "STATE", "REVISION", "SINCE"}}
	for _, row := range rows {
		state := row.State
		if row.Reason != "" && row.Reason != row.State {
			state += " (" + row.Reason + ")"
		}
		table = append(table, []string{
			row.Component, row.Cluster, state, cmp.Or(row.Revision, "-"), terminal.Age(row.Since, now),
		})
	}
	return terminal.Table(out, table)
}
