package commitstatus

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/hub/internal/githost"
	"wheelwright.dev/wheelwright/hub/internal/githost/githosttest"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// process is a hub that reports one Space to a fake GitLab.
type process struct {
	*testing.T
	sender
	host  *githosttest.Host
	space *changev1alpha1.Space
	state *spaceState
	time  time.Time
}

func newProcess(t *testing.T, commits ...string) *process {
	p := &process{T: t, host: githosttest.Start(t, ""), time: time.Now()}
	p.space = parse[changev1alpha1.Space](t, fmt.Sprintf(
		`{metadata: {name: shop, namespace: team, generation: 1}, spec: {git: {repo: %q, secretRef: {name: git}, commitStatus: {provider: GitLab}}}}`, p.host.Repo))
	p.restart()
	for _, id := range commits {
		p.state.report.Commits = append(p.state.report.Commits, changev1alpha1.ReportedCommit{ID: id, Statuses: []changev1alpha1.CommitStatus{pending(waiting).forStage("prod")}})
	}
	return p
}

// restart keeps only the Space.
func (p *process) restart() {
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "git"}, Data: map[string][]byte{"bearerToken": []byte(githosttest.Token)}}
	p.sender = sender{hubReader: fake.NewClientBuilder().WithObjects(secret).Build(), clients: githost.NewClients(true), now: func() time.Time { return p.time }}
	p.state = restore(p.space)
	p.state.setDestination(destinationOf(p.space), p.space.Generation)
}

func (p *process) store() {
	p.space.Status.CommitStatus, p.space.Status.Conditions = p.state.report.DeepCopy(), []metav1.Condition{*p.state.condition()}
}

// want sends, and checks the requests so far and the condition.
func (p *process) want(requests int, reason, message string) {
	p.Helper()
	p.state.setDestination(destinationOf(p.space), p.space.Generation)
	p.send(p.Context(), p.state, p.space.Status.CommitStatus)
	if got := p.state.condition(); p.host.Requests() != requests || got.Reason != reason || !strings.Contains(got.Message, message) {
		p.Fatalf("got %d requests and %s: %s; want %d and %s: %s", p.host.Requests(), got.Reason, got.Message, requests, reason, message)
	}
}

func TestStatusIsStoredFirstAndSentOnce(t *testing.T) {
	p := newProcess(t, "c1")
	p.want(0, "Waiting", "")
	p.store()
	p.restart()
	p.want(1, "Sent", "")
	p.want(1, "Sent", "") // the write has conflicted, or the cache is stale
	p.store()
	p.restart()
	p.want(1, "Sent", "")
	if got := p.host.Statuses()[0]; got.Name != "wheelwright/team/shop/prod" {
		t.Errorf("got %+v", got)
	}
}

func TestRateLimitSurvivesRestart(t *testing.T) {
	p := newProcess(t, "c1", "c2")
	p.store()
	p.host.SetFault(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "1800")
		w.WriteHeader(http.StatusTooManyRequests)
	})
	p.want(1, "RateLimited", "is exhausted until")
	p.host.SetFault(nil)
	p.store()
	p.restart()
	p.time = p.time.Add(29 * time.Minute)
	p.want(1, "RateLimited", "is exhausted until")
	p.time = p.state.retryTime()
	p.want(3, "Sent", "")
}

func TestSendBackoff(t *testing.T) {
	p := newProcess(t, "c1")
	p.store()
	p.host.SetFault(func(w http.ResponseWriter, _ *http.Request) { githosttest.Fail(w, http.StatusBadGateway, "upgrading") })
	p.time = p.time.Truncate(time.Second)
	var waits []time.Duration
	for i := 1; i <= 11; i++ {
		p.want(i, "SendFailed", "502 Bad Gateway: upgrading")
		p.want(i, "SendFailed", "")
		waits, p.time = append(waits, p.state.retryTime().Sub(p.time)), p.state.retryTime()
	}
	if got := fmt.Sprint(waits); got != "[2s 3s 5s 9s 17s 33s 1m5s 2m9s 4m17s 5m1s 5m1s]" {
		t.Errorf("got %s", got)
	}
	p.want(12, "SendFailed", "")
	p.host.SetFault(nil)
	p.space.Generation++
	p.want(13, "Sent", "")
}

func TestRefusedStatusDoesNotBlockOthers(t *testing.T) {
	p := newProcess(t, githosttest.UnknownCommit)
	p.store()
	p.want(1, "SendFailed", "has refused the status wheelwright/team/shop/prod of commit 0000000: 404 Not Found: 404 Commit Not Found")
	p = newProcess(t, githosttest.UnknownCommit, "c2")
	p.store()
	p.want(2, "Sent", "")
	p.want(2, "Sent", "")
}

func TestRepoSecretIsNotSentToOtherHosts(t *testing.T) {
	p, other := newProcess(t, "c1"), githosttest.Start(t, "")
	p.store()
	git := p.space.Spec.Git
	git.CommitStatus.APIURL = other.URL + "/api/v4"
	if p.want(0, "SendFailed", "is not on the repository's host"); other.Requests() != 0 {
		t.Fatal("another host received the repository's token")
	}
	p.space.Generation, git.SecretRef = 2, nil
	p.want(0, "SendFailed", "statuses need credentials")
	p.space.Generation, git.CommitStatus.SecretRef = 3, &packagev1alpha1.SecretRef{Name: "missing"}
	p.want(0, "SendFailed", "reading the Secret missing")
	p.space.Generation, git.CommitStatus.SecretRef.Name = 4, "git"
	if p.want(0, "Sent", ""); other.Requests() != 1 {
		t.Errorf("the host of commitStatus.secretRef received %d requests", other.Requests())
	}
}

func TestAbandonedStatusesDoNotStayPending(t *testing.T) {
	p := newProcess(t, "c1", "c2")
	p.state.report.Commits[0].Statuses[0] = failed("rolled back").forStage("prod")
	p.store()
	p.want(2, "Sent", "")
	if p.space.Spec.Git.CommitStatus.Name = "other"; p.state.continuesAt(destinationOf(p.space)) || p.state.continuesAt(nil) {
		t.Error("the statuses continue under another name, or without one")
	}
	p.abandon(t.Context(), p.state)
	p.abandon(t.Context(), p.state)
	want := githosttest.Status{Commit: "c2", Name: "wheelwright/team/shop/prod", State: "canceled", Description: "prod: no longer reported"}
	if got := p.host.Statuses()[2:]; len(got) != 1 || got[0] != want {
		t.Errorf("got %+v", got)
	}
}
