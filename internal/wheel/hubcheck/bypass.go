package hubcheck

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/manifests/charts"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// checkGates reports, for each Space behind a gate, how the user could change what it runs without passing the gate.
func (c *userCheck) checkGates(ctx context.Context, findings *Findings) error {
	list := &changev1alpha1.SpaceList{}
	if err := c.hub.List(ctx, list, client.InNamespace(c.namespace)); err != nil {
		return err
	}
	gated := slices.DeleteFunc(list.Items, func(space changev1alpha1.Space) bool { return !space.IsGated() || space.Spec.Target == nil })
	if len(gated) == 0 {
		findings.add(Warning, "no Space of namespace "+c.namespace+" is behind a gate",
			"to protect a stage, set spec.workflow and spec.enforceWorkflow on the base Space; a workflow in a package binds only the orders that name it")
		return nil
	}
	writable, err := c.writableNamespaces(ctx, gated, findings)
	if err != nil {
		return err
	}
	for _, space := range gated {
		var bypasses Findings
		if err := c.findBypasses(ctx, &space, writable, &bypasses); err != nil {
			return err
		}
		if len(bypasses) == 0 {
			bypasses.add(OK, c.user.Name+" cannot bypass its gate", "")
		}
		for _, bypass := range bypasses {
			findings.add(bypass.Result, fmt.Sprintf("Space %s: %s", space.Name, bypass.Message), bypass.Fix)
		}
	}
	return nil
}

func (c *userCheck) findBypasses(ctx context.Context, space *changev1alpha1.Space, writable []writableNamespace, findings *Findings) error {
	if err := c.checkStage(ctx, space, findings); err != nil {
		return err
	}
	var granted []string
	for _, p := range adminPermissions(space) {
		if allowed, err := c.has(ctx, p); err != nil {
			return err
		} else if allowed && !slices.Contains(granted, p.resource) {
			granted = append(granted, p.resource)
		}
	}
	if len(granted) > 0 {
		findings.add(Error, c.user.Name+" can write what the gate depends on: "+strings.Join(granted, ", "), "grant these only to the hub's administrators")
	}
	return c.checkClusters(ctx, space, writable, findings)
}

// checkStage reports bypasses through the Space itself.
func (c *userCheck) checkStage(ctx context.Context, space *changev1alpha1.Space, findings *Findings) error {
	protection := space.Status.Protection
	if !space.IsProtected() {
		for _, p := range []permission{{verbs: []string{"update"}, resource: revisions + "/approval"}, {verbs: write, resource: spaces}} {
			p.namespace = c.namespace
			if allowed, err := c.has(ctx, p); err != nil {
				return err
			} else if allowed {
				findings.add(Error, "its workflow is not enforced, so "+c.user.Name+" can change it without an order", "set spec.enforceWorkflow on Space "+protection.Base)
				return nil
			}
		}
	}
	onStages := func(verb string) (needs []permission) {
		for _, stage := range protection.Stages {
			needs = append(needs, permission{verbs: []string{verb}, resource: stages, namespace: c.namespace, name: stage})
		}
		return needs
	}
	forces, err := c.has(ctx, onStages("force")...)
	if err != nil {
		return err
	}
	approves, err := c.has(ctx, onStages("approve")...)
	switch {
	case forces:
		findings.add(Warning, c.user.Name+" can skip its gate, which a ChangeRecord logs", "grant the verb force only to those who handle incidents")
	case approves:
		findings.add(OK, c.user.Name+" can approve its stage, which a ChangeRecord logs", "")
	}
	return err
}

// adminPermissions lists the permissions that change what a Space runs, or the evidence of its gate, without any admission check.
func adminPermissions(space *changev1alpha1.Space) []permission {
	const ocm, core = ".cluster.open-cluster-management.io", ".core.wheelwright.dev"
	target := release.Namespace(space)
	all := []permission{
		{verbs: edit, resource: clusters},
		{verbs: []string{"impersonate"}, resource: "users"},
		{verbs: []string{"impersonate"}, resource: "groups"},
		{verbs: []string{"delete"}, resource: "changerecords.change.wheelwright.dev", namespace: space.Namespace},
		{verbs: []string{"delete"}, resource: "namespaces", namespace: target, name: target},
		{verbs: edit, resource: applications + "/status", namespace: target},
		{verbs: edit, resource: "workflowrequests" + core + "/status", namespace: target},
		{verbs: write, resource: "controllerrevisions.apps", namespace: target},
		{verbs: write, resource: "managedclustersetbindings" + ocm, namespace: target},
		{verbs: write, resource: "managedclustersetbindings" + ocm, namespace: space.Namespace},
	}
	for _, resource := range []string{spaces, orders, revisions} {
		all = append(all, permission{verbs: edit, resource: resource + "/status", namespace: space.Namespace})
	}
	for _, resource := range []string{
		"changewindows.change.wheelwright.dev", "componentdefinitions" + core, "traitdefinitions" + core, "workflowstepdefinitions" + core,
		"managedclustersets" + ocm, "validatingadmissionpolicies.admissionregistration.k8s.io", "validatingadmissionpolicybindings.admissionregistration.k8s.io",
	} {
		all = append(all, permission{verbs: write, resource: resource})
	}
	if space.Spec.Target.PlacementRef != nil {
		all = append(all, permission{verbs: write, resource: "placements" + ocm, namespace: target})
	}
	if space.Spec.Secrets != nil {
		all = append(all, permission{verbs: write, resource: "secrets", namespace: target})
	}
	return all
}

