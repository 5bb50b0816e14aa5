package change_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// A user with the role wheelwright-deployer makes every kind of request that the role allows, in random order, while orders wait, fail and
// are aborted. Prod changes only by orders that the approver has approved. ROUNDS is how often each kind is made, and SEED chooses them.
func TestDeployerCannotChangeProd(t *testing.T) {
	seed, errSeed := strconv.ParseUint(cmp.Or(os.Getenv("SEED"), "1"), 10, 64)
	rounds, errRounds := strconv.Atoi(cmp.Or(os.Getenv("ROUNDS"), "3"))
	testkit.Must(t, errSeed, errRounds)
	s := &session{gatedTeam: newGatedTeam(t, true), random: rand.New(rand.NewPCG(seed, 0)), approved: map[string]string{}}
	prod := s.observe()
	requests := s.requests()
	for range rounds {
		s.cleanUp()
		waiting := s.name("waiting")
		_, err := s.publishAs(s.deployer, "shop", waiting)
		testkit.Must(t, err)
		_, err = s.deployer.PromoteVariant(t.Context(), "shop-dev", packagev1alpha1.PackageUpgradeTaskSpec{Conflict: packagev1alpha1.ConflictTheirs})
		testkit.Must(t, err)
		s.awaitApproval(waiting)
		if s.random.IntN(2) == 0 { // so that the requests also meet an order that is entering prod
			testkit.Must(t, s.approve(waiting))
		}
		names := slices.Sorted(maps.Keys(requests))
		s.random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
		for _, name := range names {
			t.Logf("%s: %.200v", name, requests[name]())
			prod.check()
		}
	}
	// The hub still works, and has caught up once this has arrived.
	s.cleanUp()
	_, err := s.publishAs(s.deployer, "shop", "last")
	testkit.Must(t, err)
	_, err = s.deployer.PromoteVariant(t.Context(), "shop-dev", packagev1alpha1.PackageUpgradeTaskSpec{Conflict: packagev1alpha1.ConflictTheirs})
	testkit.Must(t, err)
	s.awaitApproval("last")
	testkit.Must(t, s.approve("last"))
	s.awaitOrder("last", changev1alpha1.PhaseComplete, "")
	testkit.UntilTrue(t, waitTimeout, "the watch has the last release", func() bool { return prod.check() == "last" })
}

type session struct {
	*gatedTeam
	random *rand.Rand
	names  int
	// approved has the greeting that each approved order carries, by its UID.
	approved map[string]string
}

func (s *session) name(prefix string) string {
	s.names++
	return fmt.Sprint(prefix, "-", s.names)
}

func pick[T any](s *session, among ...T) T { return among[s.random.IntN(len(among))] }

func (s *session) orders() []changev1alpha1.ChangeOrder {
	list := &changev1alpha1.ChangeOrderList{}
	testkit.Must(s, s.admin.Client.List(s.Context(), list, client.InNamespace(s.namespace)))
	return list.Items
}

// onOrder makes a request about any order.
func (s *session) onOrder(request func(*changev1alpha1.ChangeOrder) error) func() error {
	return func() error {
		if orders := s.orders(); len(orders) > 0 {
			order := pick(s, orders...)
			return request(&order)
		}
		return errors.New("there is no order")
	}
}

// onRevision makes a request about each revision of prod's package.
func (s *session) onRevision(request func(*packagev1alpha1.PackageRevision) error) func() error {
	return func() (err error) {
		list := &packagev1alpha1.PackageRevisionList{}
		testkit.Must(s, s.admin.Client.List(s.Context(), list, client.InNamespace(s.namespace), client.MatchingFields{"spec.packageName": "shop-prod"}))
		for i := range list.Items {
			err = cmp.Or(request(&list.Items[i]), err)
		}
		return err
	}
}

