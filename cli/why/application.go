package why

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/dispatch"
	hubapplication "wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/internal/component/action"
	"wheelwright.dev/wheelwright/internal/component/permission"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// ApplicationAnswer explains the state of an Application.
type ApplicationAnswer struct {
	Namespace   string `json:"namespace"`
	Application string `json:"application"`
	Healthy     bool   `json:"healthy"`
	// Because is one sentence, based on the hub's status.
	Because string `json:"because"`
	// Next is the suggested command or action. It is empty if the causes have their own.
	Next   string  `json:"next,omitempty"`
	Causes []Cause `json:"causes,omitempty"`
}

// Cause explains why a component is unhealthy on a set of clusters.
type Cause struct {
	Component string   `json:"component"`
	Clusters  []string `json:"clusters"`
	// Reason is one word, for scripts.
	Reason string `json:"reason"`
	// Because is one sentence, about the first of the clusters.
	Because string `json:"because"`
	Next    string `json:"next,omitempty"`
	// Reported is true if Because is what the agent reported to the hub, and the cluster was not read.
	Reported bool `json:"reported,omitempty"`
}

// Print writes the sentence, and two lines for each cause.
func (a *ApplicationAnswer) Print(out io.Writer) error {
	if err := printAnswer(out, a.Because, a.Next); err != nil {
		return err
	}
	for _, cause := range a.Causes {
		clusters := cause.Clusters[0]
		if more := len(cause.Clusters) - 1; more > 0 {
			clusters = fmt.Sprintf("%s and %d more", clusters, more)
		}
		if err := printAnswer(out, fmt.Sprintf("\n%s on %s: %s", cause.Component, clusters, cause.Because), cause.Next); err != nil {
			return err
		}
	}
	return nil
}

const (
	maxConcurrentClusters = 10
	clusterTimeout        = 15 * time.Second
)

// ExplainApplication extends the hub's answer with causes read from the reachable clusters.
func ExplainApplication(ctx context.Context, app *corev1alpha1.Application, reach live.Reach) (ApplicationAnswer, error) {
	answer := FromHub(app)
	if answer.Healthy || answer.Next != "" {
		return answer, nil
	}
	unhealthy := culprits(app.Status.UnhealthyComponents)
	causes := make([]Cause, len(unhealthy))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(maxConcurrentClusters)
	for i, feedback := range unhealthy {
		group.Go(func() error {
			causes[i] = causeOf(ctx, app, feedback, reach)
			return ctx.Err()
		})
	}
	if err := group.Wait(); err != nil {
		return ApplicationAnswer{}, err
	}
	answer.Causes = groupCauses(causes)
	return answer, nil
}