// writableNamespace is a namespace from which the user can deliver without a Space.
type writableNamespace struct {
	name  string
	reach rollout.Reach
	// restricted is true if its Applications act as a ServiceAccount on the clusters.
	restricted bool
}

// writableNamespaces returns the namespaces with a cluster set in which the user can write Applications or ValdOperatorReleases.
func (c *userCheck) writableNamespaces(ctx context.Context, gated []changev1alpha1.Space, findings *Findings) (writable []writableNamespace, err error) {
	names := sets.New(c.namespace)
	for _, space := range gated {
		names.Insert(release.Namespace(&space))
	}
	bindings := &clusterv1beta2.ManagedClusterSetBindingList{}
	if err := c.hub.List(ctx, bindings); apierrors.IsForbidden(err) {
		findings.add(Unknown, "only these namespaces were checked for access to the gated clusters: "+strings.Join(sets.List(names), ", "),
			"run the check as a user who can list the ManagedClusterSetBindings of all namespaces")
	} else if err != nil {
		return nil, err
	}
	for _, binding := range bindings.Items {
		names.Insert(binding.Namespace)
	}
	hasDefaultAccount := c.hasDefaultAccount(ctx)
	for _, name := range sets.List(names) {
		writesApplications, err := c.has(ctx, permission{verbs: write, resource: applications, namespace: name})
		if err != nil {
			return nil, err
		}
		writesVald, err := c.has(ctx, permission{verbs: write, resource: valdReleases, namespace: name})
		if err != nil {
			return nil, err
		}
		if !writesApplications && !writesVald {
			continue
		}
		reach, err := rollout.ReachOf(ctx, c.hub, name)
		if err != nil {
			return nil, err
		}
		namespace := &corev1.Namespace{}
		restricted := hasDefaultAccount && !writesVald && c.hub.Get(ctx, client.ObjectKey{Name: name}, namespace) == nil && namespace.Labels[corev1alpha1.AgentRightsLabel] != "true"
		writable = append(writable, writableNamespace{name: name, reach: reach, restricted: restricted})
	}
	return writable, nil
}

// hasDefaultAccount reports whether the hub manager restricts Applications to a ServiceAccount. If its flags are unreadable, it assumes not.
func (c *userCheck) hasDefaultAccount(ctx context.Context) bool {
	managers := &appsv1.DeploymentList{}
	if c.hub.List(ctx, managers, client.MatchingLabels{"app.kubernetes.io/name": charts.Hub}) != nil || len(managers.Items) != 1 {
		return false
	}
	return slices.ContainsFunc(managers.Items[0].Spec.Template.Spec.Containers[0].Args, func(arg string) bool {
		account, isFlag := strings.CutPrefix(arg, "--default-service-account=")
		return isFlag && account != ""
	})
}

// checkClusters reports access to the Space's clusters that bypasses the Space.
func (c *userCheck) checkClusters(ctx context.Context, space *changev1alpha1.Space, writable []writableNamespace, findings *Findings) error {
	target := release.Namespace(space)
	fleet, selected, err := rollout.Select(ctx, c.hub, target, *space.Spec.Target)
	if err != nil {
		return err
	}
	for _, namespace := range writable {
		i := slices.IndexFunc(selected.Clusters, func(name string) bool { return fleet.Joined(name) && namespace.reach.Has(fleet.Clusters[name]) })
		if i < 0 {
			continue
		}
		message := fmt.Sprintf("%s can deliver from namespace %s, which is bound to its cluster %s", c.user.Name, namespace.name, selected.Clusters[i])
		if namespace.restricted && namespace.name != target {
			findings.add(Warning, message+", as a ServiceAccount of that namespace", "check that those accounts cannot write to namespace "+target+" on the cluster")
		} else {
			findings.add(Error, message, "bind the cluster's set only to namespaces in which deployers have no write access, and name one in spec.targetNamespace")
		}
	}
	for _, cluster := range selected.Clusters {
		if allowed, err := c.has(ctx, permission{verbs: write, resource: works, namespace: cluster}); err != nil {
			return err
		} else if allowed {
			findings.add(Error, c.user.Name+" can write ManifestWorks for its cluster "+cluster, "grant this only to the hub's administrators")
			break
		}
	}
	return nil
}
