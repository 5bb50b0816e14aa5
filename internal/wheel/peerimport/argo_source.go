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

	"github.com/gobwas/glob"
	"helm.sh/helm/v3/pkg/strvals"
	"k8s.io/apimachinery/pkg/util/intstr"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/gitsource"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

type argoSource struct {
	RepoURL, TargetRevision, Path, Chart, Ref field[string]
	Helm                                      field[argoHelm]
	Kustomize                                 field[argoKustomize]
	Directory                                 field[struct {
		Recurse          bool
		Include, Exclude string
	}]
}

type argoHelm struct {
	ReleaseName, Namespace, Values                          string
	ValuesObject                                            values
	ValueFiles                                              []string
	IgnoreMissingValueFiles, SkipCRDs, SkipSchemaValidation bool
	Parameters                                              []struct {
		Name, Value string
		ForceString bool
	}
}

type argoKustomize struct {
	Namespace, NamePrefix, NameSuffix                                    string
	Images, Components                                                   []string
	CommonLabels, CommonAnnotations                                      map[string]string
	LabelWithoutSelector, LabelIncludeTemplates, IgnoreMissingComponents bool
	Patches                                                              []changev1alpha1.KustomizePatch
	Replicas                                                             []struct {
		Name  string
		Count intstr.IntOrString
	}
}

// argoGit returns the repository and the revision of a source.
func (c *converter) argoGit(o *origin, source argoSource) changev1alpha1.GitSource {
	git := changev1alpha1.GitSource{Repo: c.withoutCredentials(source.RepoURL.get())}
	if err := followRevision(&git, source.TargetRevision.get()); err != nil {
		o.gap("%v", err)
	}
	c.result.note("Argo CD keeps its credentials on the cluster. For a private repository, create a Secret on the hub, and set spec.git.secretRef")
	return git
}

func (c *converter) readArgoSource(ctx context.Context, o *origin, d *delivery, source argoSource, sources []argoSource) error {
	address := source.RepoURL.get()
	if name := source.Chart.get(); name != "" || strings.HasPrefix(address, "oci://") && source.Helm.isSet() {
		if !strings.Contains(address, "://") {
			address = "oci://" + address
		}
		source.Path.get() // it has no effect with a chart
		d.git, d.isLocal = c.checkoutSource(), true
		d.git.Helm = &changev1alpha1.GitHelm{}
		c.remoteChart(d.git.Helm, address, name, source.TargetRevision.get())
		return c.readArgoChart(ctx, o, d, source.Helm.get(), sources)
	}
	if address == "" || strings.HasPrefix(address, "oci://") {
		return errors.New("its source is no git repository, and a Space follows only git: commit the files, or publish them with wheel pkg publish")
	}
	dir, err := inRepository(source.Path.get())
	if err != nil {
		return err
	}
	d.git = c.argoGit(o, source)
	if d.isLocal = c.locate(o, &d.git, dir); placeholders.MatchString(dir + d.git.Repo) {
		d.isLocal = false // the writer reports it
	} else if d.isLocal && !c.repository.isDir(dir) {
		return fmt.Errorf("the repository has no directory %s: pass its root with --root", dir)
	}
	if d.isLocal && c.hasFile(dir, false, func(name string) bool { return strings.HasPrefix(path.Base(name), ".argocd-source") }) {
		o.gap("the overrides in %s/.argocd-source*.yaml are not read: copy them to the Application, and import it again", dir)
	}
	isHelm, isKustomize, isDirectory := source.Helm.isNonZero(), source.Kustomize.isNonZero(), source.Directory.isNonZero()
	isDetected := d.isLocal && !isHelm && !isKustomize && !isDirectory
	switch {
	case isHelm || isDetected && c.repository.isFile(path.Join(dir, content.ChartFile)):
		d.git.Helm = &changev1alpha1.GitHelm{}
		return c.readArgoChart(ctx, o, d, source.Helm.get(), sources)
	case isKustomize || isDetected && c.kustomizationIn(dir) != "":
		d.git.Build = &changev1alpha1.GitBuild{Kustomize: c.argoKustomize(o, d, source.Kustomize.get())}
	default:
		if err := c.readArgoDirectory(o, d, source, dir); err != nil {
			return err
		}
	}
	if !d.isLocal {
		o.note("its files are not in this checkout. If they are a chart, set spec.git.helm.releaseName and takeOver; if they have Applications, run wheel import there")
	} else if !c.readChildren(ctx, o, d, dir) {
		return nil
	}
	o.deliver(d)
	return nil
}

