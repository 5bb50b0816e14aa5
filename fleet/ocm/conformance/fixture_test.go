package conformance

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/fleet/ocm/rbac"
	"wheelwright.dev/wheelwright/fleet/ocm/work"
)

// hour is an interval that no test waits for, so anything observed sooner was not polled.
const hour = time.Hour

// fixture holds the hub, namespaces and agent of one test.
type fixture struct {
	*testing.T

	hub       *cluster
	cluster   string // namespace of the works
	namespace string // of the objects on the spoke
	hubURL    string
	agentID   string
	agent     agent
	options   agentOptions
}

// polled returns a fixture with a shared agent that polls all objects every second or two.
func polled(t *testing.T) *fixture {
	t.Helper()
	return withSharedAgent(t, &polling)
}

// unpolled returns a fixture with a shared agent that rereads objects only on events.
func unpolled(t *testing.T) *fixture {
	t.Helper()
	return withSharedAgent(t, &nonPolling)
}

// isolated returns a fixture with its own agent, which is not started yet.
func isolated(t *testing.T, options agentOptions) *fixture {
	t.Helper()
	t.Parallel()
	f := newFixture(t)
	f.cluster = f.namespace
	f.options = options
	f.agentID = "agent-" + f.namespace
	f.options.statusInterval = cmp.Or(options.statusInterval, time.Second)
	f.options.evictionGrace = cmp.Or(options.evictionGrace, hour)
	dir, err := os.MkdirTemp("", "agent-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	f.options.spokeKubeconfig = f.spokeKubeconfig(dir)
	f.use(hub)
	t.Cleanup(f.stopAgent)
	return f
}

// use selects the hub for subsequent works and agents.
func (f *fixture) use(hub *cluster) {
	f.Helper()
	f.hub = hub
	f.hubURL = hub.RESTConfig().Host
	if err := rbac.InstallHub(f.Context(), hub.RESTConfig(), f.cluster); err != nil {
		f.Fatal(err)
	}
	f.options.hubKubeconfig = filepath.Join(filepath.Dir(f.options.spokeKubeconfig), hub.Name()+".kubeconfig")
	err := hub.TokenKubeconfig(f.Context(), f.cluster, rbac.HubServiceAccount, f.options.hubKubeconfig)
	if err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) startAgent() {
	f.Helper()
	f.options.cluster, f.options.agentID = f.cluster, f.agentID
	running, err := startAgent(f.options)
	if err != nil {
		f.Fatal(err)
	}
	f.agent = running
}

// restartAgent applies changed options. Tests shorten a timer only after they have checked the state before it expires.
func (f *fixture) restartAgent() {
	f.Helper()
	f.stopAgent()
	f.startAgent()
}

// stopAgent kills the fixture's agent.
func (f *fixture) stopAgent() {
	if f.agent != nil {
		mustStop(f.T, f.agent)
		f.agent = nil
	}
}

func (f *fixture) spokeKubeconfig(dir string) string {
	f.Helper()
	path := filepath.Join(dir, "spoke.kubeconfig")
	if err := spoke.TokenKubeconfig(f.Context(), rbac.AgentNamespace, rbac.SpokeServiceAccount, path); err != nil {
		f.Fatal(err)
	}
	return path
}

// sharedAgent is an agent that tests share. Their works have distinct names.
type sharedAgent struct {
	cluster  string
	interval time.Duration

	start sync.Once
	agent agent
	err   error
}

var (
	polling    = sharedAgent{cluster: "polled", interval: time.Second}
	nonPolling = sharedAgent{cluster: "unpolled", interval: hour}
)

func withSharedAgent(t *testing.T, shared *sharedAgent) *fixture {
	t.Helper()
	t.Parallel()
	shared.start.Do(func() { shared.agent, shared.err = shared.run() })
	if shared.err != nil {
		t.Fatal(shared.err)
	}
	f := newFixture(t)
	f.hub, f.cluster, f.hubURL, f.agentID = hub, shared.cluster, hub.RESTConfig().Host, shared.cluster
	return f
}

func (s *sharedAgent) run() (agent, error) {
	ctx := context.Background()
	if err := rbac.InstallHub(ctx, hub.RESTConfig(), s.cluster); err != nil {
		return nil, err
	}
	options := agentOptions{
		hubKubeconfig:   filepath.Join(hub.Dir(), s.cluster+".kubeconfig"),
		spokeKubeconfig: filepath.Join(spoke.Dir(), s.cluster+".kubeconfig"),
		cluster:         s.cluster,
		agentID:         s.cluster,
		statusInterval:  s.interval,
		evictionGrace:   hour,
	}
	if err := hub.TokenKubeconfig(ctx, s.cluster, rbac.HubServiceAccount, options.hubKubeconfig); err != nil {
		return nil, err
	}
	err := spoke.TokenKubeconfig(ctx, rbac.AgentNamespace, rbac.SpokeServiceAccount, options.spokeKubeconfig)
	if err != nil {
		return nil, err
	}
	return startAgent(options)
}

func stopSharedAgents() {
	for _, shared := range []*sharedAgent{&polling, &nonPolling} {
		if shared.agent != nil {
			_ = shared.agent.stop()
		}
	}
}

// newFixture creates a spoke namespace that is named after the test.
func newFixture(t *testing.T) *fixture {
	t.Helper()
	parts := strings.FieldsFunc(strings.ToLower(t.Name()), func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < '0' || r > '9')
	})
	if len(parts) > 1 {
		parts = parts[1:] // drop the top-level test name
	}
	f := &fixture{T: t, namespace: strings.Join(parts, "-")}
	if err := spoke.Create(t.Context(), namespaceOf(f.namespace)); err != nil {
		t.Fatal(err)
	}
	return f
}

