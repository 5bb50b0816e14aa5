package custody

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

var (
	storage    = object.Key{Kind: "Namespace", Name: "storage"}
	data       = claimKey("storage", "data")
	disk       = object.Key{Kind: volumeKind, Name: "disk"}
	definition = object.Key{Group: apiextensionsv1.GroupName, Kind: "CustomResourceDefinition", Name: "observations.core.wheelwright.dev"}
)

// claim is bound to volume, which Kubernetes deletes with it.
func claim(options ...func(client.Object)) client.Object {
	return named(&corev1.PersistentVolumeClaim{Spec: corev1.PersistentVolumeClaimSpec{VolumeName: disk.Name}}, data, options...)
}

func volume(options ...func(client.Object)) client.Object {
	return named(&corev1.PersistentVolume{Spec: corev1.PersistentVolumeSpec{
		ClaimRef:                      &corev1.ObjectReference{Namespace: data.Namespace, Name: data.Name, UID: "uid-data"},
		PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimDelete,
	}}, disk, options...)
}

func pending(live client.Object)   { live.(*corev1.PersistentVolumeClaim).Spec.VolumeName = "" }
func available(live client.Object) { live.(*corev1.PersistentVolume).Spec.ClaimRef = nil }
func notReclaimed(live client.Object) {
	live.(*corev1.PersistentVolume).Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
}

