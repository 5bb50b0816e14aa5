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
	"strings"

	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// fluxSystem is the name and the namespace of the source and the Kustomization that flux bootstrap creates.
const fluxSystem = "flux-system"

// reference names an object. The namespace defaults to the referring object's.
type reference struct{ APIVersion, Kind, Namespace, Name string }

func (r reference) from(o *origin) reference {
	return reference{Kind: r.Kind, Namespace: cmp.Or(r.Namespace, o.namespace), Name: r.Name}
}

func (r reference) String() string {
	return r.Kind + " " + strings.TrimPrefix(r.Namespace+"/"+r.Name, "/")
}

// fluxCommon has the fields that a Kustomization and a HelmRelease share.
type fluxCommon struct {
	TargetNamespace, ServiceAccountName field[string]
	Suspend                             field[bool]
	DependsOn                           field[[]struct{ Name, Namespace string }]
	CommonMetadata                      field[struct{ Labels, Annotations map[string]string }]
	HealthCheckExprs                    field[[]struct{ APIVersion, Kind, Current, InProgress, Failed string }]
}

type fluxIgnore struct {
	Paths  []string
	Target struct{ Group, Version, Kind, Name, Namespace string }
}

type kustomization struct {
	header
	Spec struct {
		fluxCommon
		SourceRef                            field[reference]
		Path, NamePrefix, NameSuffix         field[string]
		Prune, Wait, IgnoreMissingComponents field[bool]
		Components                           field[[]string]
		Images                               field[[]changev1alpha1.KustomizeImage]
		Patches                              field[[]changev1alpha1.KustomizePatch]
		HealthChecks                         field[[]reference]
		Ignore                               field[[]fluxIgnore]
		PostBuild                            struct {
			Substitute     field[map[string]string]
			SubstituteFrom field[[]struct {
				Kind, Name string
				Optional   bool
			}]
		}
	}
}

// fluxCluster reads the Flux objects of one cluster. An object can refer to one that another Kustomization delivers, so Kustomizations wait for
// their inputs, and HelmReleases for all Kustomizations.
type fluxCluster struct {
	*converter
	name    string
	origins map[reference]*origin
	sources map[reference]*fluxSource
	// data has the ConfigMaps, and the keys of the Secrets.
	data      map[reference]map[string]string
	artifacts map[reference]artifact

	waiting  []waitingKustomization
	releases []declaredRelease
	// outputs has what each Kustomization passes on to its HelmReleases.
	outputs   map[*origin]*kustomizationOutput
	dependsOn map[*origin][]reference
	isRunning bool
}

type waitingKustomization struct {
	*origin
	spec   *kustomization
	finish func(error)
}

type declaredRelease struct {
	*origin
	obj object
}

type kustomizationOutput struct {
	*built
	git         changev1alpha1.GitSource
	variables   variables
	healthRules []corev1alpha1.HealthRule
}

func (c *converter) fluxOn(cluster string) *fluxCluster {
	if c.flux[cluster] == nil {
		c.flux[cluster] = &fluxCluster{
			converter: c, name: cluster, origins: map[reference]*origin{}, sources: map[reference]*fluxSource{}, data: map[reference]map[string]string{},
			artifacts: map[reference]artifact{}, outputs: map[*origin]*kustomizationOutput{}, dependsOn: map[*origin][]reference{},
		}
	}
	return c.flux[cluster]
}

// syncs reports whether an object is a Kustomization of a directory.
func syncs(obj object, dir string) bool {
	var k kustomization
	if !obj.isFlux() || obj.kind != kindKustomization || unmarshal(obj.json, &k) != nil {
		return false
	}
	name, err := inRepository(k.Spec.Path.get())
	return err == nil && name == dir && (dir != "." || obj.name == fluxSystem) // the root is the default in any repository
}

// bootstrap starts with the Kustomization that delivers a cluster's own directory. The other objects there are read from its output, which
// has its patches and variables.
func (f *fluxCluster) bootstrap(ctx context.Context, dir string, objects []object) {
	i := slices.IndexFunc(objects, func(obj object) bool { return syncs(obj, dir) })
	root := object{group: "kustomize.toolkit.fluxcd.io", kind: kindKustomization, namespace: fluxSystem, name: fluxSystem, file: path.Join(dir, bootstrapFile),
		json: toJSON(values{"spec": values{"path": dir, "prune": true, "sourceRef": values{"kind": "GitRepository", "name": fluxSystem}}})}
	if i >= 0 {
		root = objects[i]
	}
	var k kustomization
	_ = unmarshal(root.json, &k) // add reports the error
	f.add(root, nil)
	for _, obj := range objects {
		if obj.group == "" && (obj.kind == "ConfigMap" || obj.kind == "Secret") {
			f.addData(obj)
		} else if obj.isFlux() && obj.kind == "GitRepository" && obj.name == k.Spec.SourceRef.value.Name {
			f.add(obj, nil)
		}
	}
	f.run(ctx, true)
}

