package conformance

import (
	"testing"

	"go.uber.org/goleak"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/fleet/ocm/work"
)

// TestCrash kills agents mid-operation.
func TestCrash(t *testing.T) {
	t.Run("between apply and report", crashBeforeReport)
	t.Run("while objects are held", crashWhileDeleting)
}

func crashBeforeReport(t *testing.T) {
	f := isolated(t, agentOptions{})
	cm := f.configMap("cm", "")
	f.forbidReports()
	f.startAgent()
	w := manifestWork{name: f.namespace, manifests: []object{cm}}
	f.create(w)
	before := f.awaitLive(cm)
	f.stopAgent()
	f.must(lacks(workv1.WorkApplied)(f.mustWork(f.namespace)))

	f.allowOnHub()
	f.startAgent()
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue), available(metav1.ConditionTrue))
	f.awaitRecord(f.namespace, recorded("cm"))
	f.awaitLive(cm, sameUID(before), ownedBy(f.mustRecord(f.namespace)))
}

func crashWhileDeleting(t *testing.T) {
	f := isolated(t, agentOptions{})
	cm := f.configMap("cm", "")
	f.startAgent()
	f.create(manifestWork{name: f.namespace, manifests: []object{cm}})
	f.awaitWork(f.namespace, applied(metav1.ConditionTrue))
	f.awaitRecord(f.namespace, recorded("cm"))
	f.edit(cm, map[string]any{"metadata": map[string]any{"finalizers": []any{"conformance.wheelwright.dev/hold"}}})
	f.delete(f.namespace)
	f.awaitWork(f.namespace, has(condition{kind: "Deleting", status: metav1.ConditionTrue}))
	f.stopAgent()

	f.edit(cm, map[string]any{"metadata": map[string]any{"finalizers": nil}})
	f.startAgent()
	f.awaitGone(f.namespace)
	f.awaitLiveGone(cm)
	f.awaitRecordGone(f.namespace)
}

// TestNothingLeftRunning checks that the stand-in's Run leaks no goroutines. It is not parallel, because it would see
// the goroutines of other tests.
func TestNothingLeftRunning(t *testing.T) {
	if agentBinary() != "" {
		t.Skip("stand-in only")
	}
	hubConfig, err := clientcmd.BuildConfigFromFlags("", hub.Kubeconfig())
	if err != nil {
		t.Fatal(err)
	}
	f := newFixture(t)
	f.hub, f.cluster, f.hubURL = hub, "nothingleftrunning", hubConfig.Host
	f.must(hub.Create(t.Context(), namespaceOf(f.cluster)))
	before := goleak.IgnoreCurrent()

	agent, err := work.New(work.Options{HubConfig: hubConfig, SpokeConfig: spoke.RESTConfig(), ClusterName: f.cluster})
	f.must(err)
	running := run(agent)
	gadget := f.gadget("gadget", nil)
	f.create(manifestWork{name: f.namespace, manifests: []object{gadget}, configs: []config{healthOf(gadget).watched()}})
	f.awaitLive(gadget)
	f.report(gadget, map[string]any{"isHealthy": true})
	f.awaitWork(f.namespace, values(0, map[string]any{"isHealthy": true}))
	f.must(running.stop())
	goleak.VerifyNone(t, before)
}
