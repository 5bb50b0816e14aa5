package flux

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/internal/flux"
	"wheelwright.dev/wheelwright/test/priortool"
)

// fluxObjects deliver the kustomization to the namespace plain, and the chart to charted. Its records are in flux-system.
const fluxObjects = `
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: shop}
spec: {url: %q, ref: {branch: main}, interval: 1s}
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: plain}
spec: {sourceRef: {kind: GitRepository, name: shop}, path: plain, targetNamespace: plain, prune: true, interval: 2s}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web}
spec:
  chart: {spec: {chart: chart, sourceRef: {kind: GitRepository, name: shop}}}
  targetNamespace: charted
  driftDetection: {mode: enabled}
  interval: 2s
`

const hubObjects = `
apiVersion: v1
kind: Namespace
metadata: {name: %[1]s}
---
apiVersion: cluster.open-cluster-management.io/v1beta2
kind: ManagedClusterSetBinding
metadata: {namespace: %[1]s, name: default}
spec: {clusterSet: default}
---
apiVersion: package.wheelwright.dev/v1alpha1
kind: Repository
metadata: {namespace: %[1]s, name: default}
---
apiVersion: change.wheelwright.dev/v1alpha1
kind: Space
metadata: {namespace: %[1]s, name: shop}
spec:
  package: {repository: default, name: shop}
  paused: true
  target: {clusters: [%[2]s]}
  git: {repo: %[3]q, poll: 1s, %[4]s}
`

var spaces = map[string]string{"plain": "directory: plain", "charted": "directory: chart, helm: {releaseName: charted-web, takeOver: true}"}

var applications = map[string]string{"plain": "shop-manifests", "charted": "shop"}

func repository(optional bool) map[string]string {
	return map[string]string{
		"plain/kustomization.yaml": "resources: [web.yaml]", "plain/web.yaml": priortool.Workload("web:1", optional),
		"chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n", "chart/templates/web.yaml": priortool.Workload("web:1", optional),
	}
}

func TestHandoverFromFlux(t *testing.T) {
	git, err := gitserver.Start(t.Context(), t.TempDir(), "", "")
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, git.Stop()) })
	url, err := git.Create(t.Context(), "shop")
	testkit.Must(t, err)
	_, err = git.Commit(t.Context(), "shop", "Add the shop", repository(true))
	testkit.Must(t, err)

	t.Log("Flux deploys both, and upgrades the chart.")
	sources := priortool.Decode(t, flux.Namespace, fmt.Sprintf(fluxObjects, url))
	for namespace := range spaces {
		testkit.Must(t, apply.Stream(t.Context(), shared.spoke.Config, strings.NewReader("apiVersion: v1\nkind: Namespace\nmetadata: {name: "+namespace+"}")))
	}
	testkit.Must(t, apply.Objects(t.Context(), shared.spoke.Config, slices.Clone(sources)))
	kustomization, helmRelease := sources[1], sources[2]
	awaitHistory(t, flux.Namespace, "1 deployed")
	patch(t, helmRelease, `{"spec":{"values":{"unused":true}}}`)
	awaitHistory(t, flux.Namespace, "1 superseded", "2 deployed")
	running, pods := map[string][]*unstructured.Unstructured{}, map[string][]types.UID{}
	for namespace := range spaces {
		running[namespace] = priortool.Decode(t, namespace, priortool.Workload("web:1", true))
		for _, object := range running[namespace] {
			testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
				return shared.spokeClient.Get(ctx, client.ObjectKeyFromObject(object), object)
			})
		}
		testkit.Until(t, waitTimeout, "a pod exists", func() string {
			if pods[namespace] = podsIn(t, namespace); len(pods[namespace]) == 0 {
				return "there is none"
			}
			return ""
		})
	}

	t.Log("Paused Spaces show that nothing would change. Resumed ones wait for Flux.")
	for namespace, source := range spaces {
		testkit.Must(t, apply.Stream(t.Context(), shared.fleet.Hub().Config, strings.NewReader(fmt.Sprintf(hubObjects, namespace, shared.spoke.Name, url, source))))
	}
	for namespace, source := range map[string]string{"plain": "Flux Kustomization flux-system/plain", "charted": "Flux HelmRelease flux-system/web"} {
		awaitWheel(t, shared.fleet.Kubeconfig(), "diff --live --context "+shared.spoke.Name+" -n "+namespace, 0, source+" still reconciles 4 objects")
		awaitWheel(t, shared.fleet.Hub().Kubeconfig, "rollout resume shop -n "+namespace, 0, "")
		awaitWheel(t, shared.fleet.Hub().Kubeconfig, "why space shop -n "+namespace, 1, "is still reconciled by "+source)
		awaitWheel(t, shared.fleet.Kubeconfig(), "why application "+applications[namespace]+" -n "+namespace, 1, "waits for a handover")
	}
	awaitHistory(t, "charted")

	t.Log("They adopt the objects when Flux is suspended, and deleting Flux's objects prunes nothing.")
	for _, source := range []*unstructured.Unstructured{kustomization, helmRelease} {
		patch(t, source, `{"spec":{"suspend":true}}`)
	}
	for namespace := range spaces {
		awaitRelease(t, namespace, 1)
	}
	for _, source := range []*unstructured.Unstructured{kustomization, helmRelease} {
		testkit.Must(t, shared.spokeClient.Delete(t.Context(), source))
		testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
			if err := shared.spokeClient.Get(ctx, client.ObjectKeyFromObject(source), source); !apierrors.IsNotFound(err) {
				return fmt.Errorf("%s is not gone: %v", source.GetKind(), err)
			}
			return nil
		})
	}
	awaitHistory(t, "charted", "1 superseded", "2 superseded", "3 deployed")
	for namespace, manager := range map[string]string{"plain": flux.Kustomize, "charted": flux.Helm} {
		priortool.WantAdopted(t, shared.spokeClient, running[namespace], manager)
		if current := podsIn(t, namespace); !slices.Equal(current, pods[namespace]) {
			t.Errorf("the pods in %s were %v, and are %v", namespace, pods[namespace], current)
		}
	}
	awaitWheel(t, shared.fleet.Kubeconfig(), "diff --live -A --context "+shared.spoke.Name, 0, "unchanged on the cluster: 8 objects")

	t.Log("Fields that Flux had set are deleted when a commit removes them.")
	_, err = git.Commit(t.Context(), "shop", "Remove the optional fields", repository(false))
	testkit.Must(t, err)
	for namespace := range spaces {
		awaitRelease(t, namespace, 2)
		priortool.WantNoOptional(t, shared.spokeClient, running[namespace])
	}
}

