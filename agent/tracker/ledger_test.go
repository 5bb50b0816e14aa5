package tracker

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

var owner = object.Owner{Namespace: "shop", Name: "web", UID: "u1"}

func config(name string) corev1alpha1.TrackedResource {
	return corev1alpha1.TrackedResource{Version: "v1", Kind: "ConfigMap", Namespace: "shop", Name: name}
}

func deployment(version, name string) corev1alpha1.TrackedResource {
	return corev1alpha1.TrackedResource{Group: "apps", Version: version, Kind: "Deployment", Namespace: "shop", Name: name}
}

func inWave(wave int32, resource corev1alpha1.TrackedResource) corev1alpha1.TrackedResource {
	resource.Wave = wave
	return resource
}

func listOf(resources ...corev1alpha1.TrackedResource) []corev1alpha1.TrackedResource {
	return resources
}

func TestRecorded(t *testing.T) {
	cases := map[string]struct {
		before, wanted, want []corev1alpha1.TrackedResource
	}{
		"keeps earlier entries":  {listOf(config("a"), config("b")), listOf(config("c")), listOf(config("a"), config("b"), inWave(1, config("c")))},
		"sorts into apply order": {nil, listOf(deployment("v1", "web"), config("a")), listOf(config("a"), deployment("v1", "web"))},
		"deduplicates":           {listOf(config("a")), listOf(config("a")), listOf(config("a"))},
		"each keeps its wave": {listOf(config("b"), inWave(3, config("a"))), listOf(config("a"), config("b"), config("0")),
			listOf(config("b"), inWave(3, config("a")), inWave(4, config("0")))},
		"one object at a new version": {listOf(deployment("v1beta1", "web")), listOf(deployment("v1", "web")), listOf(deployment("v1", "web"))},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := recorded(&Ledger{Resources: tc.before}, Wanted{Resources: tc.wanted})
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("resources (-want +got):\n%s", diff)
			}
		})
	}
	if diff := cmp.Diff(listOf(config("a")), recorded(nil, Wanted{Resources: listOf(config("a"))})); diff != "" {
		t.Errorf("the first time (-want +got):\n%s", diff)
	}
}

func TestLeftover(t *testing.T) {
	before := &Ledger{Resources: listOf(config("a"), config("b"), deployment("v1beta1", "web"))}
	got := before.Leftover(listOf(config("b"), deployment("v1", "web")))
	if diff := cmp.Diff(listOf(config("a")), got); diff != "" {
		t.Errorf("leftover (-want +got):\n%s", diff)
	}
	if len(before.Resources) != 3 {
		t.Error("Leftover modified the ledger")
	}
}

func TestFormerSpecHashes(t *testing.T) {
	child := func(spec, former string) corev1alpha1.TrackedResource {
		return corev1alpha1.TrackedResource{Version: "v1alpha1", Kind: "Component", Name: "web-db", SpecHash: spec, FormerSpecHashes: former}
	}
	key := object.KeyOfTracked(child("", ""))
	for name, tc := range map[string]struct {
		tracked, want corev1alpha1.TrackedResource
		applied       bool
	}{
		"before it is applied":             {child("a", ""), child("b", "a"), false},
		"still not applied":                {child("b", "a"), child("b", "a"), false},
		"applied":                          {child("b", "a"), child("b", ""), true},
		"applied hash survives truncation": {child("f", "e,d,c,a"), child("b", "f,e,d,a"), false},
		"revert to applied spec":           {child("d", "c,b"), child("b", "d,c,b"), false},
		"change after unapplied revert":    {child("a", "d,c,a"), child("b", "d,c,a"), false},
	} {
		wanted := Wanted{Resources: listOf(child(tc.want.SpecHash, "")), Applied: map[object.Key]bool{key: tc.applied}}
		if diff := cmp.Diff(listOf(tc.want), recorded(&Ledger{Resources: listOf(tc.tracked)}, wanted)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestNameIsUnique(t *testing.T) {
	seen := map[string]object.Owner{}
	for _, component := range []object.Owner{{Namespace: "a", Name: "b.c"}, {Namespace: "a-b", Name: "c"}, {Namespace: "a", Name: "b-c"}, {Namespace: "a", Name: "b"}} {
		if other, taken := seen[Name(component)]; taken {
			t.Errorf("Components %v and %v share the tracker %s", component, other, Name(component))
		}
		seen[Name(component)] = component
	}
}
