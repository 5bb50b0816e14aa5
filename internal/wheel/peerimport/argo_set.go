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

	jsonpatch "github.com/evanphx/json-patch/v5"
	"k8s.io/apimachinery/pkg/util/validation"

	"wheelwright.dev/wheelwright/shared/directive"
)

type applicationSet struct {
	header
	Spec struct {
		GoTemplate        field[bool]
		GoTemplateOptions field[[]string]
		Generators        field[[]generator]
		Template          field[values]
		TemplatePatch     field[string]
	}
}

// setReader expands one ApplicationSet.
type setReader struct {
	*converter
	set     *origin
	isGo    bool
	options []string
}

func (c *converter) readApplicationSet(ctx context.Context, o *origin, set *applicationSet) error {
	spec := set.Spec
	r := setReader{c, o, spec.GoTemplate.get(), spec.GoTemplateOptions.get()}
	var all []parameters
	for _, g := range spec.Generators.get() {
		generated, err := r.generate(ctx, g, nil, 0)
		if err != nil {
			return err
		}
		all = append(all, generated...)
	}
	template, patch := spec.Template.get(), spec.TemplatePatch.get()
	if r.isGo && slices.ContainsFunc(all, func(p parameters) bool { return p.clusters != nil }) {
		if err := checkPlain([]any{template["spec"], patch}, all); err != nil {
			return err
		}
	}
	for _, p := range all {
		app, err := r.application(ctx, template, patch, p)
		if err != nil {
			return fmt.Errorf("rendering spec.template: %w", err)
		}
		for _, bound := range r.byDirectory(app, p.clusters) {
			obj := object{group: groupArgo, kind: kindApplication, namespace: o.namespace, file: o.file, json: []byte(bound.text)}
			var named header
			if unmarshal(obj.json, &named) == nil {
				obj.name = named.Metadata.Name
			}
			if obj.name += bound.variant; placeholders.MatchString(obj.name) && bound.variant == "" && len(all) > 1 {
				obj.name = r.distinct(obj.name)
			}
			child := c.declare(obj, o.cluster, o)
			if child == nil {
				continue
			}
			child.name, child.waits = named.Metadata.Name, true
			convert(child, obj.json, func(app *application) error { return c.readApplication(ctx, child, app, bound.clusters) })
			for _, d := range child.deliveries {
				// Fall back to the set's name if the name consists only of placeholders.
				d.name = cmp.Or(dnsLabel(placeholders.ReplaceAllString(d.name, "")), o.name)
				d.variant = cmp.Or(bound.variant, d.variant)
			}
		}
	}
	if len(all) == 0 {
		o.note("its generators have no results")
	}
	return nil
}

// distinct adds a suffix to a name that would otherwise be unique only once its placeholders are resolved.
func (r setReader) distinct(name string) string {
	return fmt.Sprintf("%s-%d", name, len(r.set.children))
}

// render replaces the templates in JSON.
func (r setReader) render(ctx context.Context, template []byte, p values) ([]byte, error) {
	if !strings.Contains(string(template), "{{") {
		return template, nil
	}
	output, err := templateRequest{Template: template, Parameters: toJSON(p), IsGo: r.isGo, Options: r.options}.call(ctx)
	return []byte(output), err
}

// application returns the JSON of one generated Application.
func (r setReader) application(ctx context.Context, template values, patch string, p parameters) (string, error) {
	app, err := r.render(ctx, toJSON(template), p.values)
	if err != nil || patch == "" {
		return string(app), err
	}
	encoded, err := r.render(ctx, toJSON(patch), p.values)
	if err == nil {
		err = unmarshal(encoded, &patch)
	}
	if err != nil {
		return "", err
	}
	changes, err := parseValues("spec.templatePatch", patch)
	if err == nil {
		app, err = jsonpatch.MergePatch(app, toJSON(merged(nil, changes)))
	}
	return string(app), err
}

