package peerimport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/internal/packages/content"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/directive"
)

// bundleOptions are the fields that a customization can override.
type bundleOptions struct {
	DefaultNamespace, Namespace, ServiceAccount field[string]
	Kustomize                                   struct{ Dir field[string] }
	YAML                                        struct{ Overlays field[[]string] }
	Helm                                        struct {
		Chart, Repo, Version, ReleaseName               field[string]
		Values                                          field[values]
		ValuesFiles                                     field[[]string]
		TimeoutSeconds, MaxHistory                      field[int]
		Atomic, SkipSchemaValidation, DisablePreProcess field[bool]
	}
	Diff struct {
		ComparePatches field[[]struct {
			APIVersion, Kind, Namespace, Name string
			JSONPointers                      []string
			Operations                        []struct{ Op, Path string }
		}]
	}
}

func (c customization) changesOnlyValues() bool {
	rest := c.bundleOptions
	rest.Helm.Values = field[values]{}
	return reflect.ValueOf(rest).IsZero() && !c.DoNotDeploy.isSet()
}

var errOnlyOverlays = errors.New("the directory has kustomizations only in its subdirectories: set kustomize.dir")

// readOptions converts a bundle with a customization. It returns nil if that has only objects of the tools.
func (c *converter) readOptions(ctx context.Context, b *bundle, o *origin, base, custom bundleOptions) (*delivery, error) {
	forced := cmp.Or(b.repo.namespace, custom.Namespace.or(base.Namespace).get())
	d := &delivery{git: *b.repo.git.DeepCopy(), isLocal: true, namespace: cmp.Or(forced, custom.DefaultNamespace.or(base.DefaultNamespace).get())}
	if c.Repo != "" {
		d.git.Repo = c.checkoutSource().Repo
	}
	if d.serviceAccount = cmp.Or(b.repo.account, custom.ServiceAccount.or(base.ServiceAccount).get()); d.serviceAccount != "" {
		o.gap("Fleet's ServiceAccount is in its own namespace: create %s in the Space's namespace on the clusters, with the same permissions", d.serviceAccount)
	}
	for i, patch := range slices.Concat(base.Diff.ComparePatches.get(), custom.Diff.ComparePatches.get()) {
		rule := corev1alpha1.IgnoreRule{Group: strings.TrimSuffix(path.Dir(patch.APIVersion), "."), Kind: patch.Kind, Namespace: patch.Namespace, Name: patch.Name, Paths: patch.JSONPointers}
		for _, operation := range patch.Operations {
			rule.Paths = append(rule.Paths, operation.Path)
		}
		if fieldPath := fmt.Sprintf("diff.comparePatches[%d]", i); literal.MatchString(rule.Name) {
			d.ignoreFields = appendRule(o, d.ignoreFields, fieldPath, rule)
		} else {
			o.gap("%s.name: spec.ignoreFields takes no patterns, so write a rule for each object", fieldPath)
		}
	}
	overlay, err := inRepository(b.dir, custom.Kustomize.Dir.or(base.Kustomize.Dir).get())
	if err != nil {
		return nil, err
	}
	chart := custom.Helm.Chart.or(base.Helm.Chart).get()
	if chart != "" || custom.Helm.Repo.or(base.Helm.Repo).value != "" || c.repository.isFile(path.Join(b.dir, content.ChartFile)) {
		c.readFleetHelm(b, o, d, base, custom)
		if file := c.kustomizationIn(overlay); file != "" {
			c.readPostRendering(o, d, file)
		}
		return d, c.locateFleetChart(b, o, d, chart, custom.Helm.Repo.or(base.Helm.Repo).get(), custom.Helm.Version.or(base.Helm.Version).get())
	}
	if custom.Helm.ReleaseName.or(base.Helm.ReleaseName).get() != "" {
		o.note("plain objects need no Helm release, so its name is not used")
	}
	d.git.Directory, d.git.Build = overlay, &changev1alpha1.GitBuild{}
	if c.kustomizationIn(overlay) == "" {
		d.git.Directory = b.dir
		if d.git.Build.Kustomize, err = c.fleetManifests(b, o, slices.Concat(base.YAML.Overlays.get(), custom.YAML.Overlays.get())); err != nil {
			return nil, err
		}
	}
	output, err := c.build(ctx, d.git)
	if err != nil {
		return d, nil // the writer reports it
	}
	rest := c.excludeObjects(o, d.git.Build, output.objects)
	c.readObjects(ctx, output.objects, o.cluster, o)
	if forced != "" && slices.ContainsFunc(rest, func(obj object) bool { return obj.namespace != "" && obj.namespace != forced }) {
		d.git.Build.Kustomize = cmp.Or(d.git.Build.Kustomize, &changev1alpha1.GitKustomize{})
		d.git.Build.Kustomize.Namespace = forced
	}
	if len(rest) == 0 && !output.isPartial {
		return nil, nil
	}
	return d, nil
}

