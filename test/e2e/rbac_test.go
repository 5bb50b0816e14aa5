package e2e

import (
	"strings"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet"
)

// The pods have only the permissions that the manifests grant their ServiceAccounts, so a missing verb fails the whole
// suite.
func TestDeliveredRBAC(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		cluster, account      string
		verb, group, resource string
		allowed               bool
	}{
		"HubWritesWorks":            {"hub", fleet.HubDeployment, "patch", "work.open-cluster-management.io", "manifestworks", true},
		"HubUpdatesNoWorks":         {"hub", fleet.HubDeployment, "update", "work.open-cluster-management.io", "manifestworks", false},
		"HubReadsNoSecrets":         {"hub", fleet.HubDeployment, "list", "", "secrets", false},
		"HubWritesNoDefinitions":    {"hub", fleet.HubDeployment, "patch", "core.wheelwright.dev", "componentdefinitions", false},
		"HubReadsSteps":             {"hub", fleet.HubDeployment, "watch", "core.wheelwright.dev", "workflowstepdefinitions", true},
		"AgentReadsSteps":           {"dev-eu", fleet.AgentDeployment, "watch", "core.wheelwright.dev", "workflowstepdefinitions", true},
		"HubPrunesReleases":         {"hub", fleet.HubDeployment, "delete", "core.wheelwright.dev", "applications", true},
		"HubDeletesNoRecords":       {"hub", fleet.HubDeployment, "delete", "change.wheelwright.dev", "changerecords", false},
		"AgentReadsValdReleases":    {"dev-eu", fleet.AgentDeployment, "watch", "vald.vdaas.org", "valdreleases", true},
		"AgentWritesNoValdReleases": {"dev-eu", fleet.AgentDeployment, "patch", "vald.vdaas.org", "valdreleases", false},
		"AgentWritesHealth":         {"dev-eu", fleet.AgentDeployment, "patch", "core.wheelwright.dev", "components/status", true},
		"AgentRunsJobs":             {"dev-eu", fleet.AgentDeployment, "create", "batch", "jobs", true},
		"AgentAppliesDeployments":   {"dev-eu", fleet.AgentDeployment, "patch", "apps", "deployments", true},
		"AgentComposesComponents":   {"dev-eu", fleet.AgentDeployment, "create", "core.wheelwright.dev", "components", true},
		"AgentTouchesNoWorkRecords": {"dev-eu", fleet.AgentDeployment, "delete", "work.open-cluster-management.io", "appliedmanifestworks", false},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			config := rest.CopyConfig(clusterOf(shared.fleet, c.cluster).Config)
			namespace := fleet.AgentNamespace
			if c.account == fleet.HubDeployment {
				namespace = fleet.HubNamespace
			}
			config.Impersonate.UserName = "system:serviceaccount:" + namespace + ":" + c.account
			account, err := client.New(config, client.Options{Scheme: shared.hubClient.Scheme()})
			if err != nil {
				t.Fatal(err)
			}
			resource, subresource, _ := strings.Cut(c.resource, "/")
			review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{
				ResourceAttributes: &authorizationv1.ResourceAttributes{
					Namespace: "default", Verb: c.verb, Group: c.group, Resource: resource, Subresource: subresource,
				}}}
			if err := account.Create(t.Context(), review); err != nil {
				t.Fatal(err)
			}
			if review.Status.Allowed != c.allowed {
				t.Errorf("%s may %s %s: %v, want %v", c.account, c.verb, c.resource, review.Status.Allowed, c.allowed)
			}
		})
	}
}
