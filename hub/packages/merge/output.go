package merge

import (
	"maps"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/kptfile"
	"wheelwright.dev/wheelwright/internal/packages/yamltext"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// withoutOutput strips the pipeline's output from ours. Each step costs a render, so it runs only if the local edits
// require it.
func withoutOutput(base, ours content.Files, render Render, names map[string]string) (content.Files, error) {
	// strip reverts in files the changes that rendering makes to source.
	strip := func(source, files content.Files, conflict v1alpha1.ConflictAction) (content.Files, error) {
		rendered, err := render(source)
		if err != nil || maps.Equal(rendered, source) {
			return files, err
		}
		return mergeFiles(Sides{Base: rendered, Ours: files, Theirs: source}, nil, &decisions{purpose: unrender, action: conflict, samePackage: true, names: names})
	}

	// 1. Strip the output of the initial clone.
	stripped, err := strip(base, ours, v1alpha1.ConflictOurs)
	if err != nil {
		return nil, err
	}

	// 2. Strip the output of our configuration. If we moved objects, the base with that configuration may be invalid.
	configured := maps.Clone(base)
	for _, name := range configFiles(stripped) {
		put(configured, name, version(stripped, name))
	}
	if edited, invalid := localChanges(base, configured); invalid == nil && len(edited) > 0 {
		if stripped, err = strip(configured, stripped, v1alpha1.ConflictOurs); err != nil {
			return nil, err
		}
	}

	// 3. Keep output that our pipeline no longer writes, for example after we removed a function or a setter comment.
	if maps.Equal(stripped, ours) {
		return ours, nil
	}
	if redirected, err := redirectsFunctions(base, stripped); err != nil || !redirected {
		return stripped, err
	}
	return strip(stripped, ours, v1alpha1.ConflictTheirs)
}

// configFiles returns the files that functions are configured in.
func configFiles(files content.Files) []string {
	var names []string
	for name, text := range files {
		if strings.Contains(text, "config.kubernetes.io/local-config") || path.Base(name) == content.KptfileName {
			names = append(names, name)
		}
		if path.Base(name) != content.KptfileName {
			continue
		}
		if parsed, err := kptfile.Read(content.Files{content.KptfileName: text}); err == nil { // errors are reported when the result is rendered
			for _, function := range parsed.Pipeline.Mutators {
				names = append(names, path.Join(path.Dir(name), function.ConfigPath))
			}
		}
	}
	return names
}

// redirectsFunctions reports whether our edits can change which fields functions write, and not only the values that they write.
func redirectsFunctions(base, ours content.Files) (bool, error) {
	changes, isConfig := changes{Sides: Sides{Base: base, Ours: ours}}, map[string]bool{}
	for _, name := range configFiles(base) {
		isConfig[name] = true
	}
	for _, name := range union(base, ours) {
		if !equivalent(version(base, name), version(ours, name)) {
			if path.Base(name) == content.IgnoreFile {
				return true, nil
			}
			changes.names = append(changes.names, name)
		}
	}
	matched, err := match(changes, upgrade)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(matched.objects, func(o *object) bool {
		switch {
		case o.base == nil:
			return false
		case o.ours == nil:
			return isConfig[o.base.File]
		case o.base.GetKind() == content.KptfileName:
			return !yamltext.Equal(withoutValues(fieldAt(o.base.YNode(), "pipeline"), false), withoutValues(fieldAt(o.ours.YNode(), "pipeline"), false))
		case isConfig[o.base.File] && !yamltext.Equal(withoutValues(o.base.YNode(), false), withoutValues(o.ours.YNode(), false)):
			return true
		default: // selectors match metadata and packages, and setters are comments
			return o.base.File != o.ours.File || !yamltext.Equal(fieldAt(o.base.YNode(), "metadata"), fieldAt(o.ours.YNode(), "metadata")) ||
				len(addedComments(o.ours.YNode(), o.base.YNode())) > 0
		}
	}), nil
}

// withoutValues returns a function's configuration with only the keys of its data.
func withoutValues(node *yaml.Node, isData bool) *yaml.Node {
	if node == nil {
		return nil
	}
	copied := *node
	copied.Content = slices.Clone(node.Content)
	for i, child := range node.Content {
		switch isValue := node.Kind == yaml.MappingNode && i%2 == 1; {
		case isValue && isData && node.Content[i-1].Value != "source" && !strings.HasPrefix(node.Content[i-1].Value, "by-"): // keep scripts and search criteria
			copied.Content[i] = &yaml.Node{Kind: yaml.ScalarNode}
		default:
			copied.Content[i] = withoutValues(child, isValue && slices.Contains([]string{"data", "configMap"}, node.Content[i-1].Value))
		}
	}
	return &copied
}
