package why

import (
	"cmp"
	"fmt"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
)

// withCulprit adds the object that blocks the Component, if there is one, and its remedy.
func (s *subject) withCulprit(found *finding) *finding {
	culprit := s.Worst()
	switch {
	case culprit == nil || culprit == s.Node:
		return found
	case culprit.Component != nil:
		return s.through(culprit, "is not healthy because of")
	}
	state := cmp.Or(culprit.Reason, string(culprit.Health))
	found.reason = state
	if text := detail(culprit.Message); text != "" {
		state += ", " + text
	}
	if !strings.Contains(found.because, culprit.Name) { // the agent names it already
		found.because += fmt.Sprintf("; look at %s: %s", culprit.Title(), state)
	}
	found.next = s.remedy(culprit)
	return found
}

// remedy returns the next step for a blocking object.
func (s *subject) remedy(culprit *live.Node) string {
	describe := s.describe(culprit)
	switch {
	case culprit.Health == live.Missing:
		return s.wheel("events")
	case culprit.Health == live.Foreign:
		return "delete or rename the object that is in the way: " + describe
	case culprit.Kind != "Pod":
		return describe
	}
	switch reason := culprit.Reason; {
	case strings.Contains(reason, "Image"):
		return fmt.Sprintf("fix the image name or the pull credentials; %s says more", describe)
	case reason == "CrashLoopBackOff": // the crashed container is not running, and its siblings may have no previous logs
		return s.kubectl(culprit.Namespace, "logs %s --all-containers --ignore-errors --previous", culprit.Name)
	case reason == "Error", reason == "OOMKilled", reason == "NotReady":
		return s.kubectl(culprit.Namespace, "logs %s --all-containers --ignore-errors", culprit.Name)
	}
	return describe
}

// isOnPath reports whether a Component is in the chain that led here.
func (s *subject) isOnPath(key client.ObjectKey) bool { return s.nodeOnPath(key) != nil }

// nodeOnPath returns the node of a Component in that chain, or nil.
func (s *subject) nodeOnPath(key client.ObjectKey) *live.Node {
	for _, visited := range s.path {
		if visited != key {
			continue
		}
		if other := s.Others[key]; other != nil {
			return other
		}
		if client.ObjectKeyFromObject(s.Tree.Component) == key {
			return s.Tree
		}
	}
	return nil
}
