package operations

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/fieldlist"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Revisions returns the numbered revisions of a Space's package, oldest first.
func Revisions(ctx context.Context, hubClient client.Reader, space *changev1alpha1.Space) ([]packagev1alpha1.PackageRevision, error) {
	list, pkg := &packagev1alpha1.PackageRevisionList{}, space.Spec.Package
	err := fieldlist.List(ctx, hubClient, list, client.MatchingFields{"spec.repository": pkg.Repository, "spec.packageName": pkg.Name}, client.InNamespace(space.Namespace))
	if err != nil {
		return nil, fmt.Errorf("listing the revisions of package %s: %w", pkg.Name, err)
	}
	revisions := slices.DeleteFunc(list.Items, func(revision packagev1alpha1.PackageRevision) bool {
		return revision.Status.PublishTimestamp == nil || revision.DeletionTimestamp != nil
	})
	slices.SortFunc(revisions, func(a, b packagev1alpha1.PackageRevision) int {
		return cmp.Compare(a.Status.Revision, b.Status.Revision)
	})
	return revisions, nil
}

// HistoryEntry is one published revision of a Space.
type HistoryEntry struct {
	Revision int64     `json:"revision"`
	Time     time.Time `json:"time"`
	// By is the author of the commit or of the ChangeOrder, or else the user who proposed the revision.
	By string `json:"by,omitempty"`
	// ApprovedBy is set if another user published it.
	ApprovedBy string `json:"approvedBy,omitempty"`
	// Why is the subject of the commit, the reason that the user gave, or how the revision was created.
	Why string `json:"why,omitempty"`
	// Status is released, pending, or empty.
	Status string `json:"status,omitempty"`
	// Stages lists the stages whose Spaces have released a revision derived from this one.
	Stages []string `json:"stages,omitempty"`
	// Restores is the revision that an undo returned to.
	Restores        int64  `json:"restores,omitempty"`
	Commit          string `json:"commit,omitempty"`
	ChangeOrder     string `json:"changeOrder,omitempty"`
	PackageRevision string `json:"packageRevision"`
}

// History returns the revisions of the target's Space, oldest first.
func (t *Target) History(ctx context.Context, hubClient client.Reader) ([]HistoryEntry, error) {
	space := t.Space()
	all := &packagev1alpha1.PackageRevisionList{}
	revisions, err := Revisions(ctx, hubClient, space)
	if err != nil {
		return nil, err
	}
	var orders []changev1alpha1.ChangeOrder
	if len(t.Spaces) > 1 || space.Spec.Upstream != "" {
		if err := hubClient.List(ctx, all, client.InNamespace(space.Namespace)); err != nil {
			return nil, fmt.Errorf("listing the revisions in namespace %s: %w", space.Namespace, err)
		}
		if orders, err = t.Orders(ctx, hubClient); err != nil {
			return nil, err
		}
	}
	byName := map[string]*packagev1alpha1.PackageRevision{}
	for i := range all.Items {
		byName[all.Items[i].Name] = &all.Items[i]
	}
	entries := make([]HistoryEntry, len(revisions))
	for i := range revisions {
		revision := &revisions[i]
		entries[i] = entryOf(revision, byName[revision.Status.Upstream], orders)
		switch release := space.Status.Release; {
		case release != nil && release.UID == revision.UID:
			entries[i].Status = "released"
		case space.Status.PendingRevision == revision.Status.Revision:
			entries[i].Status = "pending"
		}
		for _, variant := range t.Spaces[1:] {
			if stage := cmp.Or(variant.Labels[changev1alpha1.StageLabel], variant.Name); derivesFrom(variant, revision, byName) && !slices.Contains(entries[i].Stages, stage) {
				entries[i].Stages = append(entries[i].Stages, stage)
			}
		}
	}
	return entries, nil
}

// derivesFrom reports whether a variant's release derives, directly or transitively, from the revision.
func derivesFrom(variant *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision, byName map[string]*packagev1alpha1.PackageRevision) bool {
	if variant.Status.Release == nil {
		return false
	}
	current := byName[variant.Status.Release.PackageRevision]
	for steps := 0; current != nil && steps < len(byName); steps++ { // upstreams can form a cycle
		if packagerevision.IsNamed(revision, []string{current.Status.Upstream}) {
			return true
		}
		current = byName[current.Status.Upstream]
	}
	return false
}

// entryOf builds the history entry of a revision. upstream may be nil.
func entryOf(revision, upstream *packagev1alpha1.PackageRevision, orders []changev1alpha1.ChangeOrder) HistoryEntry {
	entry := HistoryEntry{
		Revision: revision.Status.Revision, Time: revision.Status.PublishTimestamp.Time, PackageRevision: revision.Name,
		By: cmp.Or(revision.Spec.ProposedBy, revision.Status.PublishedBy), Why: revision.Annotations[packagev1alpha1.ChangeCauseAnnotation],
		Restores: packagerevision.Restores(revision), ChangeOrder: revision.Labels[changev1alpha1.OrderLabel],
	}
	if publisher := revision.Status.PublishedBy; publisher != entry.By {
		entry.ApprovedBy = publisher
	}
	order := slices.IndexFunc(orders, func(order changev1alpha1.ChangeOrder) bool {
		return string(order.UID) == revision.Labels[changev1alpha1.OrderUIDLabel]
	})
	switch commit := revision.Spec.Commit; {
	case commit != nil:
		author, _, _ := strings.Cut(commit.Author, " <")
		entry.By, entry.Why, entry.Commit = cmp.Or(author, entry.By), commit.Subject, commit.ID
	case entry.Restores > 0:
		entry.Why = describeUndo(entry.Restores, entry.Why)
	case order >= 0 && orders[order].Spec.Reverts != "":
		entry.By, entry.Why = orders[order].Spec.Author, withReason("ChangeOrder "+entry.ChangeOrder, orders[order].Spec.Description)
	case entry.ChangeOrder != "" && upstream != nil && upstream.Spec.Commit != nil && revision.Labels[changev1alpha1.RollbackLabel] == "":
		author, _, _ := strings.Cut(upstream.Spec.Commit.Author, " <")
		entry.By, entry.Why, entry.Commit = cmp.Or(author, entry.By), withReason("ChangeOrder "+entry.ChangeOrder, upstream.Spec.Commit.Subject), upstream.Spec.Commit.ID
	case order >= 0:
		entry.By, entry.Why = orders[order].Spec.Author, withReason("ChangeOrder "+entry.ChangeOrder, orders[order].Spec.Description)
	case entry.ChangeOrder != "":
		entry.Why = "ChangeOrder " + entry.ChangeOrder
	case entry.Why != "":
	case revision.Annotations[packagerevision.SourceAnnotation] != "":
		entry.Why = "deployed from files"
	case len(revision.Spec.Tasks) > 0:
		entry.Why = "package " + string(revision.Spec.Tasks[0].Type)
	}
	return entry
}
