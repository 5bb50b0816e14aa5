package commands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/cli/why"
	"wheelwright.dev/wheelwright/internal/operations"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// subjectCommand returns the form of a verb that takes a deployment name.
func (i *applicationInspection) subjectCommand(verb, short string, run func(*cobra.Command, *operations.Target) error) *cobra.Command {
	var subject operations.Subject
	command := &cobra.Command{
		Use: verb + " " + subjectUsage, Short: short, ValidArgsFunction: completeSubject,
		Long: short + ".\nNAME is a Space with its variants, as given to wheel deploy, or an Application.",
		Args: func(_ *cobra.Command, args []string) (err error) {
			subject, err = operations.ParseSubject(args)
			return err
		},
		RunE: func(command *cobra.Command, _ []string) error {
			if err := i.connect(); err != nil {
				return &exitError{code: exitUnknown, err: err}
			}
			target, err := subject.FindToShow(command.Context(), i.hubClient, i.namespace)
			if err != nil {
				return &exitError{code: exitUnknown, err: err}
			}
			return run(command, target)
		},
	}
	i.addFlags(command)
	return command
}

// spaceAnswer explains a Space together with its orders, variants and Applications.
type spaceAnswer struct {
	// HubAnswer describes the Space itself, but its Healthy field covers the whole answer.
	why.HubAnswer
	// Only orders in progress, variants with something to report, and unhealthy Applications are included.
	Orders       []why.HubAnswer         `json:"orders,omitempty"`
	Variants     []why.HubAnswer         `json:"variants,omitempty"`
	Applications []why.ApplicationAnswer `json:"applications,omitempty"`
}

// Print writes one paragraph for each answer.
func (a *spaceAnswer) Print(out io.Writer) error {
	err := a.HubAnswer.Print(out)
	for _, answer := range slices.Concat(a.Orders, a.Variants) {
		fmt.Fprintln(out)
		err = errors.Join(err, answer.Print(out))
	}
	for _, answer := range a.Applications {
		fmt.Fprintln(out)
		err = errors.Join(err, answer.Print(out))
	}
	return err
}

func whySubjectCommand() *cobra.Command {
	inspect := &applicationInspection{}
	command := inspect.subjectCommand("why", "Explain what blocks a deployment or another object, and what to do", func(command *cobra.Command, target *operations.Target) error {
		if target.Space() == nil {
			return inspect.whyApplication(command, &target.Applications[0])
		}
		var answer spaceAnswer
		err := whileSlow(command, "inspecting Space "+target.Space().Name, func() (err error) {
			answer, err = inspect.explainSpace(command.Context(), target)
			return err
		})
		return printAnswer(command, &answer, answer.Healthy, inspect.output, err)
	})
	command.Long += "\nThe exit code is 0 if it is healthy, 1 if it is not, and 2 if that cannot be determined."
	return command
}

func (i *applicationInspection) explainSpace(ctx context.Context, target *operations.Target) (spaceAnswer, error) {
	var answer spaceAnswer
	for _, space := range target.Spaces {
		current := why.ExplainSpace(space)
		if space == target.Space() { // the variants' upstreams are explained separately
			var err error
			if current, err = explainWithUpstreams(ctx, i.hubClient, space); err != nil {
				return answer, err
			}
		}
		for _, app := range target.ReleasedBy(space) {
			if app.Status.DriftPause = nil; why.FromHub(&app).Healthy { // the Space's answer already reports the pause
				continue
			}
			appAnswer, err := why.ExplainApplication(ctx, &app, i.spokeReader)
			if err != nil {
				return answer, err
			}
			answer.Applications, current.Next = append(answer.Applications, appAnswer), "" // the hint would only point to this answer
		}
		switch {
		case space == target.Space():
			answer.HubAnswer = current
		case !current.Healthy || space.Status.DriftPause != nil:
			answer.Variants = append(answer.Variants, current)
		}
		answer.Healthy = answer.Healthy && current.Healthy
	}
	if len(target.Spaces) == 1 && target.Space().Spec.Upstream == "" || target.Space().DeletionTimestamp != nil {
		return answer, nil
	}
	orders, err := target.Orders(ctx, i.hubClient)
	for _, order := range orders {
		if !order.Status.Phase.HasEnded() {
			answer.Orders, answer.Healthy = append(answer.Orders, why.ExplainOrder(&order)), false
		}
	}
	return answer, err
}

