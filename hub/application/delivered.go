package application

import (
	"context"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/internal/revisions"
	"wheelwright.dev/wheelwright/hub/internal/variants"
	"wheelwright.dev/wheelwright/internal/component/deliveries"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Delivered is a Component as delivered to a set of clusters.
type Delivered struct {
	// FullName is its name on the clusters.
	FullName string
	Clusters []string
	// Contents has one entry for each cluster. It is nil if no stored revision yields what was delivered.
	Contents []*dispatch.Content
	// Written is when the hub last wrote it, or zero.
	Written time.Time
}

// RebuildDelivered returns what the clusters of an Application have, except what is being deleted. It reads no ManifestWork: it builds
// what status.deliveries names from the stored revisions, and accepts only a result that has the reported digest.
func RebuildDelivered(ctx context.Context, hubClient client.Client, app *corev1alpha1.Application) ([]Delivered, error) {
	groups, err := deliveries.Of(app)
	if err != nil || len(groups) == 0 {
		return nil, err
	}
	b := &rebuilder{
		hub: &Reconciler{hubClient: hubClient, hubReader: hubClient, now: time.Now}, app: app,
		loaded: map[int64]*loadedRevision{}, built: map[buildKey]map[string]*dispatch.Content{},
	}
	if b.kept, err = History(ctx, hubClient, app); err != nil {
		return nil, err
	}
	if b.ledger, err = b.hub.ledger(ctx, app); err != nil {
		return nil, err
	}
	var all []Delivered
	for _, group := range groups {
		if group.Deleting {
			continue
		}
		contents, err := b.find(ctx, group)
		if err != nil {
			return nil, err
		}
		all = append(all, Delivered{FullName: group.FullName, Clusters: group.Clusters, Contents: contents, Written: group.Written})
	}
	return all, nil
}

// rebuilder builds each variant of the stored revisions of an Application at most once.
type rebuilder struct {
	hub    *Reconciler
	app    *corev1alpha1.Application
	kept   []appsv1.ControllerRevision
	ledger *revisions.Ledger
	loaded map[int64]*loadedRevision
	// built has the contents by the names of their works.
	built map[buildKey]map[string]*dispatch.Content
}

type loadedRevision struct {
	number int64
	// account is the ServiceAccount that the revision specifies.
	account string
	// builder is nil if its definitions are not stored any more.
	builder *variants.Builder
	// uniform is nil if its clusters can differ.
	uniform *corev1alpha1.Application
}

// settings are the inputs of a Component that are not part of a revision.
type settings struct {
	account   string
	protected bool
}

type buildKey struct {
	revision int64
	inputs   string
	settings
}

// find returns the contents of a group, or nil. It tries the revision that the group names, and then the others, newest first: works that
// were adopted after a restore name the revisions of the former Application.
func (b *rebuilder) find(ctx context.Context, group deliveries.Group) ([]*dispatch.Content, error) {
	candidates := slices.Clone(b.kept)
	slices.Reverse(candidates)
	if at := slices.IndexFunc(candidates, func(kept appsv1.ControllerRevision) bool { return kept.Revision == group.Revision }); at > 0 {
		candidates[0], candidates[at] = candidates[at], candidates[0]
	}
	for i := range candidates {
		revision, err := b.load(ctx, &candidates[i])
		if err != nil {
			return nil, err
		}
		if revision.builder == nil {
			continue
		}
		for _, protected := range []bool{false, true} {
			for _, account := range sets.List(sets.New("", revision.account, group.DefaultAccount, b.app.Spec.ServiceAccountName)) {
				if contents, err := b.try(revision, group, settings{account, protected}); err != nil || contents != nil {
					return contents, err
				}
			}
		}
	}
	return nil, nil
}

func (b *rebuilder) load(ctx context.Context, stored *appsv1.ControllerRevision) (*loadedRevision, error) {
	if cached := b.loaded[stored.Revision]; cached != nil {
		return cached, nil
	}
	content, err := ReadRevision(stored)
	if err != nil {
		return nil, err
	}
	builder, problems, err := b.hub.builderOf(ctx, b.app, content)
	if err != nil {
		return nil, err
	}
	revision := &loadedRevision{number: stored.Revision, account: content.ServiceAccountName}
	if len(problems) == 0 {
		revision.builder, revision.uniform = builder, builder.Uniform()
	}
	b.loaded[stored.Revision] = revision
	return revision, nil
}

// try returns the contents of a group if a revision yields its digest with these settings.
func (b *rebuilder) try(revision *loadedRevision, group deliveries.Group, s settings) ([]*dispatch.Content, error) {
	name := dispatch.WorkName("Component", b.app.Namespace, group.FullName)
	contents, hashes := make([]*dispatch.Content, len(group.Clusters)), make([]string, len(group.Clusters))
	for i, cluster := range group.Clusters {
		entry, recorded := b.ledger.At(revision.number, group.ClusterValues, cluster)
		if !recorded && revision.uniform == nil {
			return nil, nil
		}
		built, err := b.build(revision, entry, s)
		if err != nil || built[name] == nil {
			return nil, err
		}
		contents[i], hashes[i] = built[name], built[name].Hash()
	}
	if deliveries.Digest(hashes) != group.Digest {
		return nil, nil
	}
	return contents, nil
}

// build returns nothing for inputs that cannot be resolved.
func (b *rebuilder) build(revision *loadedRevision, entry revisions.Entry, s settings) (map[string]*dispatch.Content, error) {
	key := buildKey{revision.number, entry.Key, s}
	if cached, found := b.built[key]; found {
		return cached, nil
	}
	app := revision.uniform
	if app == nil {
		var invalid *problem
		if app, invalid = revision.builder.Resolve(entry.Inputs); invalid != nil {
			return nil, nil
		}
	}
	byAccount, err := withEachAccount(app, revision.builder.Found, sets.New(s.account), s.protected)
	if err != nil {
		return nil, err
	}
	b.built[key] = map[string]*dispatch.Content{}
	for _, object := range byAccount[s.account] {
		b.built[key][object.Content.WorkName()] = object.Content
	}
	return b.built[key], nil
}