func (c *converter) locateFleetChart(b *bundle, o *origin, d *delivery, chart, repository, version string) (err error) {
	switch {
	case repository != "":
		c.remoteChart(d.git.Helm, repository, chart, version)
	case strings.HasPrefix(chart, "oci://"):
		c.remoteChart(d.git.Helm, chart, "", version)
	case strings.Contains(chart, "://") || strings.Contains(chart, "::") || strings.HasPrefix(chart, "git@"):
		d.git.Directory = path.Join(b.dir, "chart")
		o.gap("helm.chart: a Space takes a chart from a repository, a registry or git, so unpack %s into %s", c.withoutCredentials(chart), d.git.Directory)
	default:
		d.git.Directory, err = inRepository(b.dir, chart)
	}
	for i, name := range d.valuesFiles {
		d.valuesFiles[i] = relativeTo(d.git.Directory, name)
	}
	return err
}

func (c *converter) readFleetHelm(b *bundle, o *origin, d *delivery, base, custom bundleOptions) {
	baseHelm, customHelm := base.Helm, custom.Helm
	d.git.Helm = &changev1alpha1.GitHelm{ReleaseName: customHelm.ReleaseName.or(baseHelm.ReleaseName).get()}
	if name := b.fleetName(); d.git.Helm.ReleaseName == "" {
		if b.repo.isAssumed && !b.spec.Name.isSet() || !simpleName.MatchString(name) || len(name) > maxReleaseName {
			o.gap("Fleet names the release after the GitRepo and the directory: pass the GitRepo's file too, or set spec.git.helm.releaseName from helm list")
		} else {
			d.git.Helm.ReleaseName = name
		}
	}
	isRaw := customHelm.DisablePreProcess.or(baseHelm.DisablePreProcess).get()
	d.values = fleetValues(o, baseHelm.Values.get(), isRaw)
	// In Fleet, a values file takes precedence over the values beside it, and a customization over both.
	for _, name := range slices.Concat(baseHelm.ValuesFiles.get(), customHelm.ValuesFiles.get()) {
		name, err := inRepository(b.dir, name)
		text, _ := c.repository.read(name) // the writer reports it
		if err != nil {
			o.gap("helm.valuesFiles: %v", err)
		} else if d.valuesFiles = append(d.valuesFiles, name); !isRaw && (strings.Contains(text, "${") || strings.Contains(text, fleetLabelPrefix)) {
			o.gap("%s has templates, which are not replaced in a values file: write them with fromCluster", name)
		}
	}
	if customized := fleetValues(o, customHelm.Values.get(), isRaw); len(customized) > 0 {
		if d.set("values", customized); len(customHelm.ValuesFiles.get()) > 0 {
			o.note("the values of a customization now take precedence over its values files")
		}
	}
	if seconds := customHelm.TimeoutSeconds.or(baseHelm.TimeoutSeconds).get(); seconds > 0 {
		d.set("timeout", fmt.Sprintf("%ds", seconds))
		d.set("wait", true)
	}
	if history := customHelm.MaxHistory.or(baseHelm.MaxHistory).get(); history > 0 {
		d.set("maxHistory", history)
	}
	d.setIf("rollbackOnFailure", customHelm.Atomic.or(baseHelm.Atomic).get())
	d.setIf("skipSchemaValidation", customHelm.SkipSchemaValidation.or(baseHelm.SkipSchemaValidation).get())
}

