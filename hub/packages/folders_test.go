package packages_test

import (
	"encoding/base64"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	cli "wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/merge"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestChunkedPackageRoundTrip(t *testing.T) {
	team, server := newGitTeam(t)
	team.allow("secret")
	repository := team.awaitRepository(metav1.ConditionTrue, "can be used")
	files := content.Files{"Kptfile": kptfile("web", ""), "logo.png": "\x89PNG\x00\xff"}
	random, data := rand.NewChaCha8([32]byte{}), make([]byte, 384<<10)
	for i := 0; files.Size() < 3<<20; i++ {
		_, _ = random.Read(data)
		files[fmt.Sprint(i, ".yaml")] = fmt.Sprintf("apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: c%d\ndata:\n  a: %s\n", i, base64.StdEncoding.EncodeToString(data))
	}
	hub := cli.Hub{Client: team.client("bob"), Namespace: team.namespace}
	web, err := hub.Create(t.Context(), team.draft("main", initTask()).Spec)
	testkit.Must(team, err)
	web, err = hub.Push(t.Context(), web, files)
	testkit.Must(team, err)
	if got := strings.Join(web.Status.NotDelivered, "\n"); !strings.Contains(got, "logo.png") {
		t.Errorf("status.notDelivered is %q", got)
	}
	draftChunks := contentstore.ChunkNames(team.contents(web))
	if len(draftChunks) < 2 {
		t.Fatalf("got the chunks %v", draftChunks)
	}
	if err := team.bob.Delete(t.Context(), &v1alpha1.PackageRevisionResources{ObjectMeta: team.named(draftChunks[0])}); !apierrors.IsForbidden(err) {
		t.Errorf("a user deletes a chunk of the hub: %v", err)
	}
	web, err = hub.Publish(t.Context(), web)
	testkit.Must(team, err)
	for _, name := range draftChunks {
		team.awaitDeleted(name)
	}

	dir := t.TempDir()
	_, err = hub.Pull(t.Context(), web, dir, merge.Options{})
	testkit.Must(team, err)
	if pulled, err := cli.Read(dir); err != nil || !maps.Equal(pulled, files) {
		t.Errorf("the pulled files differ: %v", err)
	}
	if logo, err := server.Git(t.Context(), "blueprints", "show", "packages/web/v1:packages/web/logo.png"); err != nil || logo != files["logo.png"] {
		t.Errorf("git has %q: %v", logo, err)
	}
	inGit := cloneOf("")
	inGit.Clone.Upstream = v1alpha1.UpstreamPackage{Git: &v1alpha1.GitPackage{
		Repo: repository.Spec.Git.Repo, Directory: "packages/web", Ref: "packages/web/v1", SecretRef: repository.Spec.Git.SecretRef,
	}}
	hub.Client = team.client("") // may read the Secret
	for name, task := range map[string]v1alpha1.Task{"from-hub": cloneOf(web.Name), "from-git": inGit} {
		clone, err := hub.Create(t.Context(), v1alpha1.PackageRevisionSpec{Repository: "blueprints", PackageName: name, WorkspaceName: "main", Tasks: []v1alpha1.Task{task}})
		testkit.Must(team, err)
		if cloned, err := hub.Files(t.Context(), clone.Status.Resources); err != nil || cloned.Size() < files.Size() || cloned["logo.png"] != files["logo.png"] {
			t.Errorf("%s has %d bytes in %v: %v", name, cloned.Size(), cloned.Paths(), err)
		}
	}
}

func TestBrokenKustomizationIsReported(t *testing.T) {
	team := newTeam(t, v1alpha1.RepositorySpec{})
	web := team.draft("main", initTask())
	testkit.Must(team, team.alice.Create(t.Context(), web))
	team.await(web, ready)
	files := content.Files{"Kptfile": kptfile("web", ""), "kustomization.yaml": "resources: [gone.yaml]\n"}
	team.push(web, files)
	team.await(web, ready)
	if got := strings.Join(web.Status.NotDelivered, "\n"); !strings.Contains(got, "gone.yaml is not in the package") {
		t.Errorf("status.notDelivered is %q", got)
	}
	files["Kptfile"] = "{apiVersion: kpt.dev/v1, kind: Kptfile, metadata: {name: web, annotations: {" + content.PathAnnotation + ": .}}}"
	team.push(web, files)
	team.await(web, fails(condition.ReasonInvalidObject, "gone.yaml is not in the package"))
}

func TestValidationMatchesAPIServer(t *testing.T) {
	team := newTeam(t, v1alpha1.RepositorySpec{})
	workload := func(kind, spec, container string) string {
		return "apiVersion: apps/v1, kind: " + kind + ", spec: {" + spec + "selector: {matchLabels: {a: b}}, " +
			"template: {metadata: {labels: {a: b}, creationTimestamp: null}, spec: {containers: [{image: x, " + container + "}]}}}"
	}
	const autoscaler = "apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}, "
	for fields, valid := range map[string]bool{
		workload("Deployment", "", "name: a, resources: {limits: {cpu: 0.5, memory: 1e9, example.com/gpu: 1}}"): true,
		workload("Deployment", "replicas: 2.0, paused: yes, ", "<<: {name: a, tty: off}"):                       true,
		workload("StatefulSet", "", "name: a"):                                                                  true,
		workload("DaemonSet", "", "name: a") + ", status: {}":                                                   true,
		"apiVersion: v1, kind: ResourceQuota, spec: {hard: {pods: 10}}":                                         true,
		"apiVersion: v1, kind: ConfigMap, data: {9000: a, day: 2024-01-01, operator: =}":                        true,
		"apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, spec: {policyTypes: [Ingress]}":                 true,
		"apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, roleRef: {kind: Role, name: a}":           true,
		autoscaler + "maxReplicas: 2}":                                                                          true,
		autoscaler + "maxReplicas: two}":                                                                        false,
		workload("Deployment", "replicas: 2.5, ", "name: a"):                                                    false,
		workload("Deployment", "", "tty: true"):                                                                 false,
		workload("Deployment", "", "name: a, resources: {limits: {cpu: [1]}}"):                                  false,
		workload("Deployment", "", "name: a, env: [{name: A, value: 1}]"):                                       false,
	} {
		text := "{metadata: {name: a, namespace: " + team.namespace + "}, " + fields + "}"
		object := &unstructured.Unstructured{}
		testkit.Must(team, yaml.Unmarshal([]byte(text), object))
		set, err := manifestset.Of(t.Context(), content.Files{"a.yaml": text})
		testkit.Must(team, err)
		if ours, theirs := set.Check(), team.admin.Create(t.Context(), object, client.DryRunAll); (ours == nil) != valid || (theirs == nil) != valid {
			t.Errorf("%s\nvalidation: %v\nAPI server: %v", text, ours, theirs)
		}
	}
}