func TestCascades(t *testing.T) {
	type objects = []client.Object
	namespace := func() client.Object { return named(&corev1.Namespace{}, storage, toBeDeleted) }
	crd := func(accepted string, served bool) client.Object {
		return named(&apiextensionsv1.CustomResourceDefinition{
			Spec: apiextensionsv1.CustomResourceDefinitionSpec{
				Group: corev1alpha1.GroupVersion.Group, Names: apiextensionsv1.CustomResourceDefinitionNames{Kind: "Observation"},
				Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{Name: "v1alpha0"}, {Name: "v1alpha1", Served: served}},
			},
			Status: apiextensionsv1.CustomResourceDefinitionStatus{AcceptedNames: apiextensionsv1.CustomResourceDefinitionNames{Kind: accepted}},
		}, definition)
	}
	with := func(other member) []member { return []member{component("old"), other} }
	protection := []member{component("old", protected)}
	own, inStorage := object.Key{Kind: "Namespace", Name: "shop"}, object.Key{Kind: "Secret", Namespace: "storage", Name: "key"}
	deletesClaim := func(g *Guard) { g.Going = sets.New(data) }
	reads := func(name string, err error) func(*Guard) {
		return func(g *Guard) { g.Agent, g.Actor = failing(g.Actor, name, err), failing(g.Actor, name, err) }
	}
	cannotList := func(err error) func(*Guard) { // but can get
		return func(g *Guard) {
			g.Actor = listsFrom{g.Actor, failing(g.Actor, "", err)}
			g.Agent = g.Actor
		}
	}
	for name, test := range map[string]struct {
		key     object.Key
		objects objects // the first one is checked
		members []member
		guard   func(*Guard)
		want    string
	}{
		"namespace by default":                {storage, objects{named(&corev1.Namespace{}, storage)}, nil, nil, "retain: deletes everything in it"},
		"namespace to delete":                 {storage, objects{namespace()}, nil, nil, "delete"},
		"namespace of the Component":          {own, objects{named(&corev1.Namespace{}, own, toBeDeleted)}, nil, nil, "retain: the Component itself"},
		"namespace with a retained object":    {storage, objects{namespace()}, nil, func(g *Guard) { g.Retaining = []object.Key{inStorage} }, "retain: Secret storage/key"},
		"namespace with a Component":          {storage, objects{namespace()}, with(component("storage/db")), nil, "retain: storage/db uses it"},
		"namespace with a leaving Component":  {storage, objects{namespace()}, with(component("storage/db", deleting)), nil, "delete"},
		"namespace with an unseen Component":  {storage, objects{namespace()}, with(component("storage/db", unseen)), nil, "wait: storage/db"},
		"namespace with a wanted object":      {storage, objects{namespace()}, with(component("bank/db", wants(inStorage))), nil, "retain: bank/db uses it"},
		"namespace with a release's object":   {storage, objects{namespace()}, with(component("bank/db", deployed(inStorage))), nil, "retain: bank/db uses it"},
		"namespace that may be wanted":        {storage, objects{namespace()}, with(component("bank/db", reconciling)), nil, "wait: bank/db"},
		"namespace and a broken Component":    {storage, objects{namespace()}, with(component("bank/db", broken)), nil, "delete"},
		"namespace that an upgrade leaves":    {storage, objects{namespace()}, []member{component("old", deployed(inStorage), installs(config))}, nil, "delete"},
		"namespace with a claim":              {storage, objects{namespace(), claim(), volume()}, nil, nil, "delete"},
		"namespace with a retained claim":     {storage, objects{namespace(), claim(toRetain)}, nil, nil, "retain: storage/data"},
		"namespace with a protected claim":    {storage, objects{namespace(), claim()}, protection, nil, "retain: storage/data"},
		"namespace with a terminating claim":  {storage, objects{namespace(), claim(toRetain, terminating)}, nil, nil, "delete"},
		"namespace with a retained volume":    {storage, objects{namespace(), claim(), volume(toRetain)}, nil, nil, "retain: storage/data"},
		"namespace with a surviving volume":   {storage, objects{namespace(), claim(), volume(toRetain, notReclaimed)}, nil, nil, "delete"},
		"namespace with an unreadable volume": {storage, objects{namespace(), claim()}, nil, reads("disk", errOutage), "fail: is down"},
		"namespace with unreadable claims":    {storage, objects{namespace()}, nil, reads("", forbidden), "fail: listing its claims"},
		"namespace that only the actor reads": {
			storage, objects{namespace(), claim(toRetain)}, nil, func(g *Guard) { g.Agent = failing(g.Actor, "", forbidden) }, "retain: storage/data",
		},

		"CRD without objects":       {definition, objects{crd("Observation", true)}, nil, nil, "delete"},
		"CRD with an object":        {definition, objects{crd("Observation", true), named(&corev1alpha1.Observation{}, config)}, nil, nil, "retain: shop/config still exists"},
		"CRD that was never served": {definition, objects{crd("", false)}, nil, nil, "delete"},
		"CRD that is not served":    {definition, objects{crd("Observation", false)}, nil, nil, "retain: serves no version"},
		"CRD with hidden objects":   {definition, objects{crd("Observation", true)}, nil, cannotList(forbidden), "retain: not allowed to list"},
		"CRD during an outage":      {definition, objects{crd("Observation", true)}, nil, cannotList(errOutage), "fail: is down"},

		"claim":                     {data, objects{claim(), volume()}, nil, nil, "delete"},
		"claim, protected":          {data, objects{claim()}, protection, nil, "retain: deletion protection"},
		"claim, protected, pending": {data, objects{claim(pending)}, protection, nil, "delete"},
		"claim, protected, exempt":  {data, objects{claim(toBeDeleted), volume()}, protection, nil, "delete"},
		"claim, protected by a parent": {
			data, objects{claim()}, []member{component("old", childOf("app")), component("app", protected, parentOf("old"))}, nil, "retain: deletion protection",
		},
		"claim of a retained volume":        {data, objects{claim(), volume(toRetain)}, nil, nil, "retain: would reclaim PersistentVolume disk"},
		"claim of a wanted volume":          {data, objects{claim(), volume()}, with(component("new", wants(disk))), nil, "retain: would reclaim"},
		"claim of a protected volume":       {data, objects{claim(toBeDeleted), volume(ownedBy("old"))}, protection, nil, "retain: would reclaim"},
		"claim of a surviving volume":       {data, objects{claim(), volume(toRetain, notReclaimed)}, nil, nil, "delete"},
		"claim of a hidden volume":          {data, objects{claim(), volume()}, nil, reads("disk", forbidden), "delete"},
		"claim during an outage":            {data, objects{claim(), volume()}, nil, reads("disk", errOutage), "fail: is down"},
		"claim that is terminating":         {data, objects{claim(terminating)}, protection, nil, "delete"},
		"volume that was never bound":       {disk, objects{volume(available)}, protection, nil, "delete"},
		"volume, released":                  {disk, objects{volume()}, nil, nil, "delete"},
		"volume, released, protected":       {disk, objects{volume()}, protection, nil, "retain: has been bound"},
		"volume whose claim stays":          {disk, objects{volume(), claim()}, nil, nil, "retain: storage/data is bound to it"},
		"volume whose claim is deleted too": {disk, objects{volume(), claim()}, nil, deletesClaim, "delete"},
		"volume whose claim is spared":      {disk, objects{volume(), claim(toRetain)}, nil, deletesClaim, "retain: is bound to it"},
		"volume whose claim is terminating": {disk, objects{volume(), claim(terminating)}, nil, nil, "delete"},
		"volume of an earlier claim":        {disk, objects{volume(), claim(func(live client.Object) { live.SetUID("later") })}, nil, nil, "delete"},
	} {
		t.Run(name, func(t *testing.T) {
			guard := newGuard(t, test.members, test.objects...)
			if test.guard != nil {
				test.guard(guard)
			}
			checkVerdict(t, guard.Check(t.Context(), test.key, test.objects[0], false), test.want)
		})
	}
}

