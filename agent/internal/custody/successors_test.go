package custody

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/agent/object"
)

func TestCheckDeletesOnlyUnwantedObjects(t *testing.T) {
	type all = []member
	alone, handing, gone := component("old"), component("old", handsTo(1, "new")), component("old", handsTo(1, "new"), released, deleting)
	for name, test := range map[string]struct {
		members                 all
		isExtra, byHelm, isLast bool
		want                    string
	}{
		"no other Component":               {members: all{alone}, want: "delete"},
		"a neighbor that does not want it": {members: all{alone, component("new")}, want: "delete"},
		"a neighbor that wants it":         {members: all{alone, component("new", wants(config))}, want: "wait: adopted by Component new"},
		"a neighbor's chart has it":        {members: all{alone, component("new", installs(config))}, want: "wait: adopted by Component new"},
		"a neighbor's step has it":         {members: all{alone, component("new", func(m *member) { m.Extras = sets.New(config) })}, want: "wait: adopted"},
		"a deleted neighbor wants it":      {members: all{alone, component("new", wants(config), deleting)}, want: "delete"},
		"a released neighbor wants it":     {members: all{alone, component("new", wants(config), released)}, want: "delete"},
		"a user's neighbor wants it":       {members: all{alone, component("new", wants(config), byUser)}, want: "delete"},
		"both are a user's":                {members: all{component("old", byUser), component("new", wants(config), byUser)}, want: "wait: adopted"},
		"another namespace wants it":       {members: all{alone, component("bank/new", wants(config))}, want: "delete"},
		"its namespace is being deleted":   {members: all{handing, component("new", wants(config))}, isLast: true, want: "delete"},

		"an unseen neighbor":            {members: all{alone, component("new", unseen)}, want: "wait: Component new wants"},
		"an edited neighbor":            {members: all{alone, component("new", edited)}, want: "wait: Component new wants"},
		"a neighbor's first reconcile":  {members: all{alone, component("new", reconciling)}, want: "wait: Component new wants"},
		"a neighbor that gets a chart":  {members: all{alone, component("new", func(m *member) { m.Fetching = true })}, want: "wait: Component new wants"},
		"a neighbor without its child":  {members: all{alone, component("new", parentOf("child"))}, want: "wait: Component new wants"},
		"a neighbor that cannot render": {members: all{alone, component("new", broken)}, want: "delete"},
		"it has not rendered itself":    {members: all{component("old", broken)}, want: "wait: Component old wants"},

		"a successor that does not want it":   {members: all{handing, component("new")}, want: "delete"},
		"a successor that has not arrived":    {members: all{handing}, want: "wait: Component new wants"},
		"a successor with earlier content":    {members: all{handing, component("new", revision("z-1"))}, want: "wait: Component new wants"},
		"a successor that cannot render":      {members: all{handing, component("new", broken)}, want: "wait: Component new wants"},
		"a successor without its chart":       {members: all{handing, component("new", installs())}, want: "wait: Component new wants"},
		"a successor without its child":       {members: all{handing, component("new", parentOf("child"))}, want: "wait: Component child wants"},
		"a successor's child wants it":        {members: all{handing, component("new", parentOf("child")), component("child", childOf("new"), wants(config))}, want: "wait: adopted by Component child"},
		"a successor in another namespace":    {members: all{component("old", handsTo(1, "bank/new")), component("bank/new", wants(config))}, want: "wait: adopted"},
		"a successor with steps":              {members: all{handing, component("new", hasSteps)}, want: "delete"},
		"a step's object and such steps":      {members: all{handing, component("new", hasSteps)}, isExtra: true, want: "wait: Component new wants"},
		"a successor that changed again":      {members: all{handing, component("new", revision("b-1"), handsTo(2))}, want: "delete"},
		"a successor that handed on":          {members: all{handing, component("new", released, handsTo(2, "third"))}, want: "wait: Component third wants"},
		"successors that name each other":     {members: all{component("old", handsTo(1, "new"), released), component("new", released, handsTo(2, "old"))}, want: "wait: Component old wants"},
		"successors that are not known":       {members: all{component("old", func(m *member) { m.Handover.Unknown = []string{"Application b"} })}, want: "wait: Application b"},
		"withdrawn, and the successor too":    {members: all{gone}, want: "delete"},
		"withdrawn, and the successor broken": {members: all{gone, component("new", broken)}, want: "wait: Component new wants"},
		"deleted, with an earlier statement":  {members: all{component("old", handsTo(1, "new"), deleting), component("new", broken)}, want: "delete"},

		"the parent's successor has not arrived": {members: all{component("old", childOf("app")), component("app", parentOf("old"), handsTo(1, "new"))}, want: "wait: Component new wants"},
		"a child that is to be created again":    {members: all{component("old", childOf("app"), deleting), component("app", parentOf("old"), handsTo(1, "new"))}, want: "delete"},
		"an unseen parent":                       {members: all{component("old", childOf("bank/app")), component("bank/app", unseen)}, want: "wait: Component app wants"},
		"parents in a cycle":                     {members: all{component("old", childOf("app"), deleting), component("app", childOf("old"))}, want: "delete"},

		"it moves into its own release":  {members: all{component("old", installs(config))}, want: "wait: adopted by Component old"},
		"it moves out of its release":    {members: all{component("old", wants(config))}, byHelm: true, want: "wait: adopted by Component old"},
		"Helm drops it from its release": {members: all{component("old", installs(config), broken)}, byHelm: true, want: "delete"},
	} {
		t.Run(name, func(t *testing.T) {
			guard := newGuard(t, test.members)
			guard.ByHelm, guard.Alone = test.byHelm, test.isLast
			checkVerdict(t, guard.Check(t.Context(), config, named(&corev1.ConfigMap{}, config), test.isExtra), test.want)
		})
	}
}