var (
	clusterReference = regexp.MustCompile(`(^|[\s($])\.(name|nameNormalized|server|metadata)\b`)
	// plainAction prints a value as it is, so it works for a placeholder too.
	plainAction = regexp.MustCompile(`^-?\s*(\$?\.[\w.]+|index\s+\$?\.metadata\.(labels|annotations)\s+"[^"]+")\s*(\|\s*s?quote\s*)?-?$`)
)

// checkPlain rejects templates that compute with cluster values, which only the hub knows.
func checkPlain(templates any, all []parameters) error {
	var derived []string
	for _, p := range all {
		extra, _ := p.values["values"].(values)
		for key, value := range extra {
			if placeholders.Match(toJSON(value)) {
				derived = append(derived, ".values."+key)
			}
		}
	}
	_, err := mapStrings(templates, func(text string) (string, error) {
		for _, action := range templateAction.FindAllStringSubmatch(text, -1) {
			usesCluster := clusterReference.MatchString(action[1]) || slices.ContainsFunc(derived, func(key string) bool { return strings.Contains(action[1], key) })
			if usesCluster && !plainAction.MatchString(action[1]) {
				return "", fmt.Errorf("its template computes with a value of the cluster in %.80s: %s", action[0], adviceManagedClusters)
			}
		}
		return text, nil
	})
	return err
}

// boundApplication is a generated Application with the clusters for its placeholders. clusters is nil if it has no
// placeholders.
type boundApplication struct {
	text, variant string
	clusters      *selection
}

// byDirectory expands an Application whose path has placeholders into one for each matching directory in the checkout.
func (r setReader) byDirectory(text string, clusters *selection) []boundApplication {
	whole := []boundApplication{{text: text, clusters: clusters}}
	var app application
	if clusters == nil || unmarshal([]byte(text), &app) != nil {
		return whole
	}
	sources := append(app.Spec.Sources.value, app.Spec.Source.value)
	i := slices.IndexFunc(sources, func(source argoSource) bool { return placeholders.MatchString(source.Path.value) })
	if i < 0 {
		return whole
	}
	dir, err := inRepository(sources[i].Path.value)
	top, _, _ := strings.Cut(dir, "/")
	if err != nil || !r.isCheckoutRepo(sources[i].RepoURL.value, top) || placeholders.MatchString(inFileName(dir)) {
		return whole
	}
	names := placeholders.FindAllString(dir, -1)
	pattern := regexp.MustCompile("^" + placeholders.ReplaceAllLiteralString(regexp.QuoteMeta(dir), "([^/]+)") + "$")
	var bound []boundApplication
	for _, candidate := range r.repository.listedDirs {
		if match := pattern.FindStringSubmatch(candidate); match != nil {
			if next, err := bind(text, *clusters, names, match[1:]); err == nil {
				bound = append(bound, next)
			}
		}
	}
	if len(bound) == 0 {
		return whole
	}
	r.set.note("its path differs by cluster, so there is a Space for each directory that exists now in %s", path.Dir(strings.SplitAfter(dir, names[0])[0]))
	return bound
}

// bind substitutes values for placeholders, and narrows the selection to the clusters with those values.
func bind(text string, clusters selection, names, matches []string) (boundApplication, error) {
	bindings := map[string]string{}
	for i, name := range names {
		matching := named(matches[i])
		if key, isLabel := strings.CutPrefix(keyOf(name), directive.LabelPrefix); isLabel {
			matching = withLabel(key, matches[i])
		}
		var isPossible bool
		if clusters, isPossible = clusters.and(matching); !isPossible || len(validation.IsValidLabelValue(matches[i])) > 0 {
			return boundApplication{}, errors.New("no cluster has these values")
		}
		text, bindings[name] = strings.ReplaceAll(text, name, matches[i]), matches[i]
	}
	return boundApplication{text, dnsLabel(strings.Join(slices.Sorted(maps.Values(bindings)), "-")), &clusters}, nil
}