// FromHub answers from the Application's status alone.
func FromHub(app *corev1alpha1.Application) ApplicationAnswer {
	key := client.ObjectKeyFromObject(app)
	answer := ApplicationAnswer{Namespace: app.Namespace, Application: app.Name}
	ready := meta.FindStatusCondition(app.Status.Conditions, condition.Ready)
	edit := fmt.Sprintf("kubectl%s -n %s edit application.core.wheelwright.dev %s", terminal.Context, app.Namespace, app.Name)
	switch {
	case app.DeletionTimestamp != nil:
		answer.Because = fmt.Sprintf("Application %s is being deleted.", key)
		if ready != nil && ready.Reason == condition.ReasonDeleting {
			answer.Because = fmt.Sprintf("Application %s is being deleted: %s.", key, strings.TrimRight(terminal.Clean(ready.Message), ". "))
		}
		answer.Next = fmt.Sprintf("see what is left of it: %s tree application %s -n %s%s", terminal.Program, app.Name, app.Namespace, terminal.Context)
		if waiting := app.Status.AwaitingAction; len(waiting) > 0 {
			answer.Next = terminal.Clean(action.Describe(waiting[0]))
		}
	case app.Status.ObservedGeneration != app.Generation || ready == nil:
		answer.Because = fmt.Sprintf("Application %s was changed, and the hub has not processed it yet.", key)
		answer.Next = "check again in a few seconds, and then check that the hub's manager is running: kubectl" + terminal.Context + " get deployment -A -l app.kubernetes.io/name=wheelwright-hub"
	case ready.Status == metav1.ConditionTrue:
		answer.Healthy, answer.Because = true, fmt.Sprintf("Application %s is healthy: %s.", key, detail(ready.Message))
	case app.Spec.Retirement != nil:
		answer.Because = fmt.Sprintf("Application %s is leaving its clusters: %s.", key, detail(ready.Message))
	case app.Status.AcceptedGeneration != app.Generation:
		answer.Because = fmt.Sprintf("Application %s is refused: %s.", key, detail(ready.Message))
		answer.Next = edit
	case app.Status.Rollback != nil:
		answer.Because = fmt.Sprintf("Application %s has failed: %s.", key, detail(ready.Message))
		answer.Next = "fix the spec, or remove spec.onFailure to try this revision again: " + edit
	case meta.IsStatusConditionFalse(app.Status.Conditions, condition.Placed):
		placed := meta.FindStatusCondition(app.Status.Conditions, condition.Placed)
		answer.Because = fmt.Sprintf("Application %s is not placed: %s.", key, detail(placed.Message))
		if len(app.Status.UnhealthyComponents) == 0 { // otherwise their causes have the advice
			answer.Next = "correct spec.placement, or what it selects clusters by: " + edit
		}
	default:
		counts := app.Status.Counts
		answer.Because = fmt.Sprintf("Application %s is not healthy: %d/%d components healthy%s.", key, counts.Healthy, counts.Desired, offline(app.Status.Rollout))
		rolledOut := meta.FindStatusCondition(app.Status.Conditions, condition.RolledOut)
		if rolledOut != nil && slices.Contains([]string{condition.ReasonPaused, condition.ReasonWaiting, condition.ReasonTooManyFailures}, rolledOut.Reason) {
			answer.Because = fmt.Sprintf("Application %s is not healthy everywhere: %s.", key, detail(rolledOut.Message))
		}
	}
	if pause := app.Status.DriftPause; pause != nil {
		answer.Because += "\n  " + terminal.Clean(action.DescribeDriftPause(pause)) + "."
	}
	return answer
}

// culprits drops the components that only wait for others, unless all of them do.
func culprits(unhealthy []corev1alpha1.ComponentReading) []corev1alpha1.ComponentReading {
	roots := slices.DeleteFunc(slices.Clone(unhealthy), func(feedback corev1alpha1.ComponentReading) bool {
		return feedback.Reason == condition.ReasonWaitingForDependency || feedback.Reason == condition.ReasonWaitingForRollout
	})
	if len(roots) == 0 {
		return unhealthy
	}
	return roots
}

// knownByHub lists the reasons for which the cluster has no further information.
var knownByHub = []string{
	condition.ReasonWaitingForDependency, condition.ReasonWaitingForRollout, condition.ReasonClaimed, condition.ReasonDispatchFailed,
	dispatch.ReasonNotDispatched, dispatch.ReasonTerminating, dispatch.ReasonClusterGone, dispatch.ReasonClusterUnavailable, dispatch.ReasonAddonNotEnabled,
	dispatch.ReasonAgentOutdated, condition.ReasonClusterValueMissing, condition.ReasonInvalidProperties, condition.ReasonTooLarge, condition.ReasonPaused,
	condition.ReasonEvaluationExceeded, condition.ReasonDefinitionInvalid,
}

