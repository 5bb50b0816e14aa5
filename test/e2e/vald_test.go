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

// One object on the hub becomes a running Vald on each cluster, by whatever operator is there, and the hub knows when it runs. (Row 87)
func TestAValdOperatorReleaseRunsVald(t *testing.T) {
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
		ended := make(chan error, 1)
		go func() { ended <- valdoperator.Run(ctx, spoke.Config) }()
		t.Cleanup(func() {
			cancel()
			if err := <-ended; err != nil {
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
	vor.Spec.Infrastructure[0].Clusters[0].Name = "renamed" // what runs keeps its name, and so its indexes
	if err := shared.hubClient.Patch(t.Context(), vor, client.MergeFrom(before)); err != nil {
		t.Fatal(err)
	}
	awaitVald(t, vor, condition.Completed, condition.ReasonSucceeded, "")
	awaitVald(t, vor, condition.SpecWarnings, condition.ReasonWarned, "keeps its original name")
	wantAgents(t, namespace, map[string]int32{"prod-eu": 8, "dev-eu": 10})
	if now, err := valdWork(t, "prod-eu", namespace); err != nil || now.Generation != untouched.Generation {
		t.Errorf("a cluster was written that the edit does not concern (%v)", err)
	}
	removeVald(t, vor)
}

// A cluster has a ValdRelease of another release, which lacks fields that are delivered. It names them, and nothing is dropped in silence.
func TestFieldsThatAClusterDoesNotKnowAreNamed(t *testing.T) {
	const older = "prod-eu"
	namespace := newNamespace(t)
	config := clusterOf(shared.fleet, older).Config
	if err := valdoperator.Install(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := valdoperator.Install(context.WithoutCancel(t.Context()), config); err != nil {
			t.Errorf("putting the definition back: %v", err)
		}
	})
	knowOnly(t, older, "agent")
	vor := &valdv1.ValdOperatorRelease{}
	if err := yaml.UnmarshalStrict(examples.Vald, vor); err != nil {
		t.Fatal(err)
	}
	vor.Namespace = namespace
	create(t, vor)
	awaitVald(t, vor, condition.WaitingCreateVrs, condition.ReasonFailed, "field not declared in schema")
	removeVald(t, vor)
}

// knowOnly lets a cluster's ValdRelease have one field in its spec, and returns when the cluster refuses others.
func knowOnly(t *testing.T, cluster, field string) {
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
	testkit.Retry(t, patience, func(ctx context.Context) error {
		release := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "vald.vdaas.org/v1", "kind": "ValdRelease", "metadata": map[string]any{"namespace": "default", "name": "trial"},
			"spec": map[string]any{"no-such-field": "x"},
		}}
		err := spokeClient.Patch(ctx, release, client.Apply, client.FieldOwner("trial"), client.DryRunAll)
		if err == nil || !strings.Contains(err.Error(), "not declared in schema") {
			return fmt.Errorf("it still takes any field (%v)", err)
		}
		return nil
	})
}

// awaitVald waits until a condition of the present generation has this reason and says these words.
func awaitVald(t *testing.T, vor *valdv1.ValdOperatorRelease, typ, reason, words string) {
	t.Helper()
	testkit.Retry(t, patience, func(ctx context.Context) error {
		if err := shared.hubClient.Get(ctx, client.ObjectKeyFromObject(vor), vor); err != nil {
			return err
		}
		found := meta.FindStatusCondition(vor.Status.Conditions, typ)
		if found == nil || found.Reason != reason || found.ObservedGeneration != vor.Generation || !strings.Contains(found.Message, words) {
			return fmt.Errorf("%s is not %s: %+v", typ, reason, vor.Status)
		}
		return nil
	})
}

// wantAgents checks what runs at this moment: the hub has said that it does.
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

// removeVald deletes a ValdOperatorRelease, and with it what runs.
func removeVald(t *testing.T, vor *valdv1.ValdOperatorRelease) {
	t.Helper()
	if err := shared.hubClient.Delete(t.Context(), vor); err != nil {
		t.Fatal(err)
	}
	testkit.Retry(t, patience, func(ctx context.Context) error {
		if err := shared.hubClient.Get(ctx, client.ObjectKeyFromObject(vor), vor); !apierrors.IsNotFound(err) {
			return fmt.Errorf("it is still there: %v %+v", err, vor.Status)
		}
		return nil
	})
	for name, spokeClient := range shared.spokeClients {
		running := &appsv1.StatefulSetList{}
		if err := spokeClient.List(t.Context(), running, client.InNamespace(vor.Namespace)); err != nil || len(running.Items) > 0 {
			t.Errorf("%s runs %d StatefulSets still (%v)", name, len(running.Items), err)
		}
	}
}
