package reader

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes/scheme"
)

// Assumptions replace the cluster in a preview.
type Assumptions struct {
	KubeVersion string
	IsUpgrade   bool
	// Alternative varies everything else that depends on the cluster: optional APIs are served, and the time and
	// revision differ. Output that differs between previews with and without it is unpredictable.
	Alternative bool
	// Strict assumes that lookup finds nothing, as helm template does. Preview.Lookups and Preview.Lenient are then never set.
	Strict bool
}

// Preview is a chart that was rendered without a cluster.
type Preview struct {
	Name, Version string
	Documents     []Document
	// Lookups are the templates that called lookup, which found nothing.
	Lookups []string
	// Lenient is set if the chart renders only with required and fail turned off, because they may depend on lookup.
	Lenient bool
	// InvalidCRDs is why a file of a crds directory cannot be read, or "". It does not matter to a release that skips CRDs.
	InvalidCRDs string
	// Unmet is why the agent would reject these documents, or "": a patch matches none of them, or none is a test.
	Unmet string
}

// Document is one object of a chart.
type Document struct {
	JSON []byte
	// Template is empty for an object of a crds directory.
	Template string
	// Hooks are the events at which it runs, if it is a hook.
	Hooks []string
}

// Preview renders a chart as an install or an upgrade would. Schemas that refer to other documents are not validated.
func (w Workers) Preview(ctx context.Context, key string, chart Chart, trial Trial, assumed Assumptions) (Preview, error) {
	req, err := trial.request(chart, &assumed)
	if err != nil {
		return Preview{}, err
	}
	resp, err := w.call(ctx, key, "the chart", req)
	return resp.Preview, err
}

// Preview is Workers.Preview in this process, without limits on time and memory. Use it only for the caller's own charts.
func (c Chart) Preview(trial Trial, assumed Assumptions) (Preview, error) {
	req, err := trial.request(c, &assumed)
	if err != nil {
		return Preview{}, err
	}
	return req.preview()
}

func (r request) preview() (Preview, error) {
	loaded, values, err := r.load()
	if err != nil {
		return Preview{}, err
	}
	if r.Validate {
		if result := validate(loaded, values, nil); result.Invalid != "" {
			return Preview{}, fmt.Errorf("%w: %s", ErrSchema, result.Invalid)
		}
	}
	out := Preview{Name: loaded.Name(), Version: loaded.Metadata.Version}
	rendered, err := r.render(loaded, values, &out)
	if err != nil {
		return out, err
	}
	maps.DeleteFunc(rendered, func(name, _ string) bool { return isNotes(name) })
	output, err := sortManifests(rendered)
	hooks, manifests := output.hooks, output.manifests
	if err == nil {
		hooks, err = r.patchPreview(manifests, hooks, &out)
	}
	for _, crd := range loaded.CRDObjects() {
		if err := out.add(string(crd.File.Data), "", nil); err != nil {
			out.InvalidCRDs = fmt.Sprintf("reading %s: %v", crd.Filename, err)
		}
	}
	for _, manifest := range manifests {
		if object, isParsed := output.objects[manifest.Content]; isParsed {
			out.Documents = append(out.Documents, Document{JSON: object, Template: manifest.Name})
		} else if failed := out.add(manifest.Content, manifest.Name, nil); failed != nil {
			err = errors.Join(err, failed)
		}
	}
	for _, hook := range hooks {
		var events []string
		for _, event := range hook.Events {
			events = append(events, event.String())
		}
		err = errors.Join(err, out.add(hook.Manifest, hook.Path, events))
	}
	return out, err
}

func isNotes(template string) bool { return strings.HasSuffix(template, "NOTES.txt") }

func (p *Preview) add(manifest, template string, hooks []string) error {
	objects, err := decodeManifest(manifest)
	for _, object := range objects {
		if len(object) > 0 && string(object) != "null" && string(object) != "{}" {
			p.Documents = append(p.Documents, Document{object, template, hooks})
		}
	}
	return err
}

