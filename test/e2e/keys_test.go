package e2e

import (
	"io"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/cli/signing"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/fleet"
)

// Key rotation and re-signing reach the whole fleet without touching workloads.
func TestKeyRotation(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	app := newApplication(t, namespace, "shop", component("a", typ, web("k", "v")), component("b", typ, web(), "a"))
	deliverAndLoseSecret(t, namespace, typ) // the rotation must not wait for it
	awaitReady(t, app)
	before := versions(t, app)
	hub := signing.Hub{Client: shared.hubClient, Namespace: fleet.HubNamespace, Steps: terminal.NewSteps(io.Discard)}
	defer hub.Steps.Close()
	first, err := hub.Keys(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := hub.Rotate(t.Context()); err != nil {
		t.Fatal(err)
	}
	awaitReady(t, app)
	if err := hub.Resign(t.Context()); err != nil {
		t.Fatal(err)
	}
	awaitReady(t, app)
	current, err := hub.Keys(t.Context())
	if err != nil || len(current) != 1 || current[0].Works < 4 || current[0].ID == first[0].ID {
		t.Errorf("the keys went from %+v to %+v, %v", first, current, err)
	}
	after := versions(t, app)
	for object, version := range before {
		if strings.HasPrefix(object, "work ") && after[object] == version {
			t.Errorf("%s was not re-signed", object)
		}
		if strings.HasPrefix(object, "tracker ") && after[object] != version {
			t.Errorf("%s went from %s to %s: something was applied", object, version, after[object])
		}
	}
}
