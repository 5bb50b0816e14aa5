package integration_test

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/condition"
)

var usedKinds = []string{"ConfigMap", "Secret", "ServiceAccount", "PersistentVolumeClaim"}

// usedBy returns a workload and objects of all usedKinds that its pods need, all with one name. The scheduler would wait for the claim to be
// bound, so pods that are to run name their node.
func usedBy(kind, name string, runs bool) []string {
	placement := "nodeSelector: {pool: none},"
	if runs {
		placement = "nodeName: kwok-0,"
	}
	return []string{
		settingsOf(name, "x"),
		fmt.Sprintf(`{apiVersion: v1, kind: Secret, metadata: {name: %s}}`, name),
		fmt.Sprintf(`{apiVersion: v1, kind: ServiceAccount, metadata: {name: %s}}`, name),
		fmt.Sprintf(`{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: %s, annotations: {core.wheelwright.dev/health: ignore}},
  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}`, name),
		workload(kind, "replicas: 2,",
			fmt.Sprintf(`%s serviceAccountName: %s, volumes: [{name: a, secret: {secretName: %[2]s}}, {name: b, persistentVolumeClaim: {claimName: %[2]s}}],`, placement, name),
			fmt.Sprintf(`envFrom: [{configMapRef: {name: %s}}]`, name)),
	}
}

func (a *app) wantIntact(name string) {
	a.t.Helper()
	for _, kind := range usedKinds {
		if found := a.object("v1", kind, name); found == nil || found.GetDeletionTimestamp() != nil {
			a.t.Fatalf("%s %s was deleted", kind, name)
		}
	}
}

func TestObjectsOfOldPodsArePrunedAfterThem(t *testing.T) {
	inBothFormats(t, func(t *testing.T, a *app) {
		a.deliver(append(usedBy("Deployment", "old", true), settingsOf("unused", "x"))...)
		a.awaitHealthy()
		a.deliver(usedBy("Deployment", "stuck", false)...)
		a.awaitCondition(condition.Pruning, "ConfigMap "+a.ns+"/old: is still used by ReplicaSet")
		a.awaitDeleted("v1", "ConfigMap", "unused")
		a.restartAgent()
		a.awaitReconcile()
		a.wantIntact("old")

		// A rollback takes the objects back.
		uid := a.object("v1", "ConfigMap", "old").GetUID()
		a.deliver(usedBy("Deployment", "old", true)...)
		a.awaitHealthy()
		for _, kind := range usedKinds {
			a.awaitDeleted("v1", kind, "stuck")
		}
		if a.wantIntact("old"); a.object("v1", "ConfigMap", "old").GetUID() != uid {
			t.Error("the ConfigMap was recreated")
		}

		a.deliver(usedBy("Deployment", "new", true)...)
		a.awaitHealthy()
		for _, kind := range usedKinds {
			a.awaitDeleted("v1", kind, "old")
		}
		testkit.Until(a.t, waitTimeout, "nothing is left to prune", func() string {
			if pruning := meta.FindStatusCondition(a.get("app").Status.Conditions, condition.Pruning); pruning != nil {
				return pruning.Message
			}
			return ""
		})

		// Nothing blocks pruning when the workload is removed too.
		a.deliver(settingsOf("other", "x"))
		for _, kind := range usedKinds {
			a.awaitDeleted("v1", kind, "new")
		}
	})
}

func TestStatefulSetRolloutKeepsOldObjects(t *testing.T) {
	a := &app{spoke: newSpoke(t), definition: objectsDefinition()}
	a.deliver(usedBy("StatefulSet", "old", true)...)
	a.awaitHealthy()
	a.deliver(usedBy("StatefulSet", "stuck", false)...)
	a.awaitCondition(condition.Pruning, "is still used by StatefulSet")
	a.awaitJSON("apps/v1", "StatefulSet", "changed", "1", "status", "updatedReplicas")
	testkit.Must(a.t, a.client.Delete(t.Context(), a.object("v1", "Pod", "changed-0")))
	a.awaitReconcile()
	a.wantIntact("old")
}

func TestObjectInUsePassesToAnotherComponent(t *testing.T) {
	a := &app{spoke: newSpoke(t), definition: objectsDefinition()}
	web := workload("Deployment", "", "", "envFrom: [{configMapRef: {name: settings}}]")
	a.deliver(settingsOf("settings", "first"), web)
	a.awaitHealthy()
	uid := a.object("v1", "ConfigMap", "settings").GetUID()
	a.deliver(workload("Deployment", "", "nodeSelector: {pool: none},", ""))
	a.awaitCondition(condition.Pruning, "is still used")
	a.create(a.component("config", "r1", objectsDefinition(), objectsOf(t, settingsOf("settings", "second"))))
	a.awaitHealth("config", "r1", true)
	if adopted := a.object("v1", "ConfigMap", "settings"); adopted.GetUID() != uid || a.configData("settings")["value"] != "second" {
		t.Errorf("the ConfigMap was not adopted: %s", pretty(adopted))
	}
}

// A controller that is meant to take over the object cannot create it while the old one exists.
func TestObjectUsedByNewPodsIsPrunedImmediately(t *testing.T) {
	inBothFormats(t, func(t *testing.T, a *app) {
		web := workload("Deployment", "", "", "envFrom: [{configMapRef: {name: settings}}]")
		a.deliver(settingsOf("settings", "first"), web)
		a.awaitHealthy()
		a.deliver(web)
		a.awaitDeleted("v1", "ConfigMap", "settings")
	})
}
