package peerimport

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/directive"
)

// maxGenerated bounds the results of one generator.
const maxGenerated = 5000

type gitPath struct {
	Path    string
	Exclude bool
}

type generator struct {
	List field[struct {
		Elements     []values
		ElementsYAML string
	}]
	Clusters field[struct {
		Selector metav1.LabelSelector
		Values   values
	}]
	Git field[struct {
		RepoURL, Revision, PathParamPrefix string
		Directories, Files                 []gitPath
		Values                             values
	}]
	Matrix field[struct{ Generators []generator }]
	Merge  field[struct {
		Generators []generator
		MergeKeys  []string
	}]
	Selector field[metav1.LabelSelector]
}

// parameters are one result of a generator. They are nested for Go templates, and otherwise flat.
type parameters struct {
	values values
	// clusters selects the clusters for the placeholders. It is nil without placeholders.
	clusters *selection
}

// generate runs a generator. outer are the parameters of the first generator of a matrix, which the second can refer to.
func (r setReader) generate(ctx context.Context, g generator, outer values, depth int) (all []parameters, err error) {
	switch {
	case depth > 2:
		return nil, errors.New("its generators are nested too deeply")
	case g.List.isSet():
		all, err = r.fromList(ctx, g, outer)
	case g.Clusters.isSet():
		all, err = r.fromClusters(ctx, g, outer)
	case g.Git.isSet():
		all, err = r.fromGit(ctx, g, outer)
	case g.Matrix.isSet():
		all, err = r.fromMatrix(ctx, g.Matrix.get().Generators, depth)
	case g.Merge.isSet():
		all, err = r.fromMerge(ctx, g.Merge.get().Generators, g.Merge.get().MergeKeys, depth)
	}
	if len(all) > maxGenerated {
		return nil, fmt.Errorf("a generator has more than %d results", maxGenerated)
	}
	if err != nil || !g.Selector.isSet() {
		return all, err
	}
	filter := g.Selector.get()
	selector, err := metav1.LabelSelectorAsSelector(&filter)
	if err != nil {
		return nil, fmt.Errorf("the selector of a generator is invalid: %w", err)
	}
	if slices.ContainsFunc(all, func(p parameters) bool { return p.clusters != nil }) {
		return nil, fmt.Errorf("a selector filters the results of a cluster generator: %s", adviceManagedClusters)
	}
	return slices.DeleteFunc(all, func(p parameters) bool {
		set := labels.Set{}
		for key, value := range flattened("", p.values) {
			set[key] = fmt.Sprint(value)
		}
		return !selector.Matches(set)
	}), nil
}

func flattened(prefix string, value any) values {
	flat := values{}
	switch value := value.(type) {
	case values:
		for key, field := range value {
			maps.Copy(flat, flattened(prefix+key+".", field))
		}
	case []any:
		for i, item := range value {
			maps.Copy(flat, flattened(fmt.Sprintf("%s%d.", prefix, i), item))
		}
	default:
		flat[strings.TrimSuffix(prefix, ".")] = value
	}
	return flat
}

// shaped returns nested parameters in the form that the templates need.
func (r setReader) shaped(nested values) values {
	if r.isGo {
		return nested
	}
	return flattened("", nested)
}

// renderField renders the templates in a generator field.
func renderField[T any](ctx context.Context, r setReader, value T, p values) (result T, err error) {
	if p == nil {
		return value, nil
	}
	rendered, err := r.render(ctx, toJSON(value), p)
	if err == nil {
		err = unmarshal(rendered, &result)
	}
	return result, err
}

// withValues adds the field values of a generator, which can refer to the other parameters.
func (r setReader) withValues(ctx context.Context, p parameters, extra, outer values) (parameters, error) {
	if r.isGo && p.clusters != nil {
		if err := checkPlain(extra, nil); err != nil {
			return p, err
		}
	}
	extra, err := renderField(ctx, r, extra, merged(outer, p.values))
	if len(extra) > 0 {
		p.values = merged(p.values, r.shaped(values{"values": extra}))
	}
	return p, err
}

func (r setReader) fromList(ctx context.Context, g generator, outer values) ([]parameters, error) {
	list, err := renderField(ctx, r, g.List.get(), outer)
	if err != nil {
		return nil, err
	}
	elements, err := decodeElements("elementsYaml", list.ElementsYAML)
	var all []parameters
	for _, element := range slices.Concat(list.Elements, elements) {
		all = append(all, parameters{values: r.shaped(element)})
	}
	return all, err
}