// readChildren converts the Applications that a directory delivers, and reports whether it has other objects.
func (c *converter) readChildren(ctx context.Context, o *origin, d *delivery, dir string) (hasOthers bool) {
	c.followed[dir] = true
	s, err := c.sourcesOf(d.git, nil)
	if err != nil || !slices.ContainsFunc(s.files.Paths(), func(name string) bool {
		return Recognizes("", s.files[name]) || strings.Contains(s.files[name], "ENC[AES256_GCM")
	}) {
		return true // the writer reports errors
	}
	output, err := c.build(ctx, d.git)
	if err != nil {
		return true
	}
	rest := c.excludeObjects(o, d.git.Build, output.objects)
	c.readObjects(ctx, output.objects, d.receiver(o), o)
	return len(rest) > 0 || output.isPartial
}

func (c *converter) argoKustomize(o *origin, d *delivery, from argoKustomize) *changev1alpha1.GitKustomize {
	settings := &changev1alpha1.GitKustomize{
		Namespace: from.Namespace, NamePrefix: from.NamePrefix, NameSuffix: from.NameSuffix, CommonAnnotations: from.CommonAnnotations, Patches: from.Patches,
		Components: c.components(o, d, from.Components, from.IgnoreMissingComponents),
	}
	settings.Patches = slices.DeleteFunc(slices.Clone(settings.Patches), func(patch changev1alpha1.KustomizePatch) bool { return patch.Patch == "" })
	if len(from.CommonLabels) > 0 {
		settings.Labels = []changev1alpha1.KustomizeLabels{{Pairs: from.CommonLabels, IncludeSelectors: !from.LabelWithoutSelector, IncludeTemplates: from.LabelIncludeTemplates}}
	}
	for _, entry := range from.Replicas {
		settings.Replicas = append(settings.Replicas, changev1alpha1.KustomizeReplicas{Name: entry.Name, Count: int64(entry.Count.IntValue())})
	}
	for _, entry := range from.Images { // [NAME=]IMAGE[:TAG][@DIGEST]
		var image changev1alpha1.KustomizeImage
		name, rest, isRenamed := strings.Cut(entry, "=")
		if !isRenamed {
			rest = name
		}
		rest, image.Digest, _ = strings.Cut(rest, "@")
		if i := strings.LastIndex(rest, ":"); i > strings.LastIndex(rest, "/") {
			rest, image.NewTag = rest[:i], rest[i+1:]
		}
		if image.Name = rest; isRenamed {
			image.Name, image.NewName = name, rest
		}
		settings.Images = append(settings.Images, image)
	}
	if buildVariable.Match(toJSON(settings)) {
		o.gap("its kustomize settings refer to Argo CD's build environment: write the values into spec.git.build.kustomize")
	}
	return settings
}

// readArgoDirectory selects the files that Argo CD reads. A Space reads all, also in subdirectories.
func (c *converter) readArgoDirectory(o *origin, d *delivery, source argoSource, dir string) error {
	options := source.Directory.get()
	d.git.Build = &changev1alpha1.GitBuild{}
	if !d.isLocal {
		if options.Include+options.Exclude != "" {
			o.gap("spec.source.directory has patterns for files that are not in this checkout: list the files in spec.git.build.kustomize.resources")
		} else if !options.Recurse {
			o.note("a Space also delivers the manifests in subdirectories, unless spec.git.build.kustomize.resources lists the files")
		}
		return nil
	}
	include, includeErr := glob.Compile(cmp.Or(options.Include, "*"))
	exclude, excludeErr := glob.Compile(options.Exclude)
	if errors.Join(includeErr, excludeErr) != nil || strings.Count(options.Include+options.Exclude, "*") > 16 {
		return errors.New("spec.source.directory has a pattern that is invalid, or has more than 16 wildcards")
	}
	var selected []string
	selectsAll := true
	for _, name := range c.repository.filesUnder(dir) {
		relative := relativeTo(dir, name)
		isSelected := (options.Recurse || path.Dir(name) == dir) && include.Match(relative) && !exclude.Match(relative)
		text, _ := c.repository.read(name) // the build reports it
		switch objects, err := content.Parse(name, text); {
		case isSelected && path.Ext(name) == ".jsonnet":
			o.gap("%s: %s", name, adviceJsonnet)
		case !content.IsManifestName(name) || err == nil && len(objects) == 0 && !isKustomizationName(name):
		case isSelected:
			selected = append(selected, relative)
		default:
			selectsAll = false
		}
	}
	switch {
	case selectsAll:
	case options.Include+options.Exclude == "":
		d.git.Build.Kustomize = &changev1alpha1.GitKustomize{Resources: []string{"*.{yaml,yml,json}"}}
	case len(selected) == 0:
		return fmt.Errorf("spec.source.directory selects no file of %s", dir)
	default:
		d.git.Build.Kustomize = &changev1alpha1.GitKustomize{Resources: selected}
		o.note(noteResources)
	}
	return nil
}