const fleetLabelPrefix = "global.fleet.clusterLabels."

var (
	fleetAction = regexp.MustCompile(`\$\{[^}]*\}`)
	fleetValue  = regexp.MustCompile(`^\$\{\s*(?:\.Cluster(Name)|\.Cluster(Labels|Annotations)\.(\w+)|(?:get|index)\s+\.Cluster(Labels|Annotations)\s+"([^"]+)")\s*\}$`)
)

// fleetValues replaces Fleet's references to the cluster with placeholders.
func fleetValues(o *origin, from values, isRaw bool) values {
	replaced, _ := mapStrings(merged(nil, from), func(text string) (string, error) { // it returns no error
		if label, isLabel := strings.CutPrefix(text, fleetLabelPrefix); isLabel {
			return placeholder(directive.LabelPrefix + label), nil
		}
		return fleetAction.ReplaceAllStringFunc(text, func(action string) string {
			switch match := fleetValue.FindStringSubmatch(action); {
			case isRaw:
				return action
			case match == nil:
				o.gap("the template %.80s in its values is not converted: use fromCluster, which reads a cluster's name, labels, annotations and claims", action)
				return action
			case match[1] != "":
				return placeholder(directive.ClusterName)
			default:
				return placeholder(strings.ToLower(match[2]+match[4]) + "." + match[3] + match[5])
			}
		}), nil
	})
	return replaced.(values)
}

// readPostRendering converts a kustomization that Fleet applies to the output of a chart, if it has only patches.
func (c *converter) readPostRendering(o *origin, d *delivery, file string) {
	text, _ := c.repository.read(file) // an empty one is reported below
	k := readKustomization(file, text)
	var rest values
	if k == nil || unmarshal(toJSON(k), &rest) != nil {
		o.gap("%s is not a valid kustomization", file)
		return
	}
	var patches []changev1alpha1.KustomizePatch
	add := func(patch changev1alpha1.KustomizePatch, name string) {
		var err error
		if name != "" {
			if name, err = inRepository(path.Dir(file), name); err == nil {
				patch.Patch, err = c.repository.read(name)
			}
		}
		if err != nil || secretKind.MatchString(patch.Patch) || patch.Target != nil && patch.Target.Kind == "Secret" {
			o.gap("a patch of %s cannot be read, or is for a Secret, and is not copied to spec.git.helm.patches", file)
			return
		}
		patches = append(patches, patch)
	}
	//lint:ignore SA1019 kustomize still reads the field
	for _, entry := range k.PatchesStrategicMerge {
		if strings.Contains(string(entry), "\n") {
			add(changev1alpha1.KustomizePatch{Patch: string(entry)}, "")
		} else {
			add(changev1alpha1.KustomizePatch{}, string(entry))
		}
	}
	//lint:ignore SA1019 kustomize still reads the field
	for _, entry := range slices.Concat(k.Patches, k.PatchesJson6902) {
		var patch changev1alpha1.KustomizePatch
		_ = unmarshal(toJSON(entry), &patch) // it has the same fields
		add(patch, entry.Path)
	}
	d.git.Helm.Patches = postRenderPatches(patches...)
	o.note("the patches of %s are copied to spec.git.helm.patches, so edit them in the Space from now on", file)
	for _, key := range sortedKeys(rest) {
		if !slices.Contains([]string{"apiVersion", "kind", "patches", "patchesStrategicMerge", "patchesJson6902"}, key) {
			o.gap("%s of %s: only patches apply to a chart. Use its values, or a kustomization with helmCharts", key, file)
		}
	}
}

var secretKind = regexp.MustCompile(`(?m)^kind: *["']?Secret\b`)

