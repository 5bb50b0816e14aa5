package e2e

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// refactorings are the edits of a layout. Each run makes all of them in a random order before it repeats one.
var refactorings = []string{"rename", "move", "swap", "split", "merge", "drop", "rename application"}

// Random refactorings of a Space must preserve the UID of every object that stays desired, cause no cascading deletion,
// and label every object that they retain. REFACTORINGS sets their number, and SEED the random seed.
func TestRefactoringsLoseNothing(t *testing.T) {
	seed, _ := strconv.ParseUint(cmp.Or(os.Getenv("SEED"), "1"), 10, 64)
	steps, _ := strconv.Atoi(cmp.Or(os.Getenv("REFACTORINGS"), strconv.Itoa(len(refactorings))))
	l := newLayout(t, seed)
	l.release("start", l.files())
	l.addForeignObjects()
	l.check("the first release")
	var order []int
	for step := range steps {
		if step%len(refactorings) == 0 {
			order = l.random.Perm(len(refactorings))
		}
		name := refactorings[order[step%len(refactorings)]]
		l.refactor(name)
		killed := make(chan error, 1)
		victim := map[int]string{2: prodCluster, 5: "hub"}[step%len(refactorings)]
		go func() { killed <- l.killDuringChange(victim) }()
		description := fmt.Sprintf("step %d of seed %d (%s, restart of %q)", step, seed, name, victim)
		t.Logf("%s: %v", description, l.parts)
		l.release(fmt.Sprint("step-", step), l.files())
		testkit.Must(l, <-killed)
		l.check(description)
	}
	l.parts = nil
	testkit.Must(l, shared.hubClient.Delete(t.Context(), l.space))
	l.check("the deletion of the Space")
}

// part is a component, or the plain objects of the Space if it has no Application.
type part struct {
	application, name string
	objects           []string
	// chained makes it depend on the component before it in its Application.
	chained bool
}

// layout assigns objects to parts, and remembers the UID that each must have.
type layout struct {
	*platform
	random *rand.Rand
	typ    string
	parts  []part
	// catalog has all objects that were ever wanted. NS stands for the test's namespace.
	catalog map[string]string
	uids    map[string]types.UID
	foreign []*unstructured.Unstructured
	names   int
}

const (
	refactoredClaim = `{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: NAME, namespace: NS-data},
  spec: {accessModes: [ReadWriteOnce], storageClassName: NS, resources: {requests: {storage: 1Gi}}}}`
	refactoredKind = `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: NAMEs.NS.example.org},
  spec: {group: NS.example.org, scope: Namespaced, names: {plural: NAMEs, singular: NAME, kind: KNAME},
    versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}`
	refactoredConfig = `{apiVersion: v1, kind: ConfigMap, metadata: {name: NAME}}`
	// refactoredService is named after its component, so each rename needs the node port of its predecessor.
	refactoredService = `{apiVersion: v1, kind: Service, metadata: {name: NAME}, spec: {type: NodePort, ports: [{port: 80, nodePort: 30071}]}}`
)

func newLayout(t *testing.T, seed uint64) *layout {
	typ := newDefinition(t, func(definition *corev1alpha1.ComponentDefinition) {
		definition.Spec.Files = map[string]string{"template.cue": `
parameters: objects: [...{...}]
outputs: [for i, o in parameters.objects {name: "object-\(i)", value: o}]
isHealthy: true
`}
	})
	l := &layout{platform: newPlatform(t), random: rand.New(rand.NewPCG(seed, 0)), typ: typ, uids: map[string]types.UID{}}
	ns := l.hub.Namespace
	l.catalog = map[string]string{"namespace": `{apiVersion: v1, kind: Namespace, metadata: {name: NS-data}}`, "used": refactoredKind, "unused": refactoredKind}
	l.parts = []part{
		{objects: []string{"namespace", l.add(refactoredConfig)}},
		{application: "a", name: "one", objects: []string{l.add(refactoredClaim), "used", "service"}},
		{application: "a", name: "two", objects: []string{l.add(refactoredClaim), l.add(refactoredConfig)}, chained: true},
		{application: "b", name: "three", objects: []string{l.add(refactoredClaim), "unused"}},
	}
	onSpoke(t, prodCluster, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: ns + "-data"}})
	onSpoke(t, prodCluster, waitingClass(ns))
	onSpoke(t, prodCluster, &rbacv1.ClusterRole{
		ObjectMeta: metav1.ObjectMeta{Name: ns, Labels: map[string]string{corev1alpha1.AggregateToAgentLabel: "true"}},
		Rules:      []rbacv1.PolicyRule{{APIGroups: []string{ns + ".example.org"}, Resources: []string{"*"}, Verbs: []string{"list"}}},
	})
	return l
}