func (r request) render(loaded *chart.Chart, values map[string]any, out *Preview) (map[string]string, error) {
	version, err := chartutil.ParseKubeVersion(r.Assumed.KubeVersion)
	if err != nil {
		return nil, fmt.Errorf("reading the Kubernetes version %q: %w", r.Assumed.KubeVersion, err)
	}
	if constraint := loaded.Metadata.KubeVersion; constraint != "" && !chartutil.IsCompatibleRange(constraint, version.String()) {
		return nil, fmt.Errorf("it requires Kubernetes %s, and the cluster has %s", constraint, version)
	}
	capabilities := &chartutil.Capabilities{KubeVersion: *version, APIVersions: stableAPIs(), HelmVersion: chartutil.DefaultCapabilities.HelmVersion}
	options := chartutil.ReleaseOptions{Name: r.Release, Namespace: r.Namespace, Revision: 1, IsInstall: !r.Assumed.IsUpgrade, IsUpgrade: r.Assumed.IsUpgrade}
	if options.IsUpgrade {
		options.Revision = 2
	}
	if r.Assumed.Alternative && options.IsUpgrade {
		options.Revision++
	}
	eachTemplate(loaded, func(name string, file *chart.File) {
		if r.Assumed.Alternative {
			capabilities.APIVersions = append(capabilities.APIVersions, optionalAPIs(file.Data)...)
			file.Data = shiftNow(file.Data)
		}
		if !r.Assumed.Strict && !strings.HasPrefix(path.Base(name), "_") {
			file.Data = fmt.Appendf(nil, `{{$_ := lookup %q %q "" "-"}}%s{{$_ := lookup %q "" "" "-"}}`, enter, name, file.Data, leave)
		}
	})
	if r.Assumed.Strict {
		return renderer{release: options, capabilities: capabilities}.render(loaded, values)
	}
	cluster := &emptyCluster{lookups: map[string]bool{}}
	rendered, err := renderer{release: options, capabilities: capabilities, cluster: cluster}.render(loaded, values)
	if out.Lenient = err != nil && len(cluster.lookups) > 0; out.Lenient {
		rendered, err = renderer{release: options, capabilities: capabilities, lenient: true}.render(loaded, values)
	}
	out.Lookups = slices.DeleteFunc(slices.Sorted(maps.Keys(cluster.lookups)), isNotes)
	return rendered, err
}

func eachTemplate(chrt *chart.Chart, do func(name string, file *chart.File)) {
	for i, file := range chrt.Templates {
		chrt.Templates[i] = &chart.File{Name: file.Name, Data: file.Data} // the aliases of a subchart share their files
		do(path.Join(chrt.ChartFullPath(), file.Name), chrt.Templates[i])
	}
	for _, dependency := range chrt.Dependencies() {
		dependency.Templates = slices.Clone(dependency.Templates)
		eachTemplate(dependency, do)
	}
}

var (
	stableVersion = regexp.MustCompile(`^v\d+$`)
	quotedAPI     = regexp.MustCompile(`"(([a-z0-9-]+(?:\.[a-z0-9-]+)+)/v\d[a-z0-9]*(?:/[A-Za-z0-9]+)?)"`)
	action        = regexp.MustCompile(`(?s)\{\{.*?\}\}`)
	nowCall       = regexp.MustCompile(`([\s({=])now([\s|)}])`)
)

// stableAPIs returns the APIs that every cluster serves, with and without kinds, as in Helm's discovery.
func stableAPIs() chartutil.VersionSet {
	served := map[string]bool{"apiextensions.k8s.io/v1": true, "apiextensions.k8s.io/v1/CustomResourceDefinition": true, "apiregistration.k8s.io/v1": true}
	for kind := range scheme.Scheme.AllKnownTypes() {
		if stableVersion.MatchString(kind.Version) {
			served[kind.GroupVersion().String()], served[kind.GroupVersion().String()+"/"+kind.Kind] = true, true
		}
	}
	return slices.Sorted(maps.Keys(served))
}

// optionalAPIs returns the non-Kubernetes APIs that a template mentions.
func optionalAPIs(template []byte) (apis []string) {
	for _, match := range quotedAPI.FindAllSubmatch(template, -1) {
		if !scheme.Scheme.IsGroupRegistered(string(match[2])) {
			apis = append(apis, string(match[1]))
		}
	}
	return apis
}

func shiftNow(template []byte) []byte {
	return action.ReplaceAllFunc(template, func(text []byte) []byte { return nowCall.ReplaceAll(text, []byte("${1}(now.AddDate 1 1 1)${2}")) })
}

// Helm's engine does not expose which template calls a function, so each template signals its start and end with a
// lookup of these versions.
const enter, leave = "wheelwright/enter", "wheelwright/leave"

// emptyCluster has no objects, and records which templates look for one.
type emptyCluster struct {
	dynamic.NamespaceableResourceInterface
	// running are the template that is being rendered, and the files that it includes.
	running []string
	lookups map[string]bool
}

// GetClientFor implements engine.ClientProvider.
func (c *emptyCluster) GetClientFor(apiVersion, kind string) (dynamic.NamespaceableResourceInterface, bool, error) {
	switch apiVersion {
	case enter:
		c.running = append(c.running, kind)
	case leave:
		c.running = c.running[:max(len(c.running)-1, 0)]
	default:
		for _, template := range c.running {
			c.lookups[template] = true
		}
	}
	return c, false, nil
}

// Get implements dynamic.ResourceInterface.
func (c *emptyCluster) Get(_ context.Context, name string, _ metav1.GetOptions, _ ...string) (*unstructured.Unstructured, error) {
	return nil, apierrors.NewNotFound(schema.GroupResource{}, name)
}

// List implements dynamic.ResourceInterface.
func (c *emptyCluster) List(context.Context, metav1.ListOptions) (*unstructured.UnstructuredList, error) {
	return &unstructured.UnstructuredList{}, nil
}