func patch(t *testing.T, object *unstructured.Unstructured, merge string) {
	t.Helper()
	testkit.Must(t, shared.spokeClient.Patch(t.Context(), object, client.RawPatch(types.MergePatchType, []byte(merge))))
}

func awaitRelease(t *testing.T, namespace string, revision int64) {
	t.Helper()
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		space := &changev1alpha1.Space{}
		err := shared.hubClient.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "shop"}, space)
		if current := space.Status; err != nil || current.Release == nil || current.Release.Revision != revision || !meta.IsStatusConditionTrue(current.Conditions, condition.Ready) {
			return fmt.Errorf("revision %d in %s is not ready: %+v (%v)", revision, namespace, current, err)
		}
		return nil
	})
}

func podsIn(t *testing.T, namespace string) (uids []types.UID) {
	pods := &corev1.PodList{}
	testkit.Must(t, shared.spokeClient.List(t.Context(), pods, client.InNamespace(namespace)))
	for _, pod := range pods.Items {
		uids = append(uids, pod.UID)
	}
	return uids
}

func awaitHistory(t *testing.T, namespace string, want ...string) {
	t.Helper()
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		records := &corev1.SecretList{}
		err := shared.spokeClient.List(ctx, records, client.InNamespace(namespace), client.MatchingLabels{"owner": "helm", "name": "charted-web"})
		var got []string
		for _, record := range records.Items {
			got = append(got, record.Labels["version"]+" "+record.Labels["status"])
		}
		if err != nil || !slices.Equal(got, want) {
			return fmt.Errorf("the revisions in %s are %q, want %q (%v)", namespace, got, want, err)
		}
		return nil
	})
}

// awaitWheel reruns a command until it exits with code and prints text.
func awaitWheel(t *testing.T, kubeconfig, arguments string, code int, text string) {
	t.Helper()
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		wheel := exec.CommandContext(ctx, shared.wheel, strings.Fields(arguments)...)
		wheel.Env = append(os.Environ(), "KUBECONFIG="+kubeconfig)
		output, err := wheel.CombinedOutput()
		if wheel.ProcessState.ExitCode() != code || !strings.Contains(string(output), text) {
			return fmt.Errorf("wheel %s: want exit code %d and %q, got %v after:\n%s", arguments, code, text, err, output)
		}
		t.Logf("wheel %s\n%s", arguments, output)
		return nil
	})
}
