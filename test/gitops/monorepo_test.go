package gitops

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/demo"
	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// monorepo is testdata/monorepo on a git server, with a fleet of its own: the other tests count the clusters and the agents' failures.
type monorepo struct {
	*testing.T
	fleet   *fleet.Embedded
	clients map[string]client.WithWatch
	git     *gitserver.Server
	url     string
	files   map[string]string
}

func TestMonorepo(t *testing.T) {
	m := newMonorepo(t)

	t.Log("One command bootstraps the fleet. Prod's shop waits for its approval, and billing for the shop.")
	m.wheel("deploy", "fleet", "--git", m.url, "--path", "fleet", "-n", "fleet", "--hub", "--timeout", "5m")
	m.approve("shop-1", "staging", "shop:1")
	m.awaitComplete("platform/operator-1", "platform/queues-1", "apps/shop-1", "apps/billing-1")
	m.expect("dev", "platform/operator 1 operator:1", "apps/shop 1 shop:1", "apps/billing 1 billing:1")
	m.expect("prod", "platform/operator 2 operator:1", "apps/shop 2 shop:1", "apps/billing 2 billing:1")

	t.Log("A viewer previews pull requests.")
	m.previewPullRequests()

	t.Log("One commit changes two applications, which pass the stages in order.")
	m.edit("apps/shop/base/kustomization.yaml", `newTag: "1"`, `newTag: "2"`)
	m.edit("apps/billing/values.yaml", "billing:1", "billing:2")
	m.commit("Release version 2")
	m.awaitDeployment("staging", "apps/billing 1 billing:2")
	m.expect("prod", "apps/shop 2 shop:1", "apps/billing 2 billing:1")
	m.approve("shop-2", "staging", "shop:2")
	m.awaitComplete("apps/shop-2", "apps/billing-2")
	m.expect("prod", "apps/shop 2 shop:2", "apps/billing 2 billing:2")

	t.Log("A new cluster gets everything in order, with its own values.")
	deployments, jobs := m.record(&appsv1.DeploymentList{}), m.record(&batchv1.JobList{})
	join := client.RawPatch(types.MergePatchType, []byte(`{"metadata": {"labels": {"env": "prod"}}}`))
	testkit.Must(t, m.clients["hub"].Patch(t.Context(), &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: "new"}}, join))
	m.awaitDeployment("new", "apps/billing 3 billing:2")
	queue := &unstructured.Unstructured{}
	queue.SetAPIVersion("example.com/v1")
	queue.SetKind("Queue")
	testkit.Must(t, m.clients["new"].Get(t.Context(), client.ObjectKey{Namespace: "platform", Name: "orders"}, queue))
	if queue.GetLabels()["env"] != "prod" {
		t.Errorf("the Queue has the labels %v", queue.GetLabels())
	}
	steps := []step{
		deployments("operator ready"), {"Queue created", m.revisionOf(queue)}, jobs("migrate created"), jobs("migrate ready"),
		deployments("shop created"), deployments("shop ready"), deployments("billing created"),
	}
	for i, next := range steps[1:] {
		if next.revision < steps[i].revision {
			t.Errorf("%s came before %s: %v", next.name, steps[i].name, steps)
		}
	}
}

func newMonorepo(t *testing.T) *monorepo {
	m := &monorepo{T: t, clients: map[string]client.WithWatch{}, files: map[string]string{}}
	assets, binaries, err := build.All(t.Context(), os.Stderr)
	testkit.Must(t, err)
	m.fleet, err = fleet.Up(context.WithoutCancel(t.Context()), assets, binaries, fleet.Options{
		Dir: filepath.Join(shared.dir, "monorepo"), Spokes: append(demo.GitOpsSpokes(), fleet.Spoke{Name: "new"}), HubFlags: []string{"--insecure-git", "--agent-cluster-admin"},
	})
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, m.fleet.Err(), m.fleet.Stop(context.Background())) })
	for _, cluster := range append(m.fleet.Spokes(), m.fleet.Hub()) {
		m.clients[cluster.Name], err = live.Connect(cluster.Config)
		testkit.Must(t, err)
	}
	m.git, err = gitserver.Start(t.Context(), t.TempDir(), "", "")
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, m.git.Stop()) })
	m.url, err = m.git.Create(t.Context(), "platform")
	testkit.Must(t, err)
	source := os.DirFS("testdata/monorepo")
	testkit.Must(t, fs.WalkDir(source, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := fs.ReadFile(source, name)
		m.files[name] = strings.ReplaceAll(string(data), "https://git.example.com/platform.git", m.url)
		return err
	}))
	m.commit("Add the platform")
	return m
}

func (m *monorepo) edit(file, before, after string) {
	m.files[file] = strings.Replace(m.files[file], before, after, 1)
}

