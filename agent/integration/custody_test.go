package integration_test

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent"
	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/internal/component/builtin"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/protocol/handover"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/sign"
)

const anyObjects = `
parameters: objects: [...{...}]
outputs: [for i, o in parameters.objects {name: "object-\(i)", value: o}]
isHealthy: true
`

const (
	markedDelete = `,"annotations":{"component.oam.dev/gc-strategy":"delete"}`
	markedRetain = `,"annotations":{"component.oam.dev/gc-strategy":"retain"}`
)

func objectList(objects ...string) string { return `{"objects":[` + strings.Join(objects, ",") + `]}` }

// manifest returns an object as JSON. metadata and body are extra fields, each with a leading comma.
func manifest(apiVersion, kind, name, metadata, body string) string {
	return fmt.Sprintf(`{"apiVersion":%q,"kind":%q,"metadata":{"name":%q%s}%s}`, apiVersion, kind, name, metadata, body)
}

func plainConfig(name string) string { return manifest("v1", "ConfigMap", name, "", "") }

// boundClaim names its volume, which is what binding does.
func boundClaim(name, metadata, volume string) string {
	return manifest("v1", "PersistentVolumeClaim", name, metadata, fmt.Sprintf(
		`,"spec":{"accessModes":["ReadWriteOnce"],"storageClassName":"","volumeName":%q,"resources":{"requests":{"storage":"1Gi"}}}`, volume))
}

func (s *spoke) volume(name, claim string) string {
	return manifest("v1", "PersistentVolume", name, "", fmt.Sprintf(`,"spec":{"accessModes":["ReadWriteOnce"],"capacity":{"storage":"1Gi"},`+
		`"hostPath":{"path":"/unused"},"persistentVolumeReclaimPolicy":"Delete","claimRef":{"namespace":%q,"name":%q}}`, s.ns, claim))
}

func (s *spoke) customKind(kind string) string {
	plural, group := strings.ToLower(kind)+"s", s.ns+".example.org"
	return manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", plural+"."+group, "", fmt.Sprintf(
		`,"spec":{"group":%q,"scope":"Namespaced","names":{"plural":%q,"kind":%q},`+
			`"versions":[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object"}}}]}`, group, plural, kind))
}

func (s *spoke) decode(encoded string) *unstructured.Unstructured {
	decoded := &unstructured.Unstructured{}
	testkit.Must(s.t, decoded.UnmarshalJSON([]byte(encoded)))
	if decoded.GetNamespace() == "" {
		decoded.SetNamespace(s.ns) // the client ignores it for cluster-scoped kinds
	}
	return decoded
}

// uids returns the UID of each object, or "" if it is missing or terminating.
func (s *spoke) uids(objects ...string) map[string]types.UID {
	uids := map[string]types.UID{}
	for _, encoded := range objects {
		live := s.decode(encoded)
		testkit.Must(s.t, client.IgnoreNotFound(s.client.Get(s.t.Context(), client.ObjectKeyFromObject(live), live)))
		if uids[encoded] = live.GetUID(); live.GetDeletionTimestamp() != nil {
			uids[encoded] = ""
		}
	}
	return uids
}

func (s *spoke) wantUIDs(before map[string]types.UID) {
	s.t.Helper()
	for encoded, uid := range before {
		if now := s.uids(encoded)[encoded]; now != uid || uid == "" {
			s.t.Errorf("the UID went from %q to %q: %s", uid, now, encoded)
		}
	}
}

func (s *spoke) awaitDeleted(objects ...string) {
	s.t.Helper()
	testkit.Until(s.t, waitTimeout, "objects are deleted", func() string {
		for encoded, uid := range s.uids(objects...) {
			if uid != "" {
				return encoded
			}
		}
		return ""
	})
}

// setHandover annotates a Component with a handover statement for a revision, as the hub does.
func (s *spoke) setHandover(name, revision string, release bool, successors ...string) {
	s.t.Helper()
	statement := &handover.Statement{Sequence: 1, Release: release}
	for _, successor := range successors {
		name, digest, _ := strings.Cut(successor, "@")
		statement.Successors = append(statement.Successors, handover.Successor{Namespace: s.ns, Name: name, Digest: digest})
	}
	signed, err := statement.Sign(sign.NewRing(), clusterName, s.ns, name, revision)
	testkit.Must(s.t, err)
	s.edit(name, func(component *corev1alpha1.Component) {
		metav1.SetMetaDataAnnotation(&component.ObjectMeta, handover.Annotation, signed)
	})
}

