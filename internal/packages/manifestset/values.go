package manifestset

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chartutil"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"

	"wheelwright.dev/wheelwright/internal/packages/content"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/directive"
)

const (
	// optionalPrefix marks an entry of valuesFiles whose file need not exist.
	optionalPrefix = "optional:"
	// maxReferences bounds the ways in which a file name can match an entry.
	maxReferences = 3
	// maxValuesBytes is the size limit of a component's properties.
	maxValuesBytes = 1 << 20
)

var reference = regexp.MustCompile(`\$\{([^{}]*)\}`)

// valuesEntry is one entry of valuesFiles.
type valuesEntry struct {
	written    string
	isOptional bool
	// texts are the literal parts of its path in the package, and keys the cluster's values between them.
	texts, keys []string
}

// parseValuesEntry reads an entry that is relative to a directory.
func parseValuesEntry(dir, written string) (valuesEntry, error) {
	name, isOptional := strings.CutPrefix(written, optionalPrefix)
	entry := valuesEntry{written: name, isOptional: isOptional}
	// Label keys can have slashes, which cleaning the path must not see.
	masked := reference.ReplaceAllStringFunc(name, func(found string) string {
		entry.keys = append(entry.keys, found[len("${"):len(found)-len("}")])
		return "\x00"
	})
	entry.texts = strings.Split(path.Join(dir, masked), "\x00")
	isLabel := func(key string) bool {
		label, has := strings.CutPrefix(key, directive.LabelPrefix)
		return has && len(validation.IsQualifiedName(label)) == 0
	}
	isName := func(key string) bool { return key == directive.ClusterName }
	problem := ""
	switch {
	case name == "" || path.IsAbs(name) || name != strings.TrimSpace(name) || len(entry.texts) != len(entry.keys)+1:
		problem = "name a file, relative to the directory of the base"
	case strings.Contains(masked, "${") || slices.ContainsFunc(entry.keys, func(key string) bool { return !isName(key) && !isLabel(key) }):
		problem = "a name can refer only to ${name} and ${labels.KEY} of the cluster"
	case slices.ContainsFunc(entry.keys, isName) && slices.ContainsFunc(entry.keys, isLabel):
		problem = "use either ${name} or labels in one name"
	case len(entry.keys) > maxReferences:
		problem = fmt.Sprintf("a name can have at most %d references", maxReferences)
	default:
		return entry, nil
	}
	return entry, fmt.Errorf("valuesFiles has %q: %s", written, problem)
}

// searchPath returns the file, or the directory that contains all possible matches.
func (e valuesEntry) searchPath() string {
	if len(e.keys) == 0 {
		return e.texts[0]
	}
	return path.Dir(e.texts[0] + "x")
}

// match returns each set of cluster values with which the entry names a file.
func (e valuesEntry) match(name string) (found []map[string]string) {
	var try func(i int, rest string, known map[string]string)
	try = func(i int, rest string, known map[string]string) {
		rest, has := strings.CutPrefix(rest, e.texts[i])
		if has && i == len(e.keys) && rest == "" {
			found = append(found, known)
		}
		if !has || i == len(e.keys) {
			return
		}
		for end := 1; end <= min(len(rest), validation.LabelValueMaxLength); end++ {
			value := rest[:end]
			if strings.HasPrefix(rest[end:], e.texts[i+1]) && cmp.Or(known[e.keys[i]], value) == value && len(validation.IsValidLabelValue(value)) == 0 {
				next := maps.Clone(known)
				next[e.keys[i]] = value
				try(i+1, rest[end:], next)
			}
		}
	}
	try(0, name, map[string]string{})
	return found
}

// values is one values file, for the clusters that the override selects.
type values struct {
	file       string
	override   corev1alpha1.Override
	properties []byte
}

// readValues reads the files that entries name, in the order in which they apply.
func readValues(files content.Files, dir string, entries []string) ([]values, error) {
	var all []values
	for _, written := range entries {
		entry, err := parseValuesEntry(dir, written)
		if err != nil {
			return nil, err
		}
		before := len(all)
		for _, name := range files.Paths() {
			for _, cluster := range entry.match(name) {
				file := values{file: name, override: entry.overrideFor(cluster)}
				parsed, err := ParseValues(name, files[name])
				if err == nil {
					file.properties, err = json.Marshal(map[string]chartutil.Values{"values": parsed})
				}
				if err != nil {
					return nil, err
				}
				all = append(all, file)
			}
		}
		if len(all) == before && !entry.isOptional {
			return nil, fmt.Errorf("the package has no values file %s: commit it, or write %q in valuesFiles", path.Join(dir, entry.written), optionalPrefix+entry.written)
		}
	}
	return all, nil
}

// overrideFor returns an empty override for the clusters with these values.
func (e valuesEntry) overrideFor(cluster map[string]string) (override corev1alpha1.Override) {
	if len(cluster) > 0 && !e.isOptional {
		override.RequiredValuesFile = e.written
	}
	for key, value := range cluster {
		if key == directive.ClusterName {
			override.Clusters = []string{value}
			continue
		}
		override.ClusterSelector = metav1.AddLabelToSelector(cmp.Or(override.ClusterSelector, &metav1.LabelSelector{}), strings.TrimPrefix(key, directive.LabelPrefix), value)
	}
	return override
}

// ParseValues reads a values file. It rejects one that exceeds the limits, or that SOPS has encrypted.
func ParseValues(name, text string) (chartutil.Values, error) {
	if len(text) > maxValuesBytes {
		return nil, fmt.Errorf("the values file %s has %d bytes, and the limit is %d", name, len(text), maxValuesBytes)
	}
	if err := new(content.Limits).Check(name, text); err != nil {
		return nil, err
	}
	parsed, err := chartutil.ReadValues([]byte(text))
	if err != nil {
		return nil, fmt.Errorf("reading the values in %s: %w", name, err)
	}
	return parsed, CheckValues(name, parsed)
}

// AddValues applies the values files to the only component of type helm. They become overrides of its Application, which the hub
// resolves for each cluster.
func (s *Selection) AddValues(apps []*corev1alpha1.Application) error {
	if len(s.values) == 0 {
		return nil
	}
	var app *corev1alpha1.Application
	var names []string
	for _, other := range apps {
		for _, component := range other.Spec.Components {
			if path.Base(component.Type) == "helm" {
				app, names = other, append(names, component.Name)
			}
		}
	}
	switch {
	case len(names) == 0:
		return fmt.Errorf("valuesFiles names %s, but there is no chart or component of type helm: remove valuesFiles, set path to a chart, or set spec.git.helm.chart", s.values[0].file)
	case len(names) > 1:
		return fmt.Errorf("valuesFiles applies to one component of type helm, and there are %s: use overrides, or one Space for each chart", Enumerate(names))
	}
	for _, file := range s.values {
		override := *file.override.DeepCopy()
		override.Components = []corev1alpha1.ComponentOverride{{Name: names[0], Properties: &runtime.RawExtension{Raw: file.properties}}}
		app.Spec.Overrides = append(app.Spec.Overrides, override)
	}
	return nil
}