// bundleFiles returns the manifests and charts of a directory, without those of the bundles below it.
func (c *converter) bundleFiles(dir string) []string {
	all, nested := c.repository.filesUnder(dir), map[string]bool{}
	for _, name := range all {
		if isFleetFile(name) && path.Dir(name) != dir {
			nested[path.Dir(name)] = true
		}
	}
	return slices.DeleteFunc(all, func(name string) bool {
		return !content.IsManifestName(name) || isFleetFile(name) || outermost(nested, name) != "" || strings.Contains("/"+relativeTo(dir, name), "/.")
	})
}

// fleetManifests applies Fleet's overlays: a file replaces the one with the same name, or patches it if its name
// contains _patch. It returns nil if the whole directory is delivered unchanged.
func (c *converter) fleetManifests(b *bundle, o *origin, overlays []string) (*changev1alpha1.GitKustomize, error) {
	all := c.bundleFiles(b.dir)
	if slices.ContainsFunc(all, isKustomizationName) {
		return nil, errOnlyOverlays
	}
	if c.repository.isFile(path.Join(b.dir, ".fleetignore")) {
		o.gap(".fleetignore is not read: list its patterns in .krmignore")
	}
	chosen, patches := map[string]string{}, map[string][]string{}
	for _, overlay := range slices.Concat([]string{""}, overlays) {
		for _, name := range all {
			relative, isInOverlay := strings.CutPrefix(relativeTo(b.dir, name), "overlays/"+overlay+"/")
			switch target := strings.Replace(relative, "_patch.", ".", 1); {
			case isInOverlay && target != relative:
				patches[target] = append(patches[target], name)
			case isInOverlay, overlay == "" && !strings.HasPrefix(relative, "overlays/"):
				chosen[relative], patches[relative] = name, nil
			}
		}
	}
	manifests := slices.DeleteFunc(c.repository.filesUnder(b.dir), func(name string) bool { return !content.IsManifestName(name) || name == b.file })
	if len(overlays) == 0 && len(chosen) == len(manifests) {
		return nil, nil
	}
	settings := &changev1alpha1.GitKustomize{}
	for _, relative := range sortedKeys(chosen) {
		text, readErr := c.repository.read(chosen[relative])
		objects, err := parse(chosen[relative], text)
		if err = cmp.Or(readErr, err); err != nil {
			return nil, err
		}
		if len(objects) > 0 {
			settings.Resources = append(settings.Resources, relativeTo(b.dir, chosen[relative]))
		}
		for _, name := range patches[relative] {
			if patch, err := c.overlayPatch(name, objects); err != nil {
				o.gap("%s: %v", name, err)
			} else {
				settings.Patches = append(settings.Patches, patch)
				o.note("the patches of its overlays are copied to spec.git.build.kustomize.patches, so edit them in the Space from now on")
			}
		}
	}
	if len(settings.Resources) == 0 {
		return nil, errors.New("it has no manifests")
	}
	o.note(noteResources)
	return settings, nil
}

// overlayPatch converts a Fleet patch, which selects its object by file name, to a patch with an explicit target.
func (c *converter) overlayPatch(name string, objects []object) (patch changev1alpha1.KustomizePatch, err error) {
	if len(objects) != 1 || objects[0].kind == "Secret" {
		return patch, errors.New("it patches a Secret, or a file without exactly one object, and is not copied: use a kustomization")
	}
	text, err := c.repository.read(name)
	if err != nil {
		return patch, err
	}
	target := objects[0]
	patch.Target = &corev1alpha1.HelmPatchTarget{Kind: target.kind, Name: regexp.QuoteMeta(target.name)}
	changes, err := decodeElements(name, text)
	if err != nil || len(changes) == 0 {
		return patch, errors.New("it is not a valid patch")
	}
	if changes[0]["op"] != nil {
		patch.Patch = toYAML(changes)
	} else {
		patch.Patch = toYAML(merged(values{"apiVersion": target.resource.GetApiVersion(), "kind": target.kind, "metadata": values{"name": target.name}}, changes[0]))
	}
	return patch, nil
}