const noteResources = "its files are listed in spec.git.build.kustomize.resources, so add new ones there"

var buildVariable = regexp.MustCompile(`\$\{?(ARGOCD_\w+|KUBE_VERSION|KUBE_API_VERSIONS)\}?`)

func (c *converter) readArgoChart(ctx context.Context, o *origin, d *delivery, from argoHelm, sources []argoSource) error {
	helm, environment := d.git.Helm, map[string]string{"ARGOCD_APP_NAME": o.name, "ARGOCD_APP_NAMESPACE": d.namespace}
	expand := func(text string) string {
		return buildVariable.ReplaceAllStringFunc(text, func(found string) string {
			value, isKnown := environment[strings.Trim(found, "${}")]
			if !isKnown {
				o.gap("%s is a variable of Argo CD's build environment: replace it in the Space", found)
			}
			return cmp.Or(value, found)
		})
	}
	if name := cmp.Or(from.ReleaseName, o.name); placeholders.MatchString(name) {
		d.set("releaseName", name)
	} else {
		helm.ReleaseName = strings.TrimRight(name[:min(len(name), maxReleaseName)], "-.")
	}
	if from.Namespace != "" && from.Namespace != d.namespace {
		o.gap("spec.source.helm.namespace differs from the destination: a chart has one namespace, which spec.git.helm.targetNamespace sets")
	}
	d.setIf("skipCRDs", from.SkipCRDs)
	d.setIf("skipSchemaValidation", from.SkipSchemaValidation)
	o.note("Argo CD keeps no Helm release, so adopting the chart is an install: its install hooks run, and lookup finds the live objects")
	var files []string
	for _, name := range from.ValueFiles {
		if file, err := c.argoValuesFile(o, d, expand(name), sources); err != nil {
			o.gap("the values file %s: %v", c.withoutCredentials(name), err)
		} else {
			files = append(files, file)
		}
	}
	inline, err := argoValues(o, from, expand, len(files) > 0)
	if err != nil {
		return err
	}
	// Values files that are optional, or differ by cluster, take precedence over spec.git.helm, so the inline values must be an override.
	if from.IgnoreMissingValueFiles && len(files) > 0 || slices.ContainsFunc(files, placeholders.MatchString) {
		for _, file := range files {
			if file = inFileName(relativeTo(d.git.Directory, file)); from.IgnoreMissingValueFiles {
				file = "optional:" + file
			}
			d.valuesFiles = append(d.valuesFiles, file)
		}
		if len(inline) > 0 {
			d.set("values", inline)
		}
	} else {
		helm.ValuesFiles, d.values = files, inline
	}
	if c.readChartChildren(ctx, o, d, files, inline) {
		o.deliver(d)
	}
	return nil
}

// argoValuesFile returns the path of a values file in the repository that the delivery follows. A remote chart follows its values repository.
func (c *converter) argoValuesFile(o *origin, d *delivery, name string, sources []argoSource) (string, error) {
	alias, rest, _ := strings.Cut(name, "/")
	i := slices.IndexFunc(sources, func(source argoSource) bool { return source.Ref.value != "" && "$"+source.Ref.value == alias })
	isRemote := d.git.Helm.Chart != ""
	switch {
	case strings.Contains(name, "://"), i < 0 && isRemote:
		return "", errors.New("it is not in git. Commit a copy, and name it in spec.git.helm.valuesFiles")
	case strings.ContainsAny(name, "*?["):
		return "", errors.New("patterns are not expanded. List the files in spec.git.helm.valuesFiles")
	case i < 0 && strings.HasPrefix(name, "/"):
		return inRepository(name)
	case i < 0:
		return inRepository(d.git.Directory, name)
	}
	file, err := inRepository(rest)
	if err != nil {
		return "", err
	}
	git := c.argoGit(o, sources[i])
	known, _, _ := strings.Cut(file, "/")
	isLocal := c.locate(o, &git, ".", known) && !placeholders.MatchString(git.Repo)
	switch {
	case isRemote && !d.hasValuesSource:
		git.Helm = d.git.Helm
		d.git, d.isLocal, d.hasValuesSource = git, isLocal, true
	case gitsource.Location(git.Repo) != gitsource.Location(d.git.Repo) || git.Branch != d.git.Branch || git.Semver != d.git.Semver:
		return "", errors.New("a Space follows one branch of one repository. Publish the chart, or move the file")
	}
	return file, nil
}

