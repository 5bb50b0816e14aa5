package peerimport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"wheelwright.dev/wheelwright/internal/packages/syncorder"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/directive"
)

const (
	argoNamespace = "argocd"
	// inClusterName and inClusterServer stand for the cluster that Argo CD runs on.
	inClusterName   = "in-cluster"
	inClusterServer = "https://kubernetes.default.svc"
)

type application struct {
	header
	Spec struct {
		Project     field[string]
		Source      field[argoSource]
		Sources     field[[]argoSource]
		Destination field[struct{ Server, Name, Namespace string }]
		SyncPolicy  struct {
			Automated field[struct {
				Enabled         *bool
				Prune, SelfHeal bool
			}]
			SyncOptions field[[]string]
		}
		IgnoreDifferences field[[]struct {
			Group, Kind, Namespace, Name    string
			JSONPointers, JQPathExpressions []string
		}]
	}
}

// readArgo converts Applications and ApplicationSets that are declared together, and keeps the order of their sync waves.
func (c *converter) readArgo(ctx context.Context, objects []object, cluster string, parent *origin) {
	waves := map[int][]*origin{}
	for _, obj := range objects {
		if obj.namespace == "" {
			obj.namespace = argoNamespace
			if parent != nil && parent.kind == kindApplication {
				obj.namespace = parent.namespace
			}
		}
		o := c.declare(obj, cluster, parent)
		if o == nil {
			continue
		}
		var owned struct {
			Metadata struct{ OwnerReferences []reference }
		}
		if unmarshal(obj.json, &owned) == nil && slices.ContainsFunc(objects, func(other object) bool {
			return other.kind == kindApplicationSet && slices.ContainsFunc(owned.Metadata.OwnerReferences, func(owner reference) bool { return owner.Name == other.name })
		}) {
			o.skipped = "its ApplicationSet is converted instead"
			continue
		}
		if o.waits = true; o.kind == kindApplicationSet {
			convert(o, obj.json, func(set *applicationSet) error { return c.readApplicationSet(ctx, o, set) })
		} else {
			convert(o, obj.json, func(app *application) error { return c.readApplication(ctx, o, app, nil) })
		}
		wave, err := strconv.Atoi(cmp.Or(strings.TrimSpace(obj.resource.GetAnnotations()[syncorder.WaveAnnotation]), "0"))
		if err != nil {
			o.gap("its annotation %s is not a number", syncorder.WaveAnnotation)
		}
		waves[wave] = append(waves[wave], o)
	}
	if len(waves) > 0 {
		c.waves = append(c.waves, declaredWaves{cluster, parent, waves})
	}
}

// declaredWaves are the sync waves of Applications that were read together.
type declaredWaves struct {
	cluster string
	parent  *origin
	waves   map[int][]*origin
}

// orderWaves lets each wave wait for the one before it. Applications without a parent count as one set, since a directory has them in many files.
func (c *converter) orderWaves() {
	type siblings struct {
		cluster string
		parent  *origin
	}
	sets := map[siblings]map[int][]*origin{}
	for _, declared := range c.waves {
		key := siblings{declared.cluster, declared.parent}
		if sets[key] == nil {
			sets[key] = map[int][]*origin{}
		}
		for wave, origins := range declared.waves {
			sets[key][wave] = append(sets[key][wave], origins...)
		}
	}
	for _, waves := range sets {
		order := slices.Sorted(maps.Keys(waves))
		for i := 1; i < len(order); i++ {
			for _, o := range waves[order[i]] {
				o.after = append(o.after, waves[order[i-1]]...)
			}
		}
	}
}

// readApplication converts an Application. generated selects the clusters for its placeholders, and is nil if it has
// none.
func (c *converter) readApplication(ctx context.Context, o *origin, app *application, generated *selection) error {
	spec, destination := app.Spec, app.Spec.Destination.get()
	if annotations := app.Metadata.Annotations.value; len(annotations) == 1 && annotations[syncorder.WaveAnnotation] != "" {
		app.Metadata.Annotations.get()
	}
	if project := spec.Project.get(); project != "" && project != "default" {
		o.note("the limits of its project do not apply: use RBAC on the hub, and spec.serviceAccountName")
	}
	base := delivery{namespace: strings.TrimSuffix(destination.Namespace, "*"), variant: o.cluster}
	var err error
	if base.clusters, err = c.destination(o, destination.Name, destination.Server, generated); err != nil {
		return err
	}
	if len(base.clusters.names) == 1 {
		base.variant = base.clusters.names[0]
	}
	if base.family = o.name; o.parent != nil && o.parent.kind == kindApplicationSet {
		base.family = o.parent.name
	}
	readSyncPolicy(o, app)
	for i, rule := range spec.IgnoreDifferences.get() {
		fieldPath, paths := fmt.Sprintf("spec.ignoreDifferences[%d]", i), rule.JSONPointers
		for _, expression := range rule.JQPathExpressions {
			if pointer, isSimple := pointerOf(expression); isSimple {
				paths = append(paths, pointer)
			} else {
				o.gap("%s.jqPathExpressions: write %s as a JSON pointer in spec.ignoreFields", fieldPath, expression)
			}
		}
		anyIsEmpty := func(value string) string { return strings.TrimPrefix(value, "*") }
		base.ignoreFields = appendRule(o, base.ignoreFields, fieldPath,
			corev1alpha1.IgnoreRule{Group: anyIsEmpty(rule.Group), Kind: anyIsEmpty(rule.Kind), Namespace: rule.Namespace, Name: rule.Name, Paths: paths})
	}
	sources := spec.Sources.get()
	if len(sources) == 0 && spec.Source.isSet() {
		sources = []argoSource{spec.Source.get()}
	}
	for i, source := range sources {
		if source.Ref.get() != "" && source.Path.value == "" && source.Chart.value == "" {
			source.RepoURL.get() // the sources that refer to it convert these
			source.TargetRevision.get()
			continue
		}
		d := base
		if len(o.deliveries) > 0 {
			d.name, d.family = fmt.Sprintf("%s-%d", o.name, i+1), fmt.Sprintf("%s-%d", base.family, i+1)
			o.note("each of its sources becomes a Space, so two of them cannot have the same object")
		}
		if err := c.readArgoSource(ctx, o, &d, source, sources); err != nil {
			return err
		}
	}
	if len(sources) == 0 {
		return errors.New("it has no source: if it is a patch, import the kustomization that applies it")
	}
	return nil
}