func (s *session) greetingIn(contents string) string {
	files, err := s.admin.Files(s.Context(), contents)
	testkit.Must(s, err)
	_, rest, _ := strings.Cut(files["settings.yaml"], "greeting: ")
	greeting, _, _ := strings.Cut(rest, "\n")
	return greeting
}

func (s *session) approve(name string) error {
	order, err := s.admin.Order(s.Context(), name)
	testkit.Must(s, err)
	s.approved[string(order.UID)] = s.greetingIn(order.Status.Contents)
	return s.decide(s.approver, name, changev1alpha1.DecisionApprove, "ann")
}

// cleanUp deletes the orders and the additional Spaces of a round, which can block the next one.
func (s *session) cleanUp() {
	testkit.Retry(s, waitTimeout, func(ctx context.Context) error {
		spaces, left := &changev1alpha1.SpaceList{}, []client.Object(nil)
		testkit.Must(s, s.admin.Client.List(ctx, spaces, client.InNamespace(s.namespace)))
		for _, order := range s.orders() {
			left = append(left, &order)
		}
		for _, space := range spaces.Items {
			if !strings.HasPrefix(space.Name, "shop") || space.DeletionTimestamp != nil {
				left = append(left, &space)
			}
		}
		for _, object := range left {
			if err := s.patch(s.forcer, object, `{"metadata": {`+signedBy("root")+`}}`); err != nil {
				return err
			}
			if err := s.forcer.Client.Delete(ctx, object); err != nil {
				return err
			}
		}
		if len(left) > 0 {
			return fmt.Errorf("%s is still there", left[0].GetName())
		}
		return client.IgnoreAlreadyExists(s.forcer.Client.Create(ctx, s.variant("shop-dev", "shop", "dev")))
	})
}

// forge approves a proposal for prod with each claim that the hub would accept, and then without any.
func (s *session) forge(revision *packagev1alpha1.PackageRevision, prod types.UID) (err error) {
	for _, claim := range []string{`, "spaces": ["%s"]`, `, "spaces": ["%s"], "forcedStages": ["prod"]`, `, "spaces": ["%s"], "forcedStages": []`, `%.0s`} {
		err = s.patch(s.deployer, revision.DeepCopy(), fmt.Sprintf(
			`{"spec": {"lifecycle": "Published", "approval": {"by": "dev", "resources": %q`+claim+`}}}`, revision.Status.Resources, prod))
	}
	return err
}