func TestWaitingDeletionIsEnqueued(t *testing.T) {
	for name, test := range map[string]struct {
		key           object.Key
		self, awaited member
	}{
		"by a neighbor":                       {config, component("old"), component("new", unseen)},
		"by a successor in another namespace": {config, component("old", handsTo(1, "bank/new")), component("bank/new", unseen)},
		"by a possible user of a namespace":   {storage, component("old"), component("bank/new", unseen)},
	} {
		t.Run(name, func(t *testing.T) {
			guard, live := newGuard(t, []member{test.self, test.awaited}), named(&corev1.ConfigMap{}, test.key, toBeDeleted)
			queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
			defer queue.ShutDown()
			if err := guard.Board.Start(t.Context(), queue); err != nil {
				t.Fatal(err)
			}
			checkVerdict(t, guard.Check(t.Context(), test.key, live, false), "wait")
			record(guard.Board, test.awaited)
			queue.ShutDown() // so that Get does not block
			if request, _ := queue.Get(); request.NamespacedName != nameOf(old) {
				t.Errorf("enqueued %q", request)
			}
			checkVerdict(t, guard.Check(t.Context(), test.key, live, false), "delete")
		})
	}
}

func TestMayAdopt(t *testing.T) {
	adopter, tracked := component("new", wants(config)), ownedBy("old")
	outdated := component("old", wants(config), revision("z-1"), handsTo(1))
	for name, test := range map[string]struct {
		owner, adopter member
		mark           func(client.Object)
		want           bool
	}{
		"the owner wants it":                 {component("old", wants(config)), adopter, tracked, false},
		"the owner dropped it":               {component("old"), adopter, tracked, true},
		"the owner cannot render":            {component("old", broken), adopter, tracked, false},
		"the owner is unseen":                {component("old", unseen), adopter, tracked, false},
		"the owner was edited":               {component("old", edited), adopter, tracked, false},
		"the owner is released":              {component("old", wants(config), released), adopter, tracked, true},
		"the owner is deleted":               {component("old", wants(config), deleting), adopter, tracked, true},
		"the owner was replaced":             {component("old", func(m *member) { m.Owner.UID = "later" }), adopter, tracked, false},
		"the adopter is deleted":             {component("old"), component("new", deleting), tracked, false},
		"the owner's update is pending":      {outdated, component("new", handsTo(2, "old", "new")), tracked, true},
		"the owner has a later change":       {outdated, component("new", handsTo(0, "old", "new")), tracked, false},
		"both updates are pending":           {outdated, component("new", handsTo(2, "old", "new"), revision("z-1")), tracked, false},
		"a release that is not upgraded":     {component("old", deployed(config)), adopter, inRelease, false},
		"a release whose chart is not known": {component("old", deployed(config), installs()), adopter, inRelease, false},
		"a release whose chart has it":       {component("old", deployed(config), installs(config)), adopter, inRelease, false},
		"a release whose chart dropped it":   {component("old", deployed(config), installs(data)), adopter, inRelease, true},
	} {
		t.Run(name, func(t *testing.T) {
			board := newGuard(t, []member{test.owner, test.adopter}).Board
			if got := board.MayAdopt(t.Context(), test.adopter.Owner, old, config, named(&corev1.ConfigMap{}, config, test.mark)); got != test.want {
				t.Errorf("got %t", got)
			}
		})
	}
}

