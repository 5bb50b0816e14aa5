package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/examples"
	"wheelwright.dev/wheelwright/fleet/valdoperator"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// A ValdOperatorRelease runs Vald through each cluster's operator, and reports when it is ready.
func TestValdOperatorRelease(t *testing.T) {
	namespace := newNamespace(t)
	vor := &valdv1.ValdOperatorRelease{}
	if err := yaml.UnmarshalStrict(examples.Vald, vor); err != nil {
		t.Fatal(err)
	}
	vor.Namespace = namespace
	for _, spoke := range shared.fleet.Spokes() {
		if err := valdoperator.Install(t.Context(), spoke.Config); err != nil {
			t.Fatal(err)
		}
	}
	create(t, vor)
	awaitVald(t, vor, condition.WaitingCreateVrs, condition.ReasonProgressing, "a Vald operator on the cluster watches namespace "+namespace)

	for _, spoke := range shared.fleet.Spokes() {
		ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
		done := make(chan error, 1)
		go func() { done <- valdoperator.Run(ctx, spoke.Config) }()
		t.Cleanup(func() {
			cancel()
			if err := <-done; err != nil {
				t.Errorf("the stand-in for Vald's operator on %s: %v", spoke.Name, err)
			}
		})
	}
	awaitVald(t, vor, condition.Completed, condition.ReasonSucceeded, "")
	wantAgents(t, namespace, map[string]int32{"prod-eu": 8, "dev-eu": 8})

	untouched, err := valdWork(t, "prod-eu", namespace)
	if err != nil {
		t.Fatal(err)
	}
	before := vor.DeepCopy()
	pool := vor.Spec.Infrastructure[1].NodePools["general"]
	pool.Replicas = 5
	vor.Spec.Infrastructure[1].NodePools["general"] = pool
	vor.Spec.Infrastructure[0].Clusters[0].Name = "renamed" // a running release keeps its name, and so its indexes
	if err := shared.hubClient.Patch(t.Context(), vor, client.MergeFrom(before)); err != nil {
		t.Fatal(err)
	}
	awaitVald(t, vor, condition.Completed, condition.ReasonSucceeded, "")
	awaitVald(t, vor, condition.SpecWarnings, condition.ReasonWarned, "keeps its original name")
	wantAgents(t, namespace, map[string]int32{"prod-eu": 8, "dev-eu": 10})
	if current, err := valdWork(t, "prod-eu", namespace); err != nil || current.Generation != untouched.Generation {
		t.Errorf("the work of an unaffected cluster was written (%v)", err)
	}
	removeVald(t, vor)
}

// If a cluster's ValdRelease CRD lacks delivered fields, the status must name them instead of dropping them silently.
func TestValdUnknownFieldsAreReported(t *testing.T) {
	const older = "prod-eu"
	namespace := newNamespace(t)
	config := clusterOf(shared.fleet, older).Config
	if err := valdoperator.Install(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := valdoperator.Install(context.WithoutCancel(t.Context()), config); err != nil {
			t.Errorf("restoring the CRD: %v", err)
		}
	})
	restrictValdSchema(t, older, "agent")
	vor := &valdv1.ValdOperatorRelease{}
	if err := yaml.UnmarshalStrict(examples.Vald, vor); err != nil {
		t.Fatal(err)
	}
	vor.Namespace = namespace
	create(t, vor)
	awaitVald(t, vor, condition.WaitingCreateVrs, condition.ReasonFailed, "field not declared in schema")
	removeVald(t, vor)
}

// restrictValdSchema reduces a cluster's ValdRelease spec to one field, and waits until the cluster rejects others.
func restrictValdSchema(t *testing.T, cluster, field string) {
	t.Helper()
	spokeClient := shared.spokeClients[cluster]
	definition := &apiextensionsv1.CustomResourceDefinition{}
	if err := spokeClient.Get(t.Context(), types.NamespacedName{Name: "valdreleases.vald.vdaas.org"}, definition); err != nil {
		t.Fatal(err)
	}
	anything := apiextensionsv1.JSONSchemaProps{Type: "object", XPreserveUnknownFields: ptr.To(true)}
	definition.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"] = apiextensionsv1.JSONSchemaProps{
		Type: "object", Properties: map[string]apiextensionsv1.JSONSchemaProps{field: anything},
	}
	if err := spokeClient.Update(t.Context(), definition); err != nil {
		t.Fatal(err)
	}
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		release := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "vald.vdaas.org/v1", "kind": "ValdRelease", "metadata": map[string]any{"namespace": "default", "name": "trial"},
			"spec": map[string]any{"no-such-field": "x"},
		}}
		err := spokeClient.Patch(ctx, release, client.Apply, client.FieldOwner("trial"), client.DryRunAll)
		if err == nil || !strings.Contains(err.Error(), "not declared in schema") {
			return fmt.Errorf("the cluster still accepts unknown fields (%v)", err)
		}
		return nil
	})
}

// awaitVald waits until a condition of the current generation has reason and contains message.
func awaitVald(t *testing.T, vor *valdv1.ValdOperatorRelease, typ, reason, message string) {
	t.Helper()
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		if err := shared.hubClient.Get(ctx, client.ObjectKeyFromObject(vor), vor); err != nil {
			return err
		}
		got := meta.FindStatusCondition(vor.Status.Conditions, typ)
		if got == nil || got.Reason != reason || got.ObservedGeneration != vor.Generation || !strings.Contains(got.Message, message) {
			return fmt.Errorf("%s is not %s: %+v", typ, reason, vor.Status)
		}
		return nil
	})
}

// wantAgents checks the ready agents without waiting, because the hub has already reported them.
func wantAgents(t *testing.T, namespace string, want map[string]int32) {
	t.Helper()
	for cluster, agents := range want {
		running := &appsv1.StatefulSet{}
		key := types.NamespacedName{Namespace: namespace, Name: "vald-agent"}
		if err := shared.spokeClients[cluster].Get(t.Context(), key, running); err != nil || running.Status.ReadyReplicas != agents {
			t.Errorf("%s runs %d agents, want %d (%v)", cluster, running.Status.ReadyReplicas, agents, err)
		}
	}
}

func valdWork(t *testing.T, cluster, namespace string) (*metav1.PartialObjectMetadata, error) {
	t.Helper()
	work := &metav1.PartialObjectMetadata{}
	work.SetGroupVersionKind(dispatch.WorkGroupVersionKind)
	key := types.NamespacedName{Namespace: cluster, Name: dispatch.WorkName("ValdRelease", namespace, namespace)}
	return work, shared.hubClient.Get(t.Context(), key, work)
}

// removeVald deletes a ValdOperatorRelease, and checks that its workloads are gone.
func removeVald(t *testing.T, vor *valdv1.ValdOperatorRelease) {
	t.Helper()
	if err := shared.hubClient.Delete(t.Context(), vor); err != nil {
		t.Fatal(err)
	}
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		if err := shared.hubClient.Get(ctx, client.ObjectKeyFromObject(vor), vor); !apierrors.IsNotFound(err) {
			return fmt.Errorf("the ValdOperatorRelease still exists: %v %+v", err, vor.Status)
		}
		return nil
	})
	for name, spokeClient := range shared.spokeClients {
		running := &appsv1.StatefulSetList{}
		if err := spokeClient.List(t.Context(), running, client.InNamespace(vor.Namespace)); err != nil || len(running.Items) > 0 {
			t.Errorf("%s still runs %d StatefulSets (%v)", name, len(running.Items), err)
		}
	}
}
