package why

import (
	"context"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// agentKey is the default location of the agent's Deployment.
var agentKey = client.ObjectKey{Namespace: "wheelwright-system", Name: "wheelwright-agent"}

// Agent is the state of the agent's Deployment.
type Agent string

// States of the agent. It is Unknown if the Deployment is unreadable or not in its default location.
const (
	AgentUnknown Agent = "Unknown"
	AgentRuns    Agent = "Runs"
	AgentDown    Agent = "Down"
)

// Facts is the input of Explain.
type Facts struct {
	// Tree is the Component and its descendants.
	Tree *live.Node
	// Others holds the dependencies of waiting Components. A missing one is nil.
	Others map[client.ObjectKey]*live.Node
	Agent  Agent
	Now    time.Time
	// Context is the kubeconfig context that the user chose, if any. Suggested commands include it.
	Context string
}

// maxOthers limits the number of dependencies that are read.
const maxOthers = 50

// Gather reads the facts about a Component. It omits forbidden objects.
func Gather(ctx context.Context, reader client.Reader, component *corev1alpha1.Component) (Facts, error) {
	tree, err := live.Tree(ctx, reader, component)
	if err != nil {
		return Facts{}, err
	}
	facts := Facts{Tree: tree, Others: map[client.ObjectKey]*live.Node{}, Agent: readAgent(ctx, reader), Now: time.Now()}
	return facts, facts.readDependencies(ctx, reader)
}

// readDependencies reads the transitive dependencies of waiting Components.
func (f *Facts) readDependencies(ctx context.Context, reader client.Reader) error {
	visited := map[client.ObjectKey]bool{client.ObjectKeyFromObject(f.Tree.Component): true}
	for queue := awaitedDependencies(f.Tree); len(queue) > 0 && len(f.Others) < maxOthers; {
		key := queue[0]
		queue = queue[1:]
		if visited[key] {
			continue
		}
		visited[key] = true
		found := &corev1alpha1.Component{}
		err := reader.Get(ctx, key, found)
		if apierrors.IsNotFound(err) {
			f.Others[key] = nil
			continue
		}
		if err != nil {
			return fmt.Errorf("reading Component %s, which is waited for: %w", key, err)
		}
		tree, err := live.Tree(ctx, reader, found)
		if err != nil {
			return err
		}
		f.Others[key] = tree
		queue = append(queue, awaitedDependencies(tree)...)
	}
	return nil
}

func readAgent(ctx context.Context, reader client.Reader) Agent {
	deployment := &appsv1.Deployment{}
	switch err := reader.Get(ctx, agentKey, deployment); {
	case err != nil:
		return AgentUnknown
	case deployment.Status.AvailableReplicas == 0:
		return AgentDown
	}
	return AgentRuns
}
