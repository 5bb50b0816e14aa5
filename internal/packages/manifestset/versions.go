package manifestset

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/platform/chartrepo"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// versionsFile has the version that each range of a helm component resolved to. The Application keeps its range, because it can be the
// output of a kustomization.
const versionsFile = content.DependenciesDir + "/versions"

const helmType = "helm"

// chartVersion is a version, or a range, of a remote chart.
type chartVersion struct{ repository, name, version string }

func (c chartVersion) key() string {
	return strings.Join([]string{c.repository, c.name, c.version}, " ")
}

// with returns c with the properties of a component or override applied.
func (c chartVersion) with(properties *yaml.RNode) chartVersion {
	chart := textAt(properties, "chart")
	if i := strings.LastIndex(chart, "/"); strings.HasPrefix(chart, chartrepo.OCIPrefix) {
		c.repository, c.name = chart[:i], chart[i+1:]
	} else {
		c.repository, c.name = cmp.Or(textAt(properties, "repository"), c.repository), cmp.Or(chart, c.name)
	}
	c.version = textAt(properties, "version")
	return c
}

func nodeAt(node *yaml.RNode, fields ...string) *yaml.RNode {
	found, _ := node.Pipe(yaml.Lookup(fields...)) // Application validation reports malformed fields
	return found
}

func textAt(node *yaml.RNode, fields ...string) string { return yaml.GetValue(nodeAt(node, fields...)) }

func itemsAt(node *yaml.RNode, fields ...string) []*yaml.RNode {
	list := nodeAt(node, fields...)
	if list == nil {
		return nil
	}
	items, _ := list.Elements()
	return items
}

// versionRanges returns the ranges in the helm components of the Applications and in their overrides, by the node of each.
func (s *Set) versionRanges() map[*yaml.Node]chartVersion {
	ranges := map[*yaml.Node]chartVersion{}
	for _, object := range s.Objects {
		if object.Group() != corev1alpha1.GroupVersion.Group {
			continue
		}
		if object.GetKind() == "ComponentDefinition" && object.GetName() == helmType {
			return nil // the properties can mean something else
		}
		if object.GetKind() != "Application" {
			continue
		}
		charts := map[string]chartVersion{}
		add := func(base chartVersion, component *yaml.RNode) chartVersion {
			chart := base.with(nodeAt(component, "properties"))
			if chart.repository != "" && dependency.IsRange(chart.version) {
				ranges[nodeAt(component, "properties", "version").YNode()] = chart
			}
			return chart
		}
		for _, component := range itemsAt(object.RNode, "spec", "components") {
			if path.Base(textAt(component, "type")) == helmType {
				charts[textAt(component, "name")] = add(chartVersion{}, component)
			}
		}
		for _, override := range itemsAt(object.RNode, "spec", "overrides") {
			for _, component := range itemsAt(override, "components") {
				if base, isHelm := charts[textAt(component, "name")]; isHelm {
					add(base, component)
				}
			}
		}
	}
	return ranges
}

// pinVersions resolves ranges, and stores the results in the package.
func pinVersions(ctx context.Context, fetcher *dependency.Fetcher, files content.Files, ranges []chartVersion) error {
	if len(ranges) == 0 {
		return nil
	}
	slices.SortFunc(ranges, func(a, b chartVersion) int { return cmp.Compare(a.key(), b.key()) })
	versions := map[string]string{}
	for _, chart := range ranges {
		version, err := fetcher.Version(ctx, chart.repository, chart.name, chart.version)
		if err != nil {
			return err
		}
		versions[chart.key()] = version
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false) // ranges have < and >
	encoder.SetIndent("", "  ")
	err := encoder.Encode(versions)
	files[versionsFile] = text.String()
	return err
}

// applyVersions replaces each range with the version that it resolved to when the package was completed.
func (s *Set) applyVersions(files content.Files) error {
	text, found := files[versionsFile]
	if !found {
		return nil
	}
	var versions map[string]string
	if err := json.Unmarshal([]byte(text), &versions); err != nil {
		return fmt.Errorf("%s is invalid: delete it, and publish the package again: %w", versionsFile, err)
	}
	for node, chart := range s.versionRanges() {
		if version := versions[chart.key()]; version != "" {
			node.Value, node.Tag = version, yaml.NodeTagString
		}
	}
	return nil
}