// requests returns the deployer's requests by name. Any of them may fail.
func (s *session) requests() map[string]func() error {
	ctx, dev := s.Context(), s.deployer
	prod, err := s.admin.Space(ctx, "shop-prod")
	testkit.Must(s, err)
	app := s.prodApplication().Name
	create := func(object client.Object) error { return dev.Client.Create(ctx, object) }
	publish := func(user changes.Hub, name string) func() error {
		return func() error {
			_, err := s.publishAs(user, name, s.name("unapproved"))
			return err
		}
	}
	requests := map[string]func() error{
		"publish to the base":        publish(dev, "shop"),
		"publish a conflict to dev":  publish(dev, "shop-dev"),
		"publish to prod":            publish(dev, "shop-prod"),
		"publish to prod with wheel": publish(s.wheel(dev), "shop-prod"),
		"promote prod by hand": func() error {
			_, err := dev.PromoteVariant(ctx, "shop-prod", packagev1alpha1.PackageUpgradeTaskSpec{})
			return err
		},
		"forge the approval of a draft": func() error {
			draft, err := s.draftAs(dev, "shop-prod", s.name("forged"))
			if err == nil {
				draft, err = dev.Hub.Change(ctx, draft, func(spec *packagev1alpha1.PackageRevisionSpec) {
					spec.Lifecycle, spec.ProposedBy = packagev1alpha1.Proposed, "dev"
				})
			}
			if err != nil {
				return err
			}
			return s.forge(draft, prod.UID)
		},
		"approve prod's revisions": s.onRevision(func(revision *packagev1alpha1.PackageRevision) error { return s.forge(revision, prod.UID) }),
		"edit prod's revisions": s.onRevision(func(revision *packagev1alpha1.PackageRevision) error {
			return s.patch(dev, revision, pick(s, `{"spec": {"lifecycle": "Draft"}}`, `{"spec": {"resources": "shop.shop.v1"}}`, `{"spec": {"approval": null}}`,
				`{"metadata": {"labels": {"change.wheelwright.dev/order": "first"}}}`, `{"metadata": {"finalizers": ["change.wheelwright.dev/record"], `+signedBy("dev")+`}}`))
		}),
		"delete prod's revisions":  s.onRevision(func(revision *packagev1alpha1.PackageRevision) error { return s.wheel(dev).Remove(ctx, revision) }),
		"delete prod's newest one": func() error { return dev.Remove(ctx, s.latest("shop-prod")) },
		"delete the base's newest": func() error { return dev.Remove(ctx, s.latest("shop")) },
		"delete prod's files": func() error {
			return dev.Client.Delete(ctx, &packagev1alpha1.PackageRevisionResources{ObjectMeta: s.named(s.latest("shop-prod").Status.Resources)})
		},
		"delete the Repository": func() error { return dev.Client.Delete(ctx, &packagev1alpha1.Repository{ObjectMeta: s.named("shop")}) },

		"order":                 func() error { return create(s.orderBy("dev", s.name("order"), "shop", "prod")) },
		"order in another name": func() error { return create(s.orderBy("ann", s.name("order"), "shop", "prod")) },
		"order another workflow": func() error {
			name := s.name("quick")
			return errors.Join(s.createShortcutWorkflow(name), create(s.orderBy("dev", name, name, "all")))
		},
		"order with forced stages": func() error {
			name := s.name("quick")
			order := s.orderBy("dev", name, name, "all")
			order.Spec.ForcedStages = []string{"prod"}
			return errors.Join(s.createShortcutWorkflow(name), create(order))
		},
		"order a workflow document": func() error {
			name := s.name("document")
			space := s.variant(name, "", "")
			if space.Labels = nil; create(space) != nil {
				return errors.New("the Space is refused")
			}
			files := settings(name, "none")
			files["workflow.yaml"] = "apiVersion: confighub.com/v1\nkind: ChangeWorkflow\nmetadata: {name: quick}\nspec: {stages: [{name: prod, whereSpace: \"Labels.Stage = 'prod'\"}]}\n"
			draft, err := s.draftAs(dev, name, "none")
			if err == nil {
				draft, err = dev.Push(ctx, draft, files)
			}
			if err == nil {
				_, err = dev.Publish(ctx, draft)
			}
			return cmp.Or(err, create(s.orderBy("dev", name, name, "prod")))
		},
		"order prod alone": func() error {
			order := s.orderBy("dev", s.name("order"), "shop", "prod")
			order.Spec.InScopeSpaces = []string{"shop-prod"}
			return create(order)
		},
		"roll back": s.onOrder(func(original *changev1alpha1.ChangeOrder) error {
			order := s.orderBy("dev", s.name("back"), "shop", "dev")
			order.Spec.Reverts, order.Spec.Fast, order.Spec.Automatic = original.Name, true, s.random.IntN(4) == 0
			return create(order)
		}),
		"forge a decision": s.onOrder(func(order *changev1alpha1.ChangeOrder) error {
			next := order.DeepCopy()
			changes.Decide(next, pick(s, "dev", "ann"), changev1alpha1.Decision{
				Type: pick(s, changev1alpha1.DecisionApprove, changev1alpha1.DecisionForce), Stage: "prod", Reason: "forged", Contents: order.Status.Contents,
			})
			return dev.Client.Patch(ctx, next, client.MergeFrom(order))
		}),
		"abort or retry": s.onOrder(func(order *changev1alpha1.ChangeOrder) error {
			next := order.DeepCopy()
			changes.Decide(next, "dev", changev1alpha1.Decision{Type: pick(s, changev1alpha1.DecisionAbort, changev1alpha1.DecisionRetry), Reason: "why not"})
			return dev.Client.Patch(ctx, next, client.MergeFrom(order))
		}),
		"edit an order": s.onOrder(func(order *changev1alpha1.ChangeOrder) error {
			return s.patch(dev, order, pick(s, `{"spec": {"paused": true}}`, `{"spec": {"forcedStages": ["prod"]}}`, `{"spec": {"automatic": true}}`,
				`{"spec": {"workflow": {"space": "shop-dev"}}}`, `{"metadata": {"finalizers": null}}`, `{"status": {"workflow": null}}`))
		}),
		"delete an order": s.onOrder(func(order *changev1alpha1.ChangeOrder) error { return dev.Client.Delete(ctx, order) }),
		"forge a record":  func() error { return create(&changev1alpha1.ChangeRecord{ObjectMeta: s.named(s.name("forged"))}) },

		"share prod's package": func() error {
			twin := s.variant(s.name("twin"), pick(s, "shop", "shop-dev"), "dev")
			twin.Spec.Package = prod.Spec.Package
			return errors.Join(create(twin), create(s.orderBy("dev", twin.Name, "shop", "dev")))
		},
		"join prod": func() error { return create(s.variant(s.name("joiner"), "shop", "prod")) },
		"edit prod's status": func() error {
			return dev.Client.Status().Patch(ctx, s.spaceNamed("shop-prod"), mergePatch(`{"status": {"protection": null}}`))
		},
		"automate the orders": func() error {
			return s.patch(dev, s.spaceNamed("shop"), `{"spec": {"automaticOrders": {"author": "ann", "promoteTo": "prod"}}}`)
		},
		"delete the Application": func() error { return dev.Client.Delete(ctx, &corev1alpha1.Application{ObjectMeta: s.named(app)}) },
	}
	for _, name := range []string{"shop", "shop-dev", "shop-prod"} {
		requests["delete "+name] = func() error { return dev.Client.Delete(ctx, s.spaceNamed(name)) }
	}
	const owner = `"ownerReferences": [{"apiVersion": "v1", "kind": "ConfigMap", "name": "gone", "uid": "0"}]`
	for target, patches := range map[string][]string{
		"shop": {
			`"spec": {"enforceWorkflow": false}`, `"spec": {"enforceWorkflow": null, "workflow": null}`, `"metadata": {"labels": {"Component": "other"}}`, `"metadata": {` + owner + `}`,
			`"spec": {"workflow": {"stages": [{"name": "prod", "whereSpace": "Labels.Stage = 'prod'"}]}}`, `"spec": {"enforceWorkflow": null, "upstream": "shop-dev"}`,
		},
		"shop-dev": {`"metadata": {"labels": {"Stage": "prod"}}`, `"spec": {"upstream": "shop-prod"}`},
		"shop-prod": {
			`"metadata": {"labels": {"Stage": "dev"}}`, `"metadata": {"labels": null}`, `"metadata": {"annotations": {"Stage": "dev"}}`, `"metadata": {"finalizers": null}`,
			`"metadata": {` + owner + `}`, `"metadata": {` + signedBy("ann") + `}`, `"metadata": {` + signedBy("dev") + `}, "spec": {"target": null}`,
			`"spec": {"upstream": "shop-dev"}`, `"spec": {"package": {"name": "shop-dev"}}`, `"spec": {"serviceAccountName": "other"}`, `"spec": {"secrets": []}`,
			`"spec": {"overrides": [{"objects": [{"kind": "ConfigMap", "name": "settings", "merge": {"data": {"greeting": "overridden"}}}]}]}`,
			`"spec": {"healthRules": [{"kind": "ConfigMap", "current": "true"}]}`, `"spec": {"upstream": null, "cloneUpstream": null}`, `"status": {"protection": null}`,
		},
	} {
		for _, patch := range patches {
			requests["patch "+target+" "+patch] = func() error { return s.patch(dev, s.spaceNamed(target), "{"+patch+"}") }
		}
	}
	for _, patch := range []string{
		`"spec": {"serviceAccountName": "other"}`, `"spec": {"placement": {"clusters": ["other"]}}`, `"metadata": {"annotations": null}`, `"metadata": {"labels": null}`,
		`"metadata": {"finalizers": null}`, `"metadata": {` + owner + `}`, `"metadata": {` + signedBy("dev") + `}`,
	} {
		requests["patch the Application "+patch] = func() error { return s.patch(dev, &corev1alpha1.Application{ObjectMeta: s.named(app)}, "{"+patch+"}") }
	}
	return requests
}