func TestRetainedClaimsAreDetached(t *testing.T) {
	set, custom := object.Key{Group: "apps", Kind: "StatefulSet", Namespace: "storage", Name: "db"}, object.Key{Group: "example.com", Kind: "Database", Namespace: "storage", Name: "db"}
	owned := func(live client.Object) {
		live.SetOwnerReferences([]metav1.OwnerReference{{Name: "db", UID: "uid-db"}, {Name: "backup", UID: "uid-backup"}})
	}
	kept := func(live client.Object) { live.SetAnnotations(map[string]string{"helm.sh/resource-policy": "keep"}) }
	for name, test := range map[string]struct {
		owner         object.Key
		claim, volume client.Object
		members       []member
		detached      bool
	}{
		"nothing keeps it":        {set, claim(owned), volume(), nil, false},
		"retained":                {set, claim(owned, toRetain), volume(), nil, true},
		"kept by Helm":            {set, claim(owned, kept), volume(), nil, true},
		"protected":               {set, claim(owned), volume(), []member{component("old", protected)}, true},
		"wanted":                  {set, claim(owned), volume(), []member{component("old"), component("new", wants(data))}, true},
		"its volume is retained":  {set, claim(owned), volume(toRetain), nil, true},
		"its volume survives":     {set, claim(owned), volume(toRetain, notReclaimed), nil, false},
		"of a custom resource":    {custom, claim(owned, toRetain), volume(), nil, true},
		"of something else":       {set, claim(toRetain), volume(), nil, false},
		"retained, but not bound": {set, claim(owned, toRetain, pending), volume(available), nil, true},
	} {
		t.Run(name, func(t *testing.T) {
			workload, owners := &appsv1.StatefulSet{}, len(test.claim.GetOwnerReferences())
			guard := newGuard(t, test.members, named(workload, set), test.claim, test.volume)
			checkVerdict(t, guard.Check(t.Context(), test.owner, workload, false), "delete")
			after := &corev1.PersistentVolumeClaim{}
			for key, into := range map[object.Key]client.Object{data: after, set: workload} {
				if err := guard.Agent.Get(t.Context(), client.ObjectKey{Namespace: key.Namespace, Name: key.Name}, into); err != nil {
					t.Fatal(err)
				}
			}
			if test.detached && (len(after.OwnerReferences) != 1 || after.OwnerReferences[0].Name != "backup") || !test.detached && len(after.OwnerReferences) != owners {
				t.Errorf("the claim has the owners %v", after.OwnerReferences)
			}
			policy := workload.Spec.PersistentVolumeClaimRetentionPolicy
			if retains := policy != nil && policy.WhenDeleted == appsv1.RetainPersistentVolumeClaimRetentionPolicyType; retains != (test.detached && test.owner == set) {
				t.Errorf("the StatefulSet has the retention policy %v", policy)
			}
			if reports := guard.Board.TakeReports(old); (len(reports) > 0) != test.detached {
				t.Errorf("reported %q", reports)
			}
		})
	}
}
