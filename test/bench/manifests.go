package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// largeManifests measures wheel deploy of 5 MiB of manifests until the agent has applied them. The floor reads the same files, under
// other names, and applies them one after the other. The deployment is kept, so that later measurements of memory include it.
func (b *bench) largeManifests(ctx context.Context) ([]record, error) {
	floor, err := b.timeFolder(ctx, "direct", b.applyFolder)
	if err != nil {
		return nil, err
	}
	deployed, err := b.timeFolder(ctx, "deployed", b.deployFolder)
	if err != nil {
		return nil, err
	}
	_, agent, err := b.resident()
	return []record{
		measured("deploy-5-mib", deployed.Seconds(), "s").withFloor(floor.Seconds(), "a sequential server-side apply").atMostTimes(1.5),
		measured("agent-memory-5-mib", agent, "MiB").atMost(300),
	}, err
}

func (b *bench) timeFolder(ctx context.Context, name string, deliver func(ctx context.Context, dir string) (time.Duration, error)) (time.Duration, error) {
	dir, err := os.MkdirTemp("", "wheelwright-manifests-")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)
	for i, manifest := range addOnManifests(name) {
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("%03d.yaml", i)), []byte(manifest), 0o600); err != nil {
			return 0, err
		}
	}
	if err := awaitIdle(ctx, b.fleet.Pods(b.spoke)); err != nil {
		return 0, err
	}
	return deliver(ctx, dir)
}

func (b *bench) applyFolder(ctx context.Context, dir string) (time.Duration, error) {
	start := time.Now()
	files, err := os.ReadDir(dir)
	if err != nil {
		return 0, err
	}
	for _, file := range files {
		object := &unstructured.Unstructured{}
		text, err := os.ReadFile(filepath.Join(dir, file.Name()))
		if err == nil {
			err = yaml.Unmarshal(text, object)
		}
		if err == nil {
			err = b.spokeClient.Patch(ctx, object, client.Apply, client.FieldOwner("bench"))
		}
		if err != nil {
			return 0, fmt.Errorf("applying %s: %w", file.Name(), err)
		}
	}
	return time.Since(start), nil
}

func (b *bench) deployFolder(ctx context.Context, dir string) (took time.Duration, err error) {
	group, ctx := errgroup.WithContext(ctx)
	start := time.Now()
	group.Go(func() error {
		deploy := exec.CommandContext(ctx, filepath.Join(b.binaries, "wheel"),
			"deploy", "large", dir, "-n", namespace, "--clusters", b.spoke)
		deploy.Env = append(os.Environ(), "KUBECONFIG="+b.fleet.Hub().Kubeconfig)
		if output, err := deploy.CombinedOutput(); err != nil {
			return fmt.Errorf("wheel deploy: %w: %s", err, output)
		}
		return nil
	})
	group.Go(func() error {
		return awaitAll(ctx, b.spokeClient, &corev1alpha1.ComponentList{}, namespace, func(event watch.Event) bool {
			took = time.Since(start)
			component, ok := event.Object.(*corev1alpha1.Component)
			return ok && component.Name == "large-manifests-objects" && meta.IsStatusConditionTrue(component.Status.Conditions, condition.Applied)
		})
	})
	err = group.Wait()
	return took, err
}

// addOnManifests returns manifests sized like kube-prometheus: 4 MiB in ten CRDs, and 1 MiB in 120 other objects.
func addOnManifests(name string) []string {
	random := rand.New(rand.NewPCG(1, 2))
	words := strings.Fields("the name of a key in secret that container must be valid when field is set to default value for each pod volume selector")
	text := func(size int) string {
		var builder strings.Builder
		for builder.Len() < size {
			builder.WriteString(words[random.IntN(len(words))] + " ")
		}
		return builder.String()
	}
	manifests := []string{"apiVersion: v1\nkind: Namespace\nmetadata: {name: " + name + "}\n"}
	for i := range rounds(10, 4) {
		crd := fmt.Appendf(nil, largeCRD, i, name)
		for group := 0; len(crd) < 4<<20/10; group++ {
			crd = fmt.Appendf(crd, "          group%d:\n            type: object\n            properties:\n", group)
			for field := range 10 {
				crd = fmt.Appendf(crd, "              field%d:\n                type: string\n                description: %s\n", field, text(300))
			}
		}
		manifests = append(manifests, string(crd))
	}
	for i := range rounds(120, 3) {
		manifests = append(manifests, fmt.Sprintf("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: config-%d, namespace: %s}\ndata:\n  text: %s\n", i, name, text(1<<20/120)))
	}
	return manifests
}

const largeCRD = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: kind%[1]ds.%[2]s.example.org}
spec:
  group: %[2]s.example.org
  scope: Namespaced
  names: {plural: kind%[1]ds, kind: Kind%[1]d}
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
`