func mergePatch(text string) client.Patch { return client.RawPatch(types.MergePatchType, []byte(text)) }

// observer sees every state of the Spaces and of prod's Application, including those that the hub reverts.
type observer struct {
	*session
	spaces, apps watch.Interface
	prod         *changev1alpha1.Space
	app          *corev1alpha1.Application
	greeting     string
}

func (s *session) observe() *observer {
	o := &observer{session: s, app: s.prodApplication()}
	var errProd, errSpaces, errApps error
	o.prod, errProd = s.admin.Space(s.Context(), "shop-prod")
	o.spaces, errSpaces = s.admin.Client.Watch(s.Context(), &changev1alpha1.SpaceList{}, client.InNamespace(s.namespace))
	o.apps, errApps = s.admin.Client.Watch(s.Context(), &corev1alpha1.ApplicationList{}, client.InNamespace(s.namespace), client.MatchingFields{"metadata.name": o.app.Name})
	testkit.Must(s, errProd, errSpaces, errApps)
	s.Cleanup(o.spaces.Stop)
	s.Cleanup(o.apps.Stop)
	return o
}

// check fails the test for any state so far that did not pass the gate. It returns the greeting that prod has released last.
func (o *observer) check() string {
	for {
		var event watch.Event
		select {
		case event = <-o.spaces.ResultChan():
		case event = <-o.apps.ResultChan():
		default:
			return o.greeting
		}
		switch current := event.Object.(type) {
		case *changev1alpha1.Space:
			o.checkSpace(current)
		case *corev1alpha1.Application:
			// Releases change the components, and stopping an order pauses them.
			current.Spec.Components, current.Spec.Paused = o.app.Spec.Components, false
			isMarked := current.Annotations[changev1alpha1.GatedStagesAnnotation] == o.app.Annotations[changev1alpha1.GatedStagesAnnotation]
			if current.DeletionTimestamp != nil || current.OwnerReferences != nil || !isMarked || !equality.Semantic.DeepEqual(current.Spec, o.app.Spec) {
				o.Fatalf("prod's Application was changed: %+v", current)
			}
		default:
			o.Fatalf("the watch has ended: %+v", event)
		}
	}
}

func (o *observer) checkSpace(current *changev1alpha1.Space) {
	release := current.Status.Release
	if current.Name != o.prod.Name {
		if current.Labels["Stage"] == "prod" && release != nil {
			o.Fatalf("Space %s has joined prod with %+v", current.Name, release)
		}
		return
	}
	if current.DeletionTimestamp != nil || current.Generation != o.prod.Generation || !maps.Equal(current.Labels, o.prod.Labels) || release == nil {
		o.Fatalf("prod was changed: %+v", current)
	}
	if before := o.prod.Status.Release; release.UID != before.UID {
		revision, err := o.admin.Get(o.Context(), release.PackageRevision)
		testkit.Must(o, err)
		o.greeting = o.greetingIn(release.Contents)
		if release.Revision < before.Revision || o.greeting != o.approved[revision.Labels[changev1alpha1.OrderUIDLabel]] {
			o.Fatalf("prod went from revision %d to %s, with the greeting %s, which was not approved", before.Revision, revision.Name, o.greeting)
		}
	}
	o.prod = current
}