// decodeElements reads a list of maps, or one map.
func decodeElements(name, text string) ([]values, error) {
	if err := new(content.Limits).Check(name, text); err != nil {
		return nil, err
	}
	var list []values
	var single values
	encoded, err := yaml.YAMLToJSON([]byte(text))
	switch {
	case err == nil && unmarshal(encoded, &list) == nil:
		return list, nil
	case err == nil && unmarshal(encoded, &single) == nil:
		return []values{single}, nil
	}
	return nil, fmt.Errorf("%s is not a valid map or list of maps", name)
}

func serverOf(cluster *clusterv1.ManagedCluster) string {
	if configs := cluster.Spec.ManagedClusterClientConfigs; len(configs) > 0 && configs[0].URL != "" {
		return strings.TrimSuffix(configs[0].URL, "/")
	}
	return "https://" + cluster.Name + ".invalid"
}

func withLabel(key, value string) selection {
	return selection{requirements: []metav1.LabelSelectorRequirement{{Key: key, Operator: metav1.LabelSelectorOpIn, Values: []string{value}}}}
}

// metadataKey matches the references to a cluster's labels and annotations in the JSON of an ApplicationSet.
var metadataKey = regexp.MustCompile(`metadata\.(labels|annotations)(?:\.([\w./-]*\w)|\s+\\"([\w./-]+)\\")`)

// fromClusters returns one result per cluster if the fleet is known, and otherwise a single result with placeholders.
func (r setReader) fromClusters(ctx context.Context, g generator, outer values) ([]parameters, error) {
	selector, err := renderField(ctx, r, g.Clusters.get().Selector, outer)
	if err != nil {
		return nil, err
	}
	const secretType = "argocd.argoproj.io/secret-type" // all of Argo CD's clusters have it
	clusters, err := selecting(selector)
	if err != nil {
		return nil, err
	}
	clusters.requirements = slices.DeleteFunc(clusters.requirements, func(requirement metav1.LabelSelectorRequirement) bool { return requirement.Key == secretType })
	result := func(name, server string, pairs map[string]values) values {
		return r.shaped(values{"name": name, "nameNormalized": name, "server": server, "project": "", "metadata": values{"labels": pairs["labels"], "annotations": pairs["annotations"]}})
	}
	var all []parameters
	if r.ManagedClusters == nil {
		pairs := map[string]values{"labels": {}, "annotations": {}}
		for _, match := range metadataKey.FindAllStringSubmatch(r.set.text, -1) {
			pairs[match[1]][match[2]+match[3]] = placeholder(match[1] + "." + match[2] + match[3])
		}
		all = []parameters{{result(placeholder(directive.ClusterName), placeholder(serverKey), pairs), &clusters}}
	}
	for i := range r.ManagedClusters {
		if cluster := &r.ManagedClusters[i]; clusters.matches(cluster) {
			pairs := map[string]values{"labels": {}, "annotations": {}}
			for kind, entries := range map[string]map[string]string{"labels": cluster.Labels, "annotations": cluster.Annotations} {
				for key, value := range entries {
					pairs[kind][key] = value
				}
			}
			all = append(all, parameters{values: result(cluster.Name, serverOf(cluster), pairs)})
			r.set.note(noteListed)
		}
	}
	for i := 0; i < len(all) && err == nil; i++ {
		all[i], err = r.withValues(ctx, all[i], g.Clusters.get().Values, outer)
	}
	return all, err
}

func (r setReader) fromGit(ctx context.Context, g generator, outer values) ([]parameters, error) {
	git := g.Git.get()
	extra := git.Values
	git.Values = nil
	git, err := renderField(ctx, r, git, outer)
	if err != nil {
		return nil, err
	}
	source, patterns := changev1alpha1.GitSource{Repo: r.withoutCredentials(git.RepoURL)}, slices.Concat(git.Directories, git.Files)
	if placeholders.Match(toJSON(git)) {
		return nil, fmt.Errorf("its git generator depends on the cluster: %s", adviceManagedClusters)
	}
	isFiles, candidates := len(git.Files) > 0, r.repository.listedDirs
	if isFiles {
		candidates = r.repository.listedFiles
	}
	var matched []string
	for _, name := range candidates {
		if (isFiles || !strings.Contains("/"+name, "/.")) && name != "." && isMatched(patterns, name, isFiles) {
			matched = append(matched, name)
		}
	}
	if !r.isCheckoutRepo(source.Repo, matched[:min(len(matched), 1)]...) {
		return nil, fmt.Errorf("its git generator reads %s: run wheel import in a checkout of that, and pass this file", source.Repo)
	}
	if !slices.Contains([]string{"", "HEAD", "main", "master", r.repository.branch}, git.Revision) {
		r.set.note("its git generator follows %s, and was run on the files of this checkout", git.Revision)
	}
	r.set.note("its git generator was run once, so a new directory or file needs a new Space")
	var all []parameters
	for _, name := range matched {
		elements := []values{{}}
		if isFiles {
			text, err := r.repository.read(name)
			if err == nil {
				elements, err = decodeElements(name, text)
			}
			if err != nil {
				return nil, err
			}
		}
		for _, element := range elements {
			p, err := r.withValues(ctx, parameters{values: merged(r.shaped(element), r.pathParameters(git.PathParamPrefix, name, isFiles))}, extra, outer)
			if all = append(all, p); err != nil || len(all) > maxGenerated {
				return all, err
			}
		}
	}
	return all, nil
}