func (l *layout) newName(prefix string) string {
	l.names++
	return fmt.Sprint(prefix, l.names)
}

func (l *layout) add(template string) string {
	name := l.newName("object")
	l.catalog[name] = template
	return name
}

func (l *layout) decode(template, name string) *unstructured.Unstructured {
	object := &unstructured.Unstructured{}
	testkit.Must(l, yaml.Unmarshal([]byte(strings.NewReplacer("NAME", name, "NS", l.hub.Namespace).Replace(template)), &object.Object))
	return object
}

func (l *layout) addForeignObjects() {
	for _, template := range []string{refactoredClaim, `{apiVersion: NS.example.org/v1, kind: Kused, metadata: {name: NAME, namespace: NS-data}}`} {
		object := l.decode(template, "foreign")
		testkit.Retry(l.T, waitTimeout, func(ctx context.Context) error { return shared.spokeClients[prodCluster].Create(ctx, object) })
		l.foreign = append(l.foreign, object)
	}
	l.Cleanup(func() {
		testkit.Must(l, client.IgnoreNotFound(shared.spokeClients[prodCluster].Delete(context.WithoutCancel(l.Context()), l.decode(refactoredKind, "used"))))
	})
}

// take removes a random object from a part.
func (l *layout) take(from *part) []string {
	if len(from.objects) == 0 {
		return nil
	}
	index := l.random.IntN(len(from.objects))
	taken := from.objects[index]
	from.objects = slices.Delete(slices.Clone(from.objects), index, index+1)
	return []string{taken}
}

func (l *layout) refactor(kind string) {
	if len(l.parts) < 3 {
		l.parts = append(l.parts, part{application: l.newName("app"), name: l.newName("part"), objects: []string{l.add(refactoredClaim)}})
	}
	// x is a component. y is any other part.
	i := 1 + l.random.IntN(len(l.parts)-1)
	x, y := &l.parts[i], &l.parts[(i+1+l.random.IntN(len(l.parts)-1))%len(l.parts)]
	switch kind {
	case "rename":
		x.name = l.newName("part")
	case "rename application":
		from, to := x.application, l.newName("app")
		for i := range l.parts {
			if l.parts[i].application == from {
				l.parts[i].application = to
			}
		}
	case "move":
		x.objects = append(x.objects, l.take(y)...)
	case "swap":
		x.objects, y.objects = y.objects, x.objects
	case "split":
		l.parts = append(l.parts, part{
			application: x.application, name: l.newName("part"), objects: append(l.take(x), l.add(refactoredClaim)), chained: l.random.IntN(2) == 0,
		})
	case "merge":
		y.objects = append(y.objects, x.objects...)
		l.parts = slices.Delete(l.parts, i, i+1)
	case "drop":
		for _, name := range []string{"namespace", "used", "unused", "service"} { // restore previously dropped objects
			if !slices.ContainsFunc(l.parts, func(p part) bool { return slices.Contains(p.objects, name) }) {
				y.objects = append(y.objects, name)
			}
		}
		l.take(x)
		l.take(y)
	}
}

// wanted returns the names of a part's objects in the catalog.
func (l *layout) wanted(p part) []string {
	names := slices.Clone(p.objects)
	if index := slices.Index(names, "service"); index >= 0 {
		names[index] = "service-" + p.application + p.name + "x"
		l.catalog[names[index]] = refactoredService
	}
	return names
}