func (s *spoke) awaitMessage(name, typ string, texts ...string) {
	s.t.Helper()
	testkit.Until(s.t, waitTimeout, fmt.Sprintf("condition %s of %s says %q", typ, name, texts), func() string {
		conditions := s.get(name).Status.Conditions
		for _, text := range texts {
			found := false
			for _, cond := range conditions {
				found = found || cond.Type == typ && strings.Contains(cond.Message, text)
			}
			if !found {
				return pretty(conditions)
			}
		}
		return ""
	})
}

func TestCustodyStopsCascades(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{}) // a Namespace waits for all Components, and the shared agent sees some that it never reconciles
	namespace := func(suffix, metadata string) string { return manifest("v1", "Namespace", s.ns+suffix, metadata, "") }
	in := func(suffix string) string { return fmt.Sprintf(`,"namespace":%q`, s.ns+suffix) }
	staying := []string{manifest("v1", "ConfigMap", "rendered", in("-used"), ""), s.volume(s.ns+"-wanted", "reclaimed")}
	kept := []string{
		namespace("", markedDelete), namespace("-plain", ""), namespace("-used", markedDelete), namespace("-data", markedDelete),
		boundClaim("retained", in("-data")+markedRetain, "none"), boundClaim("reclaimed", "", s.ns+"-wanted"), s.customKind("Used"),
	}
	deleted := []string{namespace("-marked", markedDelete), s.customKind("Unused"), boundClaim("unprotected", "", "none")}
	s.create(s.component("app", "r1", inline("objects", anyObjects), objectList(append(append(kept, deleted...), staying...)...)))
	s.awaitHealth("app", "r1", true)
	foreign := manifest(s.ns+".example.org/v1", "Used", "theirs", "", "")
	testkit.Until(s.t, waitTimeout, "the kind is served", func() string {
		if err := s.client.Create(t.Context(), s.decode(foreign)); err != nil {
			return err.Error()
		}
		return ""
	})
	before := s.uids(append(append(kept, foreign), staying...)...)

	s.dispatch("app", "r2", objectList(staying...))
	s.awaitDeleted(deleted...)
	s.awaitMessage("app", condition.Retained, "Namespace "+s.ns+"-plain", s.ns+"/app uses it", "retained is retained", "theirs still exists", "would reclaim")
	s.awaitEvent("app", condition.ReasonRetained)
	s.wantUIDs(before)
}

func TestCustodyProtectsBoundClaims(t *testing.T) {
	s := newSpoke(t)
	set := manifest("apps/v1", "StatefulSet", "db", "", `,"spec":{"replicas":0,"selector":{"matchLabels":{"a":"b"}},`+
		`"template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"db","image":"db:1"}]}}}`)
	kept := []string{boundClaim("data", "", s.ns), s.volume(s.ns, "data")}
	deleted := []string{set, boundClaim("scratch", markedDelete, "none"), boundClaim("unbound", "", "")}
	app := s.component("app", "r1", inline("objects", anyObjects), objectList(append(kept, deleted...)...))
	app.Spec.DeletionProtection = true
	s.create(app)
	s.awaitHealth("app", "r1", true)
	dependent := boundClaim("dependent", fmt.Sprintf(`,"ownerReferences":[{"apiVersion":"apps/v1","kind":"StatefulSet","name":"db","uid":%q}]`, s.uids(set)[set]), "none")
	s.create(s.decode(dependent))
	testkit.Until(s.t, waitTimeout, "the volume is bound", func() string {
		volume := &corev1.PersistentVolume{}
		testkit.Must(s.t, s.client.Get(t.Context(), client.ObjectKey{Name: s.ns}, volume))
		if volume.Spec.ClaimRef.UID == "" {
			return pretty(volume.Status)
		}
		return ""
	})
	before := s.uids(append(kept, dependent)...)

	s.deleteComponent("app")
	s.awaitDeleted(deleted...)
	s.awaitEvent("app", condition.ReasonRetained)
	s.wantUIDs(before)
	if owners := s.object("v1", "PersistentVolumeClaim", "dependent").GetOwnerReferences(); len(owners) > 0 {
		t.Errorf("the garbage collector is going to delete a protected claim with %v", owners)
	}
}