// recordName returns the name of a work's AppliedManifestWork.
func (f *fixture) recordName(name string) string { return work.HubHash(f.hubURL) + "-" + name }

func namespaceOf(name string) *corev1.Namespace {
	return &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}
}

// allowOnHub restores all of the agent's permissions on the hub.
func (f *fixture) allowOnHub() {
	f.Helper()
	f.use(f.hub)
}

// allowOnHubOnly restricts the agent to reading works and patching the named ones.
func (f *fixture) allowOnHubOnly(works ...string) {
	f.Helper()
	f.replacePermissions(rbacv1.PolicyRule{
		APIGroups: []string{workv1.GroupName}, Resources: []string{"manifestworks", "manifestworks/status"},
		Verbs: []string{"patch"}, ResourceNames: works,
	})
}

// forbidReports revokes the agent's permission to write statuses.
func (f *fixture) forbidReports() {
	f.Helper()
	f.replacePermissions(rbacv1.PolicyRule{
		APIGroups: []string{workv1.GroupName}, Resources: []string{"manifestworks"}, Verbs: []string{"patch"},
	})
}

func (f *fixture) replacePermissions(rule rbacv1.PolicyRule) {
	f.Helper()
	role := &rbacv1.Role{
		ObjectMeta: metav1.ObjectMeta{Namespace: f.cluster, Name: "some"},
		Rules: []rbacv1.PolicyRule{rule, {
			APIGroups: []string{workv1.GroupName}, Resources: []string{"manifestworks"}, Verbs: []string{"get", "list", "watch"},
		}},
	}
	f.must(f.hub.Delete(f.Context(), &rbacv1.RoleBinding{ObjectMeta: metav1.ObjectMeta{
		Namespace: f.cluster, Name: "open-cluster-management:managedcluster:" + f.cluster + ":work",
	}}))
	f.must(f.hub.Create(f.Context(), role))
	f.must(f.hub.Create(f.Context(), &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: f.cluster, Name: role.Name},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: role.Name},
		Subjects:   []rbacv1.Subject{{Kind: "ServiceAccount", Namespace: f.cluster, Name: rbac.HubServiceAccount}},
	}))
}

// agentMayNotRead returns an error while the agent may still get the resource.
func (f *fixture) agentMayNotRead(group, resource string) error {
	review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
		User: "system:serviceaccount:" + rbac.AgentNamespace + ":" + rbac.SpokeServiceAccount,
		ResourceAttributes: &authorizationv1.ResourceAttributes{
			Namespace: f.namespace, Verb: "get", Group: group, Resource: resource,
		},
	}}
	if err := spoke.Create(f.Context(), review); err != nil {
		return err
	}
	if review.Status.Allowed {
		return fmt.Errorf("the agent may still read %s", resource)
	}
	return nil
}