func (l *layout) files() content.Files {
	files, applications := content.Files{}, map[string]*corev1alpha1.Application{}
	add := func(name string, object any) {
		encoded, err := json.Marshal(object)
		testkit.Must(l, err)
		text, err := yaml.JSONToYAML(encoded)
		testkit.Must(l, err)
		files[name+".yaml"] = string(text)
	}
	for _, p := range l.parts {
		var all []map[string]any
		for _, name := range l.wanted(p) {
			if all = append(all, l.decode(l.catalog[name], name).Object); p.application == "" {
				add(name, all[len(all)-1])
			}
		}
		if p.application == "" {
			continue
		}
		app := cmp.Or(applications[p.application], &corev1alpha1.Application{
			TypeMeta: metav1.TypeMeta{APIVersion: corev1alpha1.GroupVersion.String(), Kind: "Application"}, ObjectMeta: metav1.ObjectMeta{Name: p.application},
		})
		var dependsOn []string
		if before := app.Spec.Components; p.chained && len(before) > 0 {
			dependsOn = []string{before[len(before)-1].Name}
		}
		component(p.name, l.typ, objects(all...), dependsOn...)(app)
		applications[p.application] = app
	}
	for name, app := range applications {
		add(name, app)
	}
	return files
}

// killDuringChange kills the pods of a cluster as soon as the Space has written its next release.
func (l *layout) killDuringChange(cluster string) error {
	if cluster == "" {
		return nil
	}
	apps := &corev1alpha1.ApplicationList{}
	if err := shared.hubClient.List(l.Context(), apps, client.InNamespace(l.hub.Namespace)); err != nil {
		return err
	}
	changes, err := shared.hubClient.Watch(l.Context(), apps, &client.ListOptions{Namespace: l.hub.Namespace, Raw: &metav1.ListOptions{ResourceVersion: apps.ResourceVersion}})
	if err != nil {
		return err
	}
	defer changes.Stop()
	select {
	case <-changes.ResultChan():
	case <-time.After(waitTimeout / 10): // the refactoring may change nothing
	}
	return shared.fleet.KillPods(l.Context(), cluster)
}

func (l *layout) read(ctx context.Context, wanted *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	live := wanted.DeepCopy()
	err := shared.spokeClients[prodCluster].Get(ctx, client.ObjectKey{Namespace: cmp.Or(wanted.GetNamespace(), l.hub.Namespace), Name: wanted.GetName()}, live)
	if err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	return live, nil
}

// check waits until all unwanted objects and Components are deleted or retained, and then compares the UIDs.
func (l *layout) check(description string) {
	l.Helper()
	var wanted, components []string
	for _, p := range l.parts {
		if wanted = append(wanted, l.wanted(p)...); p.application != "" || len(p.objects) > 0 {
			components = append(components, p.name)
		}
	}
	testkit.Retry(l.T, waitTimeout, func(ctx context.Context) error {
		list := &corev1alpha1.ComponentList{}
		if err := shared.spokeClients[prodCluster].List(ctx, list, client.InNamespace(l.hub.Namespace)); err != nil || len(list.Items) != len(components) {
			return fmt.Errorf("after %s, the cluster has %d Components, want %d (%v)", description, len(list.Items), len(components), err)
		}
		for _, name := range slices.Sorted(maps.Keys(l.catalog)) {
			live, err := l.read(ctx, l.decode(l.catalog[name], name))
			if err != nil {
				return err
			}
			if slices.Contains(wanted, name) || live == nil {
				continue
			}
			if mayStay := name == "namespace" || name == "used"; !mayStay || live.GetLabels()["core.wheelwright.dev/retained-from"] == "" {
				return fmt.Errorf("after %s, the unwanted %s %s still exists, with labels %v", description, live.GetKind(), name, live.GetLabels())
			}
		}
		return nil
	})
	expected := slices.Clone(l.foreign)
	for _, name := range wanted {
		expected = append(expected, l.decode(l.catalog[name], name))
	}
	uids := map[string]types.UID{}
	for _, object := range expected {
		name := object.GetKind() + " " + object.GetName()
		live, err := l.read(l.Context(), object)
		if err != nil || live == nil || live.GetDeletionTimestamp() != nil {
			l.Fatalf("after %s, %s is deleted (%v)", description, name, err)
		}
		if uids[name] = live.GetUID(); l.uids[name] != "" && l.uids[name] != uids[name] {
			l.Fatalf("after %s, %s was recreated", description, name)
		}
	}
	l.uids = uids
}