// isMatched reports whether name matches the patterns. Exclusions win. In file patterns, * also matches slashes, as in
// git.
func isMatched(patterns []gitPath, name string, isFile bool) (matches bool) {
	for _, pattern := range patterns {
		text := strings.TrimPrefix(pattern.Path, "./")
		isMatch, _ := path.Match(text, name) // Argo CD ignores an invalid pattern too
		if isFile && strings.Count(text, "*") <= 8 && strings.Count(text, "{") <= 2 {
			flat := strings.NewReplacer("/", "\x01", "**", "*")
			isMatch = doublestar.MatchUnvalidated(text, name) || doublestar.MatchUnvalidated(flat.Replace(text), flat.Replace(name))
		}
		if isMatch && pattern.Exclude {
			return false
		}
		matches = matches || isMatch
	}
	return matches
}

func (r setReader) pathParameters(prefix, name string, isFile bool) values {
	dir, fields := name, values{}
	if isFile {
		dir, fields["filename"], fields["filenameNormalized"] = path.Dir(name), path.Base(name), normalized(path.Base(name))
	}
	fields["basename"], fields["basenameNormalized"] = path.Base(dir), normalized(path.Base(dir))
	segments := strings.Split(dir, "/")
	if !r.isGo {
		key := strings.TrimPrefix(prefix+".path", ".")
		flat := flattened(key+".", fields)
		flat[key] = dir
		for i, segment := range segments {
			flat[fmt.Sprintf("%s[%d]", key, i)] = segment
		}
		return flat
	}
	if fields["path"], fields["segments"] = dir, segments; prefix != "" {
		return values{prefix: values{"path": fields}}
	}
	return values{"path": fields}
}

func (r setReader) fromMatrix(ctx context.Context, generators []generator, depth int) ([]parameters, error) {
	if len(generators) != 2 {
		return nil, errors.New("a matrix needs two generators")
	}
	outer, err := r.generate(ctx, generators[0], nil, depth+1)
	var all []parameters
	for i := 0; i < len(outer) && err == nil && len(all) <= maxGenerated; i++ {
		var inner []parameters
		inner, err = r.generate(ctx, generators[1], outer[i].values, depth+1)
		for _, p := range inner {
			if p.clusters != nil && outer[i].clusters != nil {
				return nil, fmt.Errorf("a matrix combines two cluster generators: %s", adviceManagedClusters)
			} else if p.clusters == nil {
				p.clusters = outer[i].clusters
			}
			all = append(all, parameters{merged(p.values, outer[i].values), p.clusters})
		}
	}
	return all, err
}

func (r setReader) fromMerge(ctx context.Context, generators []generator, keys []string, depth int) (all []parameters, err error) {
	identity := func(p parameters) string {
		flat, found := flattened("", p.values), []any{}
		for _, key := range keys {
			found = append(found, flat[key])
		}
		return string(toJSON(found))
	}
	for i, g := range generators {
		results, err := r.generate(ctx, g, nil, depth+1)
		if err != nil {
			return nil, err
		}
		if i == 0 {
			all = results
			continue
		}
		for _, result := range results {
			if !slices.ContainsFunc(all, func(p parameters) bool { return !reflect.DeepEqual(merged(p.values, result.values), p.values) }) {
				continue // it changes nothing, whichever clusters it is for
			}
			if result.clusters != nil || slices.ContainsFunc(all, func(p parameters) bool { return p.clusters != nil && placeholders.MatchString(identity(p)) }) {
				r.set.gap("its merge generator changes the parameters of some clusters, and only its first generator is converted: %s", adviceManagedClusters)
				continue
			}
			for j := range all {
				if identity(all[j]) == identity(result) {
					all[j].values = merged(all[j].values, result.values)
				}
			}
		}
	}
	return all, nil
}
