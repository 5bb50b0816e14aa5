package application

import (
	"errors"
	"strings"
	"testing"

	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/internal/variants"
	"wheelwright.dev/wheelwright/internal/platform/capability"
)

// An old agent rejects the field type of fromSource.
func TestTypedSourcesAreWithheldFromOldAgents(t *testing.T) {
	hub := hubWith(t, componentDefinition("web", webSource), traitDefinition("label", "", labelSource))
	const typed, untyped = `{"a":[{"fromSource":{"name":"n","path":"p","type":"integer"}}]}`, `{"a":{"fromSource":"n.p"},"type":"integer"}`
	for _, tc := range []struct {
		properties, traitProperties, claim string
		withheld                           bool
	}{
		{typed, untyped, capability.Chunks, true},
		{untyped, typed, capability.Chunks, true},
		{untyped, untyped, "", false},
		{typed, typed, capability.Claim(), false},
	} {
		app := applicationWith("web", trait("label", tc.traitProperties))
		app.Spec.Components[0].Properties.Raw = []byte(tc.properties)
		found, _, err := hub.reader().loadDefinitions(t.Context(), app, locks{})
		content, failed := variants.ContentOf(app, app.Spec.Components[0], found["front"])
		if err := errors.Join(err, failed); err != nil {
			t.Fatal(err)
		}
		cluster := &clusterv1.ManagedCluster{}
		cluster.Status.ClusterClaims = []clusterv1.ManagedClusterClaim{{Name: capability.ClaimName, Value: tc.claim}}
		err = dispatch.Delivery{Content: content}.CheckCapabilities(cluster)
		if (err != nil) != tc.withheld || err != nil && !strings.Contains(err.Error(), capability.TypedSources) {
			t.Errorf("%+v: got %v", tc, err)
		}
	}
}