// argoValues merges the inline values and the parameters, which Argo CD passes to helm --set.
func argoValues(o *origin, from argoHelm, expand func(string) string, hasFiles bool) (values, error) {
	inline := merged(nil, from.ValuesObject)
	if from.ValuesObject == nil {
		var err error
		if inline, err = parseValues("spec.source.helm.values", from.Values); err != nil {
			return nil, err
		}
		inline = merged(nil, inline)
	} else if from.Values != "" {
		o.note("spec.source.helm.values is left out, because valuesObject replaces it")
	}
	for _, parameter := range from.Parameters {
		value, set := expand(parameter.Value), strvals.ParseInto
		if !strings.HasPrefix(value, "{") || !strings.HasSuffix(value, "}") { // Argo CD escapes the commas outside a list
			value = strings.ReplaceAll(strings.ReplaceAll(value, `\,`, ","), ",", `\,`)
		}
		if parameter.ForceString {
			set = strvals.ParseIntoString
		}
		if set(parameter.Name+"="+value, inline) != nil {
			return nil, fmt.Errorf("the parameter %s is not valid for helm --set", parameter.Name)
		}
		if hasFiles && strings.Contains(parameter.Name, "[") {
			o.gap("the parameter %s sets one item of a list, and would replace the list of a values file: write the whole list", parameter.Name)
		}
	}
	return inline, nil
}

// readChartChildren converts the Applications that a chart in the checkout renders, and reports whether it has other objects.
func (c *converter) readChartChildren(ctx context.Context, o *origin, d *delivery, files []string, inline values) (hasOthers bool) {
	dir := path.Clean(d.git.Directory)
	if !d.isLocal || d.git.Helm.Chart != "" {
		return true
	}
	hasChildren, hasOrder := false, false
	for _, name := range c.repository.filesUnder(path.Join(dir, "templates")) {
		text, _ := c.repository.read(name) // the writer reports it
		hasChildren, hasOrder = hasChildren || hasArgo(text), hasOrder || strings.Contains(text, "argocd.argoproj.io/hook") || strings.Contains(text, "argocd.argoproj.io/sync-wave")
	}
	if c.used[path.Join(dir, content.ChartFile)] = true; hasOrder && !hasChildren {
		o.note("Helm ignores the sync waves and hooks of Argo CD in its templates. Use Helm's hooks")
	}
	if !hasChildren {
		return true
	}
	var texts []string
	for _, name := range files {
		text, _ := c.repository.read(name) // it is optional, or the writer reports it
		texts = append(texts, text)
	}
	objects, err := c.renderChart(ctx, dir, cmp.Or(d.git.Helm.ReleaseName, "release"), d.namespace, append(texts, string(toJSON(inline))))
	if placeholders.Match(toJSON([]any{files, inline})) {
		err = fmt.Errorf("its values differ by cluster: %s", adviceManagedClusters)
	}
	if err != nil {
		o.gap("the Applications that its chart renders are not converted: %v", err)
		return true
	}
	c.readObjects(ctx, objects, d.receiver(o), o)
	kinds := map[string]string{}
	for _, obj := range objects {
		if hasOthers = hasOthers || !obj.isToolConfig(); obj.isToolConfig() {
			kinds[obj.kind] = obj.group
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		d.git.Helm.Patches = append(d.git.Helm.Patches, corev1alpha1.HelmPatch{
			Patch: "$patch: delete\napiVersion: v1\nkind: Any\nmetadata: {name: any}\n", Target: &corev1alpha1.HelmPatchTarget{Group: kinds[kind], Kind: kind}, Optional: true,
		})
	}
	return hasOthers
}
