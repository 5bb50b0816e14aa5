package peerimport

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/strvals"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

type helmAction struct {
	CRDs                                  field[string]
	DisableHooks, DisableSchemaValidation field[bool]
}

type valuesReference struct {
	Kind, Name, ValuesKey, TargetPath string
	Optional                          bool
}

type helmRelease struct {
	header
	Spec struct {
		fluxCommon
		Chart                                  struct{ Spec chartSpec }
		ChartRef                               field[reference]
		ReleaseName, StorageNamespace, Timeout field[string]
		MaxHistory                             field[int]
		Values                                 field[values]
		ValuesFrom                             field[[]valuesReference]
		PostRenderers                          field[[]struct {
			Kustomize struct {
				Patches []changev1alpha1.KustomizePatch
			}
		}]
		DriftDetection struct {
			Mode   field[string]
			Ignore field[[]fluxIgnore]
		}
		Install struct {
			helmAction
			CreateNamespace, SkipCRDs field[bool]
		}
		Upgrade helmAction
		Test    struct {
			Enable  field[bool]
			Timeout field[string]
		}
	}
}

// maxReleaseName is Helm's limit.
const maxReleaseName = 53

func (f *fluxCluster) readRelease(declared declaredRelease, release *helmRelease) error {
	o, spec, d := declared.origin, release.Spec, &delivery{}
	f.readCommon(o, spec.fluxCommon, d)
	parent := f.outputs[o.parent]
	if err := f.readChart(o, d, release, parent); err != nil {
		return err
	}
	helm, target := d.git.Helm, spec.TargetNamespace.get()
	if helm.ReleaseName = cmp.Or(spec.ReleaseName.get(), strings.TrimPrefix(target+"-"+o.name, "-")); len(helm.ReleaseName) > maxReleaseName {
		helm.ReleaseName = fmt.Sprintf("%s-%.6x", helm.ReleaseName[:maxReleaseName-13], sha256.Sum256([]byte(helm.ReleaseName))) // as Flux does
	}
	// The agent finds the records in Flux's storage namespace, and creates the Space's own namespace in any case.
	spec.StorageNamespace.get()
	d.namespace = cmp.Or(target, o.namespace)
	setServiceAccount(o, d, spec.ServiceAccountName.get())
	if creates := spec.Install.CreateNamespace.get(); d.namespace != cmp.Or(target, o.namespace) {
		helm.TargetNamespace, helm.CreateNamespace = target, creates
	}
	if d.namespace == fluxSystem {
		o.note("it is installed in flux-system, so run flux uninstall with --keep-namespace")
	}
	if parent != nil {
		d.healthRules = append(d.healthRules, parent.healthRules...)
		parent.variables.report(o, []object{declared.obj})
	}
	f.readValues(o, d, release, parent)
	readActions(o, d, release)
	for _, renderer := range spec.PostRenderers.get() {
		helm.Patches = append(helm.Patches, postRenderPatches(renderer.Kustomize.Patches...)...)
	}
	if common := spec.CommonMetadata.get(); len(common.Labels)+len(common.Annotations) > 0 {
		helm.Patches = append(helm.Patches, postRenderPatches(metadataPatch(common.Labels, common.Annotations))...)
	}
	o.deliver(d)
	return nil
}

// postRenderPatches lets patches with a target match nothing, and keeps them from hooks, as for a post-renderer of Helm.
func postRenderPatches(patches ...changev1alpha1.KustomizePatch) (converted []corev1alpha1.HelmPatch) {
	for _, patch := range patches {
		next := corev1alpha1.HelmPatch{Patch: patch.Patch, Target: patch.Target.DeepCopy(), Options: patch.Options, Optional: patch.Target != nil}
		if next.Target != nil {
			next.Target.AnnotationSelector = strings.TrimPrefix(next.Target.AnnotationSelector+",!helm.sh/hook", ",")
		}
		converted = append(converted, next)
	}
	return converted
}