func treeSubjectCommand() *cobra.Command {
	o := &treeOptions{}
	command := o.subjectCommand("tree", "Show the objects of a deployment or a Component, down to the pods", func(command *cobra.Command, target *operations.Target) error {
		if target.Space() == nil {
			tree, err := o.readTree(command, &target.Applications[0], false)
			if err != nil {
				return err
			}
			return o.print(command, tree)
		}
		nodes, shown := map[string]*live.Node{}, map[string]bool{}
		for _, space := range target.Spaces {
			node := spaceNode(space)
			if upstream := nodes[space.Spec.Upstream]; upstream != nil {
				upstream.Below = append(upstream.Below, node)
			}
			nodes[space.Name] = node
			for _, app := range target.ReleasedBy(space) {
				tree, err := o.readTree(command, &app, true)
				if err != nil {
					return err
				}
				node.Below = append(node.Below, tree)
				for _, cluster := range tree.Below {
					shown[cluster.Name] = true
				}
			}
		}
		if index := slices.IndexFunc(o.clusters, func(cluster string) bool { return !shown[cluster] }); index >= 0 {
			return fmt.Errorf("the Space %s is not deployed on %s", target.Space().Name, o.clusters[index])
		}
		return o.print(command, nodes[target.Space().Name])
	})
	o.addTreeFlags(command)
	return command
}

func spaceNode(space *changev1alpha1.Space) *live.Node {
	node := &live.Node{
		APIVersion: changev1alpha1.GroupVersion.String(), Kind: "Space", Namespace: space.Namespace, Name: space.Name, UID: space.UID,
		Created: space.CreationTimestamp.Time, Health: live.Current,
	}
	switch ready := meta.FindStatusCondition(space.Status.Conditions, condition.Ready); {
	case space.DeletionTimestamp != nil:
		node.Health = live.Terminating
	case ready == nil || space.Status.ObservedGeneration != space.Generation:
		node.Health, node.Reason, node.Message = live.InProgress, condition.ReasonProgressing, "the hub has not processed this generation yet"
	case ready.Status != metav1.ConditionTrue:
		node.Health, node.Reason, node.Message = live.InProgress, terminal.Clean(ready.Reason), terminal.Clean(ready.Message)
		if ready.Reason == condition.ReasonUnhealthy || ready.Reason == condition.ReasonReleaseRefused {
			node.Health = live.Failed
		}
	}
	return node
}

func eventsSubjectCommand() *cobra.Command {
	o, follow := &subjectOptions{}, false
	inspect := &inspection{}
	command := o.command("events", "Show the events of a deployment on the hub, or of a Component on its cluster",
		func(ctx context.Context, command *cobra.Command, operator operations.Operator) error {
			if inspect.cluster = operator.Client; inspect.output != "" && inspect.output != "json" {
				return fmt.Errorf("unknown output %q: use json, or none", inspect.output)
			}
			target, err := o.subject.FindToShow(ctx, operator.Client, o.namespace)
			if err != nil {
				return err
			}
			var objects []client.Object
			for _, space := range target.Spaces {
				objects = append(objects, space)
			}
			for i := range target.Applications {
				objects = append(objects, &target.Applications[i])
			}
			if target.Space() != nil {
				orders, err := target.Orders(ctx, operator.Client)
				if err != nil {
					return err
				}
				for i := range orders {
					objects = append(objects, &orders[i])
				}
			}
			tree := eventSources(objects)
			if follow {
				return inspect.follow(command, tree)
			}
			return inspect.events(command, tree)
		})
	command.Flags().StringVarP(&inspect.output, "output", "o", "", "json; default: human-readable output")
	command.Flags().BoolVarP(&follow, "watch", "w", false, "watch for new events; with -o json, print one event per line")
	return command
}

// eventSources returns a minimal tree for matching events to objects.
func eventSources(objects []client.Object) *live.Node {
	nodes := make([]*live.Node, len(objects))
	for i, object := range objects {
		nodes[i] = &live.Node{Namespace: object.GetNamespace(), Name: object.GetName(), UID: object.GetUID()}
	}
	nodes[0].Below = nodes[1:]
	return nodes[0]
}