// add registers a Flux object. It returns nil for a duplicate.
func (f *fluxCluster) add(obj object, parent *origin) *origin {
	if obj.namespace == "" && parent == nil {
		obj.namespace = "default"
	}
	o := f.declare(obj, f.name, parent)
	key := reference{Kind: obj.kind, Namespace: obj.namespace, Name: obj.name}
	if o == nil {
		// A HelmRelease that was read before its Kustomization lacks that Kustomization's patches and variables.
		if i := slices.IndexFunc(f.releases, func(release declaredRelease) bool { return release.origin == f.origins[key] }); i >= 0 && parent != nil && f.releases[i].parent == parent {
			f.releases[i].obj = obj
		}
		return nil
	}
	f.origins[key] = o
	switch o.kind {
	case kindKustomization:
		if spec, finish := decode[kustomization](o, obj.json); spec != nil {
			f.waiting = append(f.waiting, waitingKustomization{o, spec, finish})
		}
	case kindHelmRelease:
		f.releases = append(f.releases, declaredRelease{o, obj})
	case "GitRepository", "HelmRepository", "OCIRepository", "HelmChart":
		f.sources[key] = f.readSource(o, obj.json)
	case "ArtifactGenerator":
		convert(o, obj.json, func(generator *artifactGenerator) error { return f.readGenerator(o, generator) })
	case "FluxInstance":
		o.skipped = "it installs Flux itself"
	default:
		o.gap("this kind of Flux has no equivalent")
	}
	return o
}

// addData records a ConfigMap, or only the keys of a Secret.
func (f *fluxCluster) addData(obj object) {
	var fields struct{ Data, StringData map[string]string }
	if unmarshal(obj.json, &fields) != nil {
		return // referring objects report it as missing
	}
	data, namespace := map[string]string{}, cmp.Or(obj.namespace, "default")
	for _, key := range slices.Concat(slices.Collect(maps.Keys(fields.Data)), slices.Collect(maps.Keys(fields.StringData))) {
		if data[key] = ""; obj.kind == "ConfigMap" {
			data[key] = fields.Data[key]
		}
	}
	if obj.kind == "Secret" || !manifestset.HasCiphertext(obj.resource) {
		f.data[reference{Kind: obj.kind, Namespace: namespace, Name: obj.name}] = data
	}
}

// run converts the Kustomizations whose inputs are known. With force, it then converts the others too, one at a time, since each may deliver
// the inputs of the next.
func (f *fluxCluster) run(ctx context.Context, force bool) {
	if f.isRunning {
		return
	}
	f.isRunning = true
	defer func() { f.isRunning = false }()
	for len(f.waiting) > 0 && ctx.Err() == nil {
		i := slices.IndexFunc(f.waiting, f.hasInputs)
		if i < 0 && !force {
			return
		}
		next := f.waiting[max(i, 0)]
		f.waiting = slices.Delete(f.waiting, max(i, 0), max(i, 0)+1)
		next.finish(f.readKustomization(ctx, next.origin, next.spec))
	}
}

func (f *fluxCluster) hasInputs(k waitingKustomization) bool {
	for _, from := range k.spec.Spec.PostBuild.SubstituteFrom.value {
		if f.data[reference{Kind: from.Kind, Name: from.Name}.from(k.origin)] == nil {
			return false
		}
	}
	source := k.spec.Spec.SourceRef.value.from(k.origin)
	_, isArtifact := f.artifacts[source]
	return isArtifact || f.sources[source] != nil || source.Name == fluxSystem
}

// finish converts the rest, and resolves the order.
func (f *fluxCluster) finish(ctx context.Context) {
	f.run(ctx, true)
	for _, declared := range f.releases {
		convert(declared.origin, declared.obj.json, func(release *helmRelease) error { return f.readRelease(declared, release) })
	}
	for o, references := range f.dependsOn {
		for _, needed := range references {
			if other := f.origins[needed]; other != nil {
				o.after = append(o.after, other)
			} else {
				o.gap("spec.dependsOn: the input has no %s. Import it too, or add its Space to spec.dependsOn", needed)
			}
		}
	}
	for _, source := range f.sources {
		if !source.isUsed && len(source.gaps) == 0 {
			source.skipped = "nothing that is converted refers to it"
		}
	}
}