func (f *fluxCluster) readChart(o *origin, d *delivery, release *helmRelease, parent *kustomizationOutput) error {
	var chart chartSource
	if release.Spec.ChartRef.isSet() {
		chart.source = release.Spec.ChartRef.get().from(o)
	} else {
		chart = release.Spec.Chart.Spec.read(o)
	}
	if chart.source.Kind == "HelmChart" {
		if s := f.source(o, chart.source); s != nil {
			chart = s.chart
		}
	}
	switch chart.source.Kind {
	case "":
		return errors.New("it names no chart: if it is a patch, import the kustomization that applies it")
	case "HelmRepository", "OCIRepository", "HelmChart":
	default:
		return f.readChartInGit(o, d, chart)
	}
	s := f.source(o, chart.source)
	if s == nil || s.url == "" {
		return fmt.Errorf("the input has no valid %s: pass its file too", chart.source)
	}
	d.git, d.isLocal = f.checkoutSource(), true
	if parent != nil { // the hub needs a repository to follow, even if it reads no file there
		d.git = *parent.git.DeepCopy()
		d.git.Directory, d.git.Build = "", nil
	}
	d.git.Helm = &changev1alpha1.GitHelm{}
	f.remoteChart(d.git.Helm, s.url, chart.name, cmp.Or(chart.version, s.version))
	if s.kind == "OCIRepository" {
		o.note("Flux appends the digest to the version of a chart from an OCIRepository. Labels such as helm.sh/chart lose it, which restarts pods that have them")
		if s.version == "" || s.version == "latest" {
			o.gap("%s names no version: set spec.git.helm.version", s.origin)
		}
	}
	if s.digest != "" {
		d.set("digest", s.digest)
	}
	if slices.ContainsFunc(chart.valuesFiles, func(name string) bool { return path.Clean(name) != "values.yaml" }) {
		o.gap("spec.chart.spec.valuesFiles are inside the chart: commit copies, and name them in spec.git.helm.valuesFiles")
	}
	for property, secret := range map[string]string{"credentialsSecretRef": s.secret, "caSecretRef": s.certificates} {
		if secret != "" {
			d.set(property, values{"name": secret})
		}
	}
	if secret := cmp.Or(s.secret, s.certificates); secret != "" {
		o.note("its namespace on the clusters needs the Secret %s of %s, with the keys username and password, or ca.crt", secret, s.origin)
	}
	if s.secret != "" && dependency.IsRange(d.git.Helm.Version) {
		d.git.Dependencies = &changev1alpha1.DependencyAccess{Credentials: []changev1alpha1.DependencyCredentials{{
			URL: cmp.Or(d.git.Helm.Repository, d.git.Helm.Chart), SecretRef: packagev1alpha1.SecretRef{Name: s.secret},
		}}}
		o.note("the hub resolves its range of versions, so create the Secret %s there too", s.secret)
	}
	return nil
}

func (f *fluxCluster) readChartInGit(o *origin, d *delivery, chart chartSource) error {
	if err := f.locateSource(o, d, chart.source, chart.name); err != nil {
		return err
	}
	d.git.Helm = &changev1alpha1.GitHelm{}
	defaults := path.Join(d.git.Directory, "values.yaml")
	for _, name := range chart.valuesFiles {
		name, err := inRepository(name)
		switch {
		case err != nil:
			return err
		case chart.source.Kind != "GitRepository" || chart.mayLackValues && !d.isLocal:
			o.gap("the values file %s cannot be found: add it to spec.git.helm.valuesFiles", name)
		case chart.mayLackValues && !f.repository.isFile(name):
			o.note("the values file %s does not exist, and is left out", name)
		default:
			d.git.Helm.ValuesFiles = append(d.git.Helm.ValuesFiles, name)
		}
	}
	if len(chart.valuesFiles) > 0 && !slices.Contains(d.git.Helm.ValuesFiles, defaults) {
		o.note("its values files are merged into the chart's values.yaml, whereas Flux replaces that")
	}
	return nil
}

// readValues follows Flux's precedence: valuesFrom in order, then values, and then the entries with a targetPath.
func (f *fluxCluster) readValues(o *origin, d *delivery, release *helmRelease, parent *kustomizationOutput) {
	for i, from := range release.Spec.ValuesFrom.get() {
		source, key := reference{Kind: from.Kind, Name: from.Name}.from(o), cmp.Or(from.ValuesKey, "values.yaml")
		text, isKnown := f.data[source][key]
		switch fieldPath := fmt.Sprintf("spec.valuesFrom[%d]", i); {
		case from.TargetPath != "": // it is set last
		case from.Kind == "Secret":
			o.gap("%s: the values in %s are not copied. Give each its own key there, and read it with fromSource", fieldPath, source)
		case !isKnown && from.Optional:
			o.note("the repository does not have the optional %s, so its values are left out", source)
		case !isKnown:
			o.gap("%s: the repository does not have %s. Commit its values, and add the file to spec.git.helm.valuesFiles", fieldPath, source)
		default:
			if file := f.fileWith(text, parent, d); file != "" && d.values == nil {
				d.git.Helm.ValuesFiles = append(d.git.Helm.ValuesFiles, file)
			} else if parsed, err := parseValues(source.String(), text); err != nil {
				o.gap("%s: %v", fieldPath, err)
			} else {
				d.values = merged(d.values, parsed)
				o.note("the values of %s are copied, so edit them in the Space from now on", source)
				f.reportVariables(o, parent, source)
			}
		}
	}
	d.values = merged(d.values, release.Spec.Values.get())
	for i, from := range release.Spec.ValuesFrom.get() {
		if from.TargetPath != "" {
			readTargetPath(o, d, from, fmt.Sprintf("spec.valuesFrom[%d]", i))
		}
	}
}