func (c *converter) destination(o *origin, name, server string, generated *selection) (selection, error) {
	address := strings.TrimSuffix(cmp.Or(name, server), "/")
	switch isPlaceholder := address == placeholder(directive.ClusterName) || address == placeholder(serverKey); {
	case generated != nil && (isPlaceholder || slices.Contains(generated.names, address)):
		return *generated, nil
	case generated != nil:
		return selection{}, fmt.Errorf("it is generated for each cluster, but has another destination: %s", adviceManagedClusters)
	case address == "":
		return selection{}, errors.New("it has no destination: if it is a patch, import the kustomization that applies it")
	case c.Clusters[address] != "":
		return named(c.cluster(address)), nil
	case address == inClusterName || strings.HasPrefix(address, inClusterServer):
		return named(o.cluster), nil
	case name != "":
		return named(c.cluster(name)), nil
	}
	for i := range c.ManagedClusters {
		if serverOf(&c.ManagedClusters[i]) == address {
			return named(c.ManagedClusters[i].Name), nil
		}
	}
	address = c.withoutCredentials(address)
	o.gap("the name of the cluster at %s is unknown: pass --cluster %[1]s=NAME", address)
	return named(dnsLabel(strings.TrimPrefix(address, "https://"))), nil
}

// syncOptions maps Argo CD sync options to advice. It is empty for options that match a Space's default behavior.
var syncOptions = map[string]string{
	"CreateNamespace": "", "ServerSideApply": "", "RespectIgnoreDifferences": "", "ApplyOutOfSyncOnly": "", "PruneLast": "", "FailOnSharedResource": "",
	"SkipDryRunOnMissingResource": "", "PrunePropagationPolicy": "", "Validate": "", "ClientSideApplyMigration": "",
	"Replace": "objects are applied on the server. For immutable fields, annotate them with core.wheelwright.dev/recreate-on-immutable",
	"Force":   "annotate the objects with core.wheelwright.dev/recreate-on-immutable",
	"Prune":   "annotate the objects with component.oam.dev/gc-strategy: retain, or set spec.deletionProtection",
	"Delete":  "annotate the objects with component.oam.dev/gc-strategy: retain, or set spec.deletionProtection",
}

func readSyncPolicy(o *origin, app *application) {
	policy := app.Spec.SyncPolicy
	switch automated := policy.Automated.get(); {
	case !policy.Automated.isSet() || automated.Enabled != nil && !*automated.Enabled:
		o.note("it is synced by hand, but a Space delivers every commit, prunes, and corrects drift. To approve each change, add a stage with approvals")
	case !automated.Prune || !automated.SelfHeal:
		o.note("prune or selfHeal is off, but a Space deletes the objects that leave git, and corrects drift")
	}
	for _, option := range policy.SyncOptions.get() {
		name, _, _ := strings.Cut(option, "=")
		switch advice, isKnown := syncOptions[name]; {
		case !isKnown:
			o.note("the sync option %s is unknown, and has no effect on a Space", option)
		case advice == "":
			o.note("the sync option %s is not needed", name)
		default:
			o.note("the sync option %s: %s", option, advice)
		}
	}
}

// jqStep matches a key, an index, all items, or the item of a name, which JSON pointers in spec.ignoreFields can all select.
var jqStep = regexp.MustCompile(`^\s*(?:\|\s*)?(?:\.?\[\]\??\s*\|\s*select\(\s*\.name\s*==\s*"([^"]+)"\s*\)|\.?\["([^"]+)"\]|\."([^"]+)"|\.?\[(\d+)\]|\.(\w+)|(\.?\[\]))\??`)

func pointerOf(expression string) (pointer string, isSimple bool) {
	for rest := strings.TrimSpace(expression); rest != ""; {
		match := jqStep.FindStringSubmatch(rest)
		if match == nil {
			return "", false
		}
		step := strings.NewReplacer("~", "~0", "/", "~1").Replace(strings.Join(match[1:6], ""))
		pointer, rest = pointer+"/"+cmp.Or(step, "*"), rest[len(match[0]):]
	}
	return pointer, pointer != ""
}

// hasFile reports whether a directory has a file whose name matches, also in subdirectories if isRecursive is set.
func (c *converter) hasFile(dir string, isRecursive bool, matches func(name string) bool) bool {
	return slices.ContainsFunc(c.repository.filesUnder(dir), func(name string) bool { return (isRecursive || path.Dir(name) == dir) && matches(name) })
}