func TestSuccessionOf(t *testing.T) {
	const wantsRelease = "Component new wants Helm release db"
	for name, test := range map[string]struct {
		other member
		waits bool
		want  Succession
	}{
		"nothing moves":                    {component("new"), false, Succession{}},
		"the successor cannot render":      {component("new", broken), true, Succession{}},
		"an object moves":                  {component("new", wants(config)), false, Succession{Objects: "Component new wants ConfigMap shop/config"}},
		"an object is shared":              {component("new", shares(config)), false, Succession{}},
		"an object of the release moves":   {component("new", wants(disk)), false, Succession{Objects: "Component new wants PersistentVolume disk"}},
		"the release moves":                {component("new", installs(disk)), false, Succession{Releases: wantsRelease, SameIdentity: true}},
		"the release moves to an account":  {component("new", installs(disk), account("other")), false, Succession{Releases: wantsRelease}},
		"the hub has reverted the removal": {component("new", released, handsTo(2, "old")), false, Succession{Returns: true}},
	} {
		t.Run(name, func(t *testing.T) {
			board := newGuard(t, []member{component("old", deleting, released, handsTo(1, "new"), deployed(disk)), test.other}).Board
			got := board.SuccessionOf(t.Context(), old, []object.Key{config})
			if (got.Wait != nil) != test.waits {
				t.Errorf("got the wait %v", got.Wait)
			}
			if got.Wait = nil; got != test.want {
				t.Errorf("got %+v, want %+v", got, test.want)
			}
		})
	}
}

func TestReleaseOwnerOf(t *testing.T) {
	for name, test := range map[string]struct {
		owner member
		want  ReleaseOwner
	}{
		"its owner stays":          {component("old"), ReleaseOwner{Exists: true, SameIdentity: true}},
		"its owner is released":    {component("old", released), ReleaseOwner{Exists: true, SameIdentity: true, Leaves: true}},
		"its owner is unseen":      {component("old", released, unseen), ReleaseOwner{Exists: true}},
		"its owner has an account": {component("old", released, account("other")), ReleaseOwner{Exists: true, Leaves: true}},
		"a user applied its owner": {component("old", deleting, byUser), ReleaseOwner{Exists: true, Leaves: true}},
		"its owner was recreated":  {component("old", func(m *member) { m.Owner.UID = "later" }), ReleaseOwner{}},
		"its owner is gone":        {component("third"), ReleaseOwner{}},
	} {
		t.Run(name, func(t *testing.T) {
			test.want.Awaitable = true
			if got := newGuard(t, []member{test.owner, component("new")}).Board.ReleaseOwnerOf(t.Context(), ownerNamed("new"), old); got != test.want {
				t.Errorf("got %+v, want %+v", got, test.want)
			}
		})
	}
}