// readTargetPath lets the agent read one value on the cluster.
func readTargetPath(o *origin, d *delivery, from valuesReference, fieldPath string) {
	directive := values{"fromSource": values{"kind": from.Kind, "name": from.Name, "path": cmp.Or(from.ValuesKey, "values.yaml")}}
	switch err := strvals.ParseJSON(from.TargetPath+"="+string(toJSON(directive)), d.values); {
	case err != nil:
		o.gap("%s: the targetPath %s is not valid for these values", fieldPath, from.TargetPath)
	case d.namespace != o.namespace:
		o.gap("%s: fromSource reads %s %s in namespace %s, so copy it there", fieldPath, from.Kind, from.Name, d.namespace)
	case strings.Contains(from.TargetPath, "[") && len(d.git.Helm.ValuesFiles) > 0:
		o.gap("%s sets one item of a list, and would replace the list of a values file: write the whole list", fieldPath)
	}
	o.note("values from a targetPath are read with fromSource, as strings, and their ConfigMap or Secret must exist")
}

// reportVariables looks for variables without a value in a ConfigMap of the same Kustomization.
func (f *fluxCluster) reportVariables(o *origin, parent *kustomizationOutput, source reference) {
	if parent != nil {
		if i := slices.IndexFunc(parent.objects, func(obj object) bool { return obj.kind == source.Kind && obj.name == source.Name }); i >= 0 {
			parent.variables.report(o, parent.objects[i:i+1])
		}
	}
}

// fileWith returns the file that a Kustomization has generated some values from, if the delivery can refer to it.
func (f *fluxCluster) fileWith(text string, parent *kustomizationOutput, d *delivery) string {
	if parent == nil || parent.git.Repo != d.git.Repo || parent.git.Branch != d.git.Branch || parent.git.Semver != d.git.Semver || strings.Contains(text, "${") {
		return ""
	}
	for _, name := range slices.Sorted(maps.Keys(parent.used)) {
		if data, isRead := f.repository.cache[name]; isRead && data == text {
			return name
		}
	}
	return ""
}

// parseValues keeps numbers as they are written. Its errors quote no value.
func parseValues(name, text string) (values, error) {
	if _, err := manifestset.ParseValues(name, text); errors.As(err, new(manifestset.EncryptedError)) || len(text) > content.MaxSize {
		return nil, err
	} else if err != nil {
		return nil, fmt.Errorf("%s is not a valid map of values, or is too large", name)
	}
	parsed := values{}
	encoded, err := yaml.YAMLToJSON([]byte(text))
	if err == nil {
		err = unmarshal(encoded, &parsed)
	}
	return parsed, err
}

// readActions converts the settings of Helm's actions.
func readActions(o *origin, d *delivery, release *helmRelease) {
	spec := release.Spec
	install, upgrade := spec.Install, spec.Upgrade
	d.setIf("skipCRDs", slices.Contains([]bool{install.CRDs.get() == "Skip", install.SkipCRDs.get()}, true))
	if upgrade.CRDs.get() != "CreateReplace" && d.properties["skipCRDs"] == nil {
		d.set("upgradeCRDs", false)
	}
	d.setIf("skipSchemaValidation", slices.Contains([]bool{install.DisableSchemaValidation.get(), upgrade.DisableSchemaValidation.get()}, true))
	if d.setIf("disableHooks", upgrade.DisableHooks.get()); install.DisableHooks.get() != upgrade.DisableHooks.get() {
		o.note("the property disableHooks applies to all actions, and has the setting of spec.upgrade")
	}
	if timeout := spec.Timeout.get(); timeout != "" {
		d.set("timeout", timeout)
	}
	if history := spec.MaxHistory.get(); history > 0 {
		d.set("maxHistory", history)
	} else if spec.MaxHistory.isSet() {
		o.note("the history of a release is limited, by the property maxHistory")
	}
	if spec.DriftDetection.Mode.get() != "enabled" {
		d.set("correctDrift", false)
	}
	d.ignoreFields = ignoreRules(o, "spec.driftDetection.ignore", spec.DriftDetection.Ignore.get())
	if d.git.Helm.Test = spec.Test.Enable.get(); spec.Test.Timeout.get() != "" && d.git.Helm.Test {
		if err := unmarshal(toJSON(spec.Test.Timeout.get()), &d.git.Helm.TestTimeout); err != nil {
			d.git.Helm.TestTimeout = nil
			o.gap("spec.test.timeout is not a duration")
		}
	}
}
