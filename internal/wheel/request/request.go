package request

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/component/action"
	"wheelwright.dev/wheelwright/internal/component/deliveries"
	"wheelwright.dev/wheelwright/internal/operations"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Request is one run of wheel rollout retry, or of wheel rollout workflow.
type Request struct {
	Hub       client.WithWatch
	Namespace string
	Subject   operations.Subject
	Action    corev1alpha1.WorkflowAction
	Step      string
	// Clusters is empty for all.
	Clusters []string
	// Timeout is how long the request is valid.
	Timeout time.Duration
	// Report receives progress, one line at a time.
	Report func(string)
}

// Run creates a WorkflowRequest for each Application that needs one, and follows them. The outcome is Healthy only if
// the action applies to at least one cluster, and succeeds on all of those. Failed comes with an error.
func (r Request) Run(ctx context.Context) (rollouts.Outcome, error) {
	target, err := r.Subject.Find(ctx, r.Hub, r.Namespace)
	if err != nil {
		return "", err
	}
	apps := target.Applications
	if len(apps) == 0 {
		return "", fmt.Errorf("neither Space %s nor a variant of it has released an Application", r.Subject.Name)
	}
	user, err := packages.Hub{Client: r.Hub}.User(ctx)
	if err != nil {
		return "", err
	}
	planned, err := r.plan(apps, user)
	if err != nil {
		return "", err
	}
	// A stage that the user may not act on does not keep the others from recovering.
	var created []*corev1alpha1.WorkflowRequest
	var failure error
	for _, request := range planned {
		if err := r.Hub.Create(ctx, request); meta.IsNoMatchError(err) {
			return "", fmt.Errorf("the hub has no WorkflowRequests: upgrade it and its CRDs, or run %s workflow on the cluster", terminal.Program)
		} else if err != nil {
			failure = errors.Join(failure, fmt.Errorf("asking to %s Application %s: %w", action.Word(r.Action), request.Spec.Application, err))
			continue
		}
		r.Report(fmt.Sprintf("WorkflowRequest %s is created for Application %s", request.Name, request.Spec.Application))
		created = append(created, request)
	}
	if len(created) == 0 && failure != nil {
		return "", failure
	}
	var total tally
	for _, request := range created {
		failure = errors.Join(failure, r.follow(ctx, request))
		total.add(request)
	}
	if failure != nil {
		return "", failure
	}
	return r.summarize(total, apps)
}

// plan returns the requests to create. An Application that is healthy everywhere gets one only if a cluster is named.
func (r Request) plan(apps []corev1alpha1.Application, user string) ([]*corev1alpha1.WorkflowRequest, error) {
	var planned []*corev1alpha1.WorkflowRequest
	named, found := sets.New(r.Clusters...), sets.New[string]()
	for i := range apps {
		app := &apps[i]
		spec := corev1alpha1.WorkflowRequestSpec{
			Application: app.Name, ApplicationUID: app.UID, Action: r.Action, Step: r.Step, RequestedBy: user,
			AuthorizedStages: action.RequiredStages(app, r.Action), TimeoutSeconds: int32(r.Timeout / time.Second),
		}
		if r.Subject.Kind == operations.KindComponent {
			spec.Components = []string{r.Subject.Name}
		}
		clusters, isHealthy := named, false // without a summary, the hub checks the names
		if groups, err := deliveries.Of(app); err == nil && len(apps) > 1 {
			clusters, isHealthy = sets.New[string](), len(app.Status.AwaitingAction) == 0
			for _, group := range groups {
				if r.Subject.Kind != operations.KindComponent || group.FullName == r.Subject.Name {
					clusters.Insert(group.Clusters...)
					isHealthy = isHealthy && group.Healthy.Len() == len(group.Clusters)
				}
			}
		}
		if len(named) > 0 {
			spec.Clusters = sets.List(named.Intersection(clusters))
			found.Insert(spec.Clusters...)
		}
		if len(spec.Clusters) > 0 || len(named) == 0 && !isHealthy {
			prefix := strings.TrimRight(app.Name[:min(len(app.Name), 40)], ".-") + "-" + action.Word(r.Action) + "-"
			planned = append(planned, &corev1alpha1.WorkflowRequest{ObjectMeta: metav1.ObjectMeta{Namespace: app.Namespace, GenerateName: prefix}, Spec: spec})
		}
	}
	if unknown := named.Difference(found); len(unknown) > 0 {
		return nil, fmt.Errorf("%s is not deployed on %s", r.Subject.Name, strings.Join(sets.List(unknown), ", "))
	}
	return planned, nil
}