func TestCustodyWaitsForSuccessorsAndConfirmation(t *testing.T) {
	s := newSpokeWithAgent(t, agent.Options{})
	objects, moved, dropped := inline("objects", anyObjects), plainConfig("moved"), plainConfig("dropped")
	undone := definition.Definition{Name: "undone", APIVersion: "v1", Files: map[string]string{
		"template.cue": anyObjects, "workflow.cue": `workflow: {create: [], delete: [{type: "dispatch-delete"}]}`,
	}}
	s.create(s.component("a", "a1", objects, objectList(moved, dropped)))
	s.awaitHealth("a", "a1", true)
	before := s.uids(moved)

	s.setHandover("a", "a2", false, "b@b2")
	s.dispatch("a", "a2", objectList())
	s.awaitHealth("a", "a2", true)
	s.create(s.component("b", "b1", undone, `{"objects":"broken"}`))
	s.awaitHealth("b", "b1", false)
	s.restartAgent()
	s.awaitMessage("a", condition.Pruning, "which objects Component b wants")
	s.wantUIDs(s.uids(dropped))
	s.dispatch("b", "b2", objectList(moved, plainConfig("undone")))
	s.awaitHealth("b", "b2", true)
	s.awaitDeleted(dropped)
	s.wantUIDs(before)

	s.setHandover("b", "b2", true, "c@c1")
	s.create(s.component("c", "c1", objects, objectList(moved)))
	s.awaitHealth("c", "c1", true)
	testkit.Must(s.t, s.client.Delete(t.Context(), s.get("b")))
	s.awaitReason("b", condition.Ready, condition.ReasonConfirmationRequired)
	s.wantUIDs(s.uids(plainConfig("undone")))
	s.edit("b", func(component *corev1alpha1.Component) {
		metav1.SetMetaDataAnnotation(&component.ObjectMeta, corev1alpha1.WorkflowRequestAnnotation, "resume/1")
	})
	s.awaitGone("b")
	s.awaitDeleted(plainConfig("undone"))
	s.wantUIDs(before)
}

func TestCustodyOfHelmReleases(t *testing.T) {
	url := chartRepository(t, "testdata/objects-chart", "1.0.0")
	s := newSpokeWithAgent(t, agent.Options{Helm: helm.Options{PlainHTTPHosts: []string{strings.TrimPrefix(url, "http://")}}})
	chart, _ := builtin.Find(builtin.Component, "helm")
	release := func(objects ...string) string {
		return fmt.Sprintf(`{"chart":"objects","repository":%q,"version":"1.0.0","releaseName":"shop","values":%s}`, url, objectList(objects...))
	}
	install := func(name string, objects ...string) {
		component := s.component(name, "r1", chart.Definition, release(objects...))
		component.Spec.DeletionProtection = true
		s.create(component)
	}
	namespace, claim, volume := manifest("v1", "Namespace", s.ns+"-chart", "", ""), boundClaim("data", "", s.ns), s.volume(s.ns, "data")
	outward, inward, dropped := plainConfig("outward"), plainConfig("inward"), plainConfig("dropped")
	s.create(s.component("plain", "p1", inline("objects", anyObjects), objectList(inward)))
	install("old", namespace, claim, volume, outward, dropped)
	s.awaitHealth("plain", "p1", true)
	s.awaitHealth("old", "r1", true)
	before := s.uids(namespace, claim, volume, outward, inward)

	// The successor arrives first, and waits.
	install("new", namespace, claim, volume, outward, dropped)
	s.awaitMessage("new", condition.Ready, "belongs to Component old")
	s.setHandover("old", "r1", true, "new@r1")
	testkit.Must(s.t, s.client.Delete(t.Context(), s.get("old")))
	s.awaitGone("old")
	s.awaitHealth("new", "r1", true)
	s.wantUIDs(before)

	s.setHandover("new", "r2", false, "plain@p2")
	s.dispatch("new", "r2", release(namespace, claim, volume))
	s.awaitHealth("new", "r2", true)
	s.awaitMessage("new", condition.Pruning, "dropped")
	s.setHandover("plain", "p2", false, "new@r3")
	s.dispatch("plain", "p2", objectList(outward))
	s.awaitDeleted(dropped)
	s.dispatch("new", "r3", release(namespace, claim, volume, inward))
	s.awaitHealth("new", "r3", true)
	s.awaitHealth("plain", "p2", true)
	s.wantUIDs(before)

	s.deleteComponent("new")
	s.awaitDeleted(inward)
	s.awaitEvent("new", condition.ReasonRetained)
	delete(before, inward)
	s.wantUIDs(before)
}