// readCommon converts the fields that Kustomizations and HelmReleases share.
func (f *fluxCluster) readCommon(o *origin, spec fluxCommon, d *delivery) {
	d.clusters, d.variant, d.family, o.isSuspended = named(f.name), f.name, o.name, spec.Suspend.get()
	for _, entry := range spec.DependsOn.get() {
		f.dependsOn[o] = append(f.dependsOn[o], reference{Kind: o.kind, Namespace: entry.Namespace, Name: entry.Name}.from(o))
	}
	for _, expression := range spec.HealthCheckExprs.get() {
		if group := strings.TrimSuffix(path.Dir(expression.APIVersion), "."); strings.HasSuffix(group, ".fluxcd.io") {
			o.note("spec.healthCheckExprs for a %s is left out, because the Spaces that replace those report their own health", expression.Kind)
		} else {
			d.healthRules = append(d.healthRules, corev1alpha1.HealthRule{
				Group: group, Kind: expression.Kind, Current: expression.Current, InProgress: expression.InProgress, Failed: expression.Failed,
			})
		}
	}
}

// setServiceAccount keeps the account of a tenant. A Space uses one of its own namespace, so the objects must then name theirs.
func setServiceAccount(o *origin, d *delivery, account string) {
	switch {
	case account == "":
	case o.namespace == fluxSystem && (account == "kustomize-controller" || account == "helm-controller"):
		o.note("spec.serviceAccountName is Flux's own, so the Space acts with the agent's permissions")
	default:
		d.serviceAccount, d.namespace = account, o.namespace
	}
}

func (f *fluxCluster) readKustomization(ctx context.Context, o *origin, k *kustomization) error {
	spec, d := k.Spec, &delivery{}
	if err := f.locateSource(o, d, spec.SourceRef.get().from(o), spec.Path.get()); err != nil {
		return err
	}
	f.readCommon(o, spec.fluxCommon, d)
	// Every object is assessed, so a list of checks only says that dependents wait.
	o.waits = len(spec.HealthChecks.get()) > 0
	o.waits = spec.Wait.get() || o.waits
	d.ignoreFields = ignoreRules(o, "spec.ignore", spec.Ignore.get())
	output := &kustomizationOutput{variables: f.variablesOf(o, k), healthRules: d.healthRules}
	d.git.Build = &changev1alpha1.GitBuild{Kustomize: f.kustomizeOf(o, k, d), Variables: output.variables.forBuild()}
	d.namespace, output.git = spec.TargetNamespace.get(), d.git
	account, prunes := spec.ServiceAccountName.get(), spec.Prune.get()
	if d.isLocal {
		var err error
		if output.built, err = f.build(ctx, d.git); errors.Is(err, errDownloads) {
			o.gap("%v, so its HelmReleases are not converted: import the output of wheel render too, and add them to spec.git.build.exclude", err)
		} else if err != nil {
			return err
		}
	} else {
		o.note("its files are not in this checkout. If they have objects of Flux, run wheel import there")
		output.variables.report(o, nil)
	}
	if output.built != nil {
		f.outputs[o] = output
		if !f.readOutput(ctx, o, d, output) {
			return nil
		}
	}
	if !prunes {
		o.note("spec.prune is off, but a Space deletes the objects that leave git, unless they have the annotation component.oam.dev/gc-strategy: retain")
	}
	d.git.Build.Variables = output.variables.known
	setServiceAccount(o, d, account)
	o.deliver(d)
	return nil
}

// readOutput passes on the objects of Flux, and reports whether others remain.
func (f *fluxCluster) readOutput(ctx context.Context, o *origin, d *delivery, output *kustomizationOutput) bool {
	texts := []string{o.text}
	for name := range output.used {
		texts = append(texts, f.repository.cache[name])
	}
	output.variables.findEscaped(texts)
	rest := f.excludeObjects(o, d.git.Build, output.objects)
	f.readObjects(ctx, output.objects, f.name, o)
	output.variables.report(o, rest)
	f.checkIgnored(o, output)
	var namespaces []string
	for _, obj := range rest {
		if obj.namespace != "" {
			namespaces = appendNew(namespaces, obj.namespace)
		}
		for _, key := range slices.Sorted(maps.Keys(fluxPolicies)) {
			if value := strings.ToLower(cmp.Or(obj.resource.GetAnnotations()[key], obj.resource.GetLabels()[key])); fluxPolicies[key][value] != "" {
				o.gap("%s %s has %s: %s. Annotate it with %s", obj.kind, obj.name, key, value, fluxPolicies[key][value])
			}
		}
	}
	if d.namespace == "" && len(namespaces) == 1 {
		d.namespace = namespaces[0]
	}
	if d.namespace == fluxSystem { // flux uninstall deletes it
		d.namespace = ""
	}
	if len(rest) == 0 && !output.isPartial {
		return false
	}
	if output.isPartial {
		o.note(noteDownloads)
	}
	return true
}