// causeOf queries the cluster, and falls back to the hub's feedback.
func causeOf(ctx context.Context, app *corev1alpha1.Application, feedback corev1alpha1.ComponentReading, reach live.Reach) Cause {
	cause := Cause{Component: feedback.Component, Clusters: []string{feedback.Cluster}, Reason: feedback.Reason, Because: detail(feedback.Message) + "."}
	if feedback.Reason == condition.ReasonClusterValueMissing {
		cause.Next = fmt.Sprintf("kubectl%s edit managedcluster %s, or create the ClusterClaim on that cluster", terminal.Context, feedback.Cluster)
	}
	if slices.Contains(knownByHub, feedback.Reason) {
		return cause
	}
	ctx, cancel := context.WithTimeout(ctx, clusterTimeout)
	defer cancel()
	key := client.ObjectKey{Namespace: app.Namespace, Name: hubapplication.ComponentName(app, feedback.Component)}
	answer, err := explainOnCluster(ctx, key, feedback.Cluster, reach)
	if errors.As(err, new(*live.AbsentError)) {
		cause.Because = fmt.Sprintf("%s. The cluster does not have Component %s.", detail(feedback.Message), key)
		cause.Next = fmt.Sprintf("find out why it is not delivered: kubectl%s -n %s describe manifestworks -l %s=%s",
			terminal.Context, feedback.Cluster, dispatch.OwnerUIDLabel, app.UID)
		return cause
	}
	if err != nil && feedback.Cause != "" {
		cause.Because, cause.Reported = terminal.Clean(feedback.Cause), true
		cause.Next = awaitedAdvice(app, key.Name, feedback.Cluster)
		if permission.Parse(feedback.Cause).Agent {
			cause.Next = strings.TrimSuffix(grantAgent+"; "+cause.Next, "; ")
		}
		return cause
	}
	if advice := awaitedAdvice(app, key.Name, feedback.Cluster); err != nil && advice != "" {
		cause.Because, cause.Next, cause.Reported = "It does not continue without an action.", advice, true
		return cause
	}
	if err != nil {
		cause.Because = fmt.Sprintf("%s. The cluster cannot be queried: %s.", detail(feedback.Message), detail(err.Error()))
		cause.Next = fmt.Sprintf("name a context of the kubeconfig for it, --cluster-context %s=CONTEXT, or OCM's cluster-proxy, --cluster-proxy URL", feedback.Cluster)
		return cause
	}
	cause.Reason, cause.Because, cause.Next = answer.Reason, answer.Because, answer.Next
	return cause
}

// awaitedAdvice returns the hub's advice for a Component that awaits an action on a cluster, or "".
func awaitedAdvice(app *corev1alpha1.Application, component, cluster string) string {
	for _, waiting := range app.Status.AwaitingAction {
		if waiting.FullName == component && slices.Contains(waiting.Clusters, cluster) {
			return terminal.Clean(waiting.Message)
		}
	}
	return ""
}

func explainOnCluster(ctx context.Context, key client.ObjectKey, cluster string, reach live.Reach) (Answer, error) {
	spokeClient, name, err := reach(cluster)
	if err != nil {
		return Answer{}, err
	}
	component, err := live.Get(ctx, spokeClient, key)
	if err != nil {
		return Answer{}, err
	}
	facts, err := Gather(ctx, spokeClient, component)
	if err != nil {
		return Answer{}, err
	}
	facts.Context = name
	answer := Explain(facts)
	if name == "" && answer.Next != "" { // behind the proxy, so no context names the cluster
		answer.Next = "on cluster " + cluster + ": " + answer.Next
	}
	return answer, nil
}

var genericReasons = []string{condition.ReasonApplyFailed, condition.ReasonClusterValueMissing}

// groupCauses merges causes that differ only in their cluster, most frequent first.
func groupCauses(causes []Cause) []Cause {
	var merged []Cause
	for _, cause := range causes {
		isGeneric := cause.Reported || slices.Contains(genericReasons, cause.Reason) // the reason alone does not identify the cause
		same := func(other Cause) bool {
			return other.Component == cause.Component && other.Reason == cause.Reason && other.Reported == cause.Reported &&
				(!isGeneric || other.Because == cause.Because)
		}
		if index := slices.IndexFunc(merged, same); index >= 0 {
			merged[index].Clusters = append(merged[index].Clusters, cause.Clusters...)
			continue
		}
		merged = append(merged, cause)
	}
	slices.SortStableFunc(merged, func(a, b Cause) int { return cmp.Compare(len(b.Clusters), len(a.Clusters)) })
	return merged
}

func offline(rollout *corev1alpha1.ApplicationRollout) string {
	switch {
	case rollout == nil || rollout.Offline == 0:
		return ""
	case rollout.Offline == 1:
		return ", 1 cluster offline"
	}
	return fmt.Sprintf(", %d clusters offline", rollout.Offline)
}