func (m *monorepo) commit(subject string) {
	_, err := m.git.Commit(m.Context(), "platform", subject, m.files)
	testkit.Must(m, err)
}

func (m *monorepo) wheel(args ...string) {
	m.Helper()
	wheel := exec.CommandContext(m.Context(), shared.wheel, args...)
	wheel.Env = append(os.Environ(), "KUBECONFIG="+m.fleet.Hub().Kubeconfig)
	output, err := wheel.CombinedOutput()
	if err != nil {
		m.Fatalf("wheel %s: %v, after:\n%s", strings.Join(args, " "), err, output)
	}
	m.Logf("wheel %s\n%s", strings.Join(args, " "), output)
}

// approve approves prod for an order of the shop, once the stage before has its image.
func (m *monorepo) approve(order, before, image string) {
	m.Helper()
	m.awaitOrder("apps/"+order, func(status changev1alpha1.ChangeOrderStatus) bool {
		return status.WaitingFor == changev1alpha1.WaitingForApproval
	})
	m.expect(before, "apps/shop 1 "+image)
	m.wheel("changeorder", "approve", order, "--stage", "prod", "-n", "apps")
}

func (m *monorepo) awaitComplete(orders ...string) {
	m.Helper()
	for _, order := range orders {
		m.awaitOrder(order, func(status changev1alpha1.ChangeOrderStatus) bool {
			return status.Phase == changev1alpha1.PhaseComplete
		})
	}
}

func (m *monorepo) awaitOrder(key string, reached func(changev1alpha1.ChangeOrderStatus) bool) {
	m.Helper()
	testkit.Retry(m, 2*waitTimeout, func(ctx context.Context) error {
		order := &changev1alpha1.ChangeOrder{}
		if err := m.clients["hub"].Get(ctx, keyOf(key), order); err != nil || reached(order.Status) {
			return err
		}
		return fmt.Errorf("ChangeOrder %s is %s: %+v", key, order.Status.Phase, order.Status.Conditions)
	})
}

func keyOf(text string) client.ObjectKey {
	namespace, name, _ := strings.Cut(text, "/")
	return client.ObjectKey{Namespace: namespace, Name: name}
}

// compare compares a Deployment with "NAMESPACE/NAME READY IMAGE".
func (m *monorepo) compare(cluster, want string) error {
	key, running := strings.Fields(want)[0], &appsv1.Deployment{}
	if err := m.clients[cluster].Get(m.Context(), keyOf(key), running); err != nil {
		return fmt.Errorf("%s: %w", cluster, err)
	}
	if got := fmt.Sprintf("%s %d %s", key, running.Status.ReadyReplicas, running.Spec.Template.Spec.Containers[0].Image); got != want {
		return fmt.Errorf("%s runs %q, want %q", cluster, got, want)
	}
	return nil
}

func (m *monorepo) expect(cluster string, deployments ...string) {
	m.Helper()
	for _, want := range deployments {
		testkit.Must(m, m.compare(cluster, want))
	}
}

func (m *monorepo) awaitDeployment(cluster, want string) {
	m.Helper()
	testkit.Retry(m, 2*waitTimeout, func(context.Context) error { return m.compare(cluster, want) })
}

// step is an event on a cluster, with its etcd revision. The embedded fleet stores all kinds of a cluster in one etcd.
type step struct {
	name     string
	revision int
}

func (m *monorepo) revisionOf(object client.Object) int {
	revision, err := strconv.Atoi(object.GetResourceVersion())
	testkit.Must(m, err)
	return revision
}

// record watches Deployments or Jobs on the new cluster. It returns a function that finds the first "NAME created" or "NAME ready".
func (m *monorepo) record(list client.ObjectList) func(name string) step {
	testkit.Must(m, m.clients["new"].List(m.Context(), list))
	since, first := list.GetResourceVersion(), map[string]int{}
	testkit.Must(m, meta.SetList(list, nil))
	return func(name string) step {
		m.Helper()
		ctx, cancel := context.WithTimeout(m.Context(), waitTimeout)
		defer cancel()
		events, err := m.clients["new"].Watch(ctx, list, &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: since}})
		testkit.Must(m, err)
		defer events.Stop()
		for first[name] == 0 {
			var base string
			var isReady bool
			event := <-events.ResultChan()
			switch object := event.Object.(type) {
			case *appsv1.Deployment:
				base, isReady = object.Name, object.Status.ReadyReplicas >= *object.Spec.Replicas
			case *batchv1.Job:
				base, isReady = object.Spec.Template.Spec.Containers[0].Name, object.Status.Succeeded > 0
			default:
				m.Fatalf("the watch ended before %q, with %v", name, event)
			}
			for state, reached := range map[string]bool{base + " created": true, base + " ready": isReady} {
				if reached && first[state] == 0 {
					first[state] = m.revisionOf(event.Object.(client.Object))
				}
			}
		}
		return step{name, first[name]}
	}
}