// fluxPolicies has the equivalents of annotations on the objects that a Kustomization delivers.
var fluxPolicies = map[string]map[string]string{
	"kustomize.toolkit.fluxcd.io/ssa": {
		"ifnotpresent": "component.oam.dev/apply-strategy: once", "ignore": "config.kubernetes.io/local-config: \"true\"",
	},
	"kustomize.toolkit.fluxcd.io/reconcile": {"disabled": "component.oam.dev/ownership: read-only"},
}

func (f *fluxCluster) kustomizeOf(o *origin, k *kustomization, d *delivery) *changev1alpha1.GitKustomize {
	spec := k.Spec
	settings := &changev1alpha1.GitKustomize{
		Namespace: spec.TargetNamespace.get(), NamePrefix: spec.NamePrefix.get(), NameSuffix: spec.NameSuffix.get(),
		Components: f.components(o, d, spec.Components.get(), spec.IgnoreMissingComponents.get()), Images: spec.Images.get(), Patches: spec.Patches.get(),
	}
	if common := spec.CommonMetadata.get(); len(common.Labels)+len(common.Annotations) > 0 {
		settings.Patches = append(slices.Clone(settings.Patches), metadataPatch(common.Labels, common.Annotations))
	}
	return settings
}

// components returns the kustomize components, without missing ones if mayBeMissing is set.
func (c *converter) components(o *origin, d *delivery, names []string, mayBeMissing bool) []string {
	if !mayBeMissing {
		return names
	}
	o.note("a component that is listed must exist, so missing ones are left out")
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return d.isLocal && !strings.Contains(name, "://") && !c.repository.isDir(path.Join(".", d.git.Directory, name))
	})
}

// metadataPatch labels and annotates all objects. Unlike commonAnnotations, it leaves their pod templates alone, as Flux does.
func metadataPatch(labels, annotations map[string]string) changev1alpha1.KustomizePatch {
	fields := values{"name": "any"}
	for key, pairs := range map[string]map[string]string{"labels": labels, "annotations": annotations} {
		if len(pairs) > 0 {
			fields[key] = pairs
		}
	}
	return changev1alpha1.KustomizePatch{Patch: toYAML(values{"apiVersion": "v1", "kind": "Any", "metadata": fields}), Target: &corev1alpha1.HelmPatchTarget{Kind: ".*"}}
}

var literal = regexp.MustCompile(`^[\w.:-]*$`)

// ignoreRules converts rules whose targets are regular expressions.
func ignoreRules(o *origin, fieldPath string, rules []fluxIgnore) (converted []corev1alpha1.IgnoreRule) {
	for i, rule := range rules {
		alternatives := func(expression string) []string {
			if expression == ".*" {
				return []string{""}
			}
			return strings.Split(strings.ReplaceAll(strings.TrimRight(strings.TrimLeft(expression, "^("), ")$"), `\.`, "."), "|")
		}
		groups, kinds, namespaces, names := alternatives(rule.Target.Group), alternatives(rule.Target.Kind), alternatives(rule.Target.Namespace), alternatives(rule.Target.Name)
		if len(groups) > 1 || len(namespaces) > 1 || len(kinds)*len(names) > maxRules || !literal.MatchString(strings.Join(slices.Concat(groups, kinds, namespaces, names), "")) {
			o.gap("%s[%d].target: spec.ignoreFields takes no patterns, so write a rule for each object", fieldPath, i)
			continue
		}
		for _, kind := range kinds {
			for _, name := range names {
				converted = appendRule(o, converted, fmt.Sprintf("%s[%d]", fieldPath, i),
					corev1alpha1.IgnoreRule{Group: groups[0], Kind: kind, Namespace: namespaces[0], Name: name, Paths: rule.Paths})
			}
		}
	}
	return converted
}

// maxRules is how many entries spec.ignoreFields can have.
const maxRules = 32

var ignorable = regexp.MustCompile(`^/metadata/(labels|annotations|finalizers)(/|$)`)

// appendRule adds a rule, without the paths that cannot be ignored.
func appendRule(o *origin, rules []corev1alpha1.IgnoreRule, fieldPath string, rule corev1alpha1.IgnoreRule) []corev1alpha1.IgnoreRule {
	rule.Paths = slices.DeleteFunc(slices.Clone(rule.Paths), func(pointer string) bool {
		switch top, _, _ := strings.Cut(strings.TrimPrefix(pointer, "/"), "/"); {
		case !strings.HasPrefix(pointer, "/") || top == "":
			o.gap("%s: a rule cannot ignore a whole object. Annotate it with component.oam.dev/apply-strategy: once", fieldPath)
		case top == "status" || top == "apiVersion" || top == "kind" || top == "metadata" && !ignorable.MatchString(pointer):
			o.note("%s needs no rule in spec.ignoreFields, because its drift is not corrected", pointer)
		default:
			return false
		}
		return true
	})
	if len(rule.Paths) == 0 {
		return rules
	}
	return append(rules, rule)
}
