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

// withoutOutput returns ours without what its pipeline wrote. Each step renders once more, and runs only if our edits need it.
func withoutOutput(base, ours content.Files, render Render, names map[string]string) (content.Files, error) {
	// takeOut undoes in files what rendering does to source.
	takeOut := func(source, files content.Files, conflict v1alpha1.ConflictAction) (content.Files, error) {
		rendered, err := render(source)
		if err != nil || maps.Equal(rendered, source) {
			return files, err
		}
		return mergeFiles(Sides{Base: rendered, Ours: files, Theirs: source}, nil, &decisions{purpose: unrender, action: conflict, samePackage: true, names: names})
	}

	// 1. What the clone rendered.
	bare, err := takeOut(base, ours, v1alpha1.ConflictOurs)
	if err != nil {
		return nil, err
	}

	// 2. What our configuration rendered since. The base with that need not be a valid package, if we moved objects.
	configured := maps.Clone(base)
	for _, name := range configuration(bare) {
		put(configured, name, version(bare, name))
	}
	if edited, invalid := localChanges(base, configured); invalid == nil && len(edited) > 0 {
		if bare, err = takeOut(configured, bare, v1alpha1.ConflictOurs); err != nil {
			return nil, err
		}
	}

	// 3. What our pipeline no longer writes is ours to keep, as after we removed a function or a setter comment.
	if maps.Equal(bare, ours) {
		return ours, nil
	}
	if redirected, err := redirectsFunctions(base, bare); err != nil || !redirected {
		return bare, err
	}
	return takeOut(bare, ours, v1alpha1.ConflictTheirs)
}

// configuration returns the files that functions are configured in.
func configuration(files content.Files) []string {
	var names []string
	for name, text := range files {
		if strings.Contains(text, "config.kubernetes.io/local-config") || path.Base(name) == content.KptfileName {
			names = append(names, name)
		}
		if path.Base(name) != content.KptfileName {
			continue
		}
		if read, err := kptfile.Read(content.Files{content.KptfileName: text}); err == nil { // rendering the result reports mistakes
			for _, function := range read.Pipeline.Mutators {
				names = append(names, path.Join(path.Dir(name), function.ConfigPath))
			}
		}
	}
	return names
}

// redirectsFunctions reports whether our edits can change which fields functions write, and not only the values that they write.
func redirectsFunctions(base, ours content.Files) (bool, error) {
	changes, configuring := changes{Sides: Sides{Base: base, Ours: ours}}, map[string]bool{}
	for _, name := range configuration(base) {
		configuring[name] = true
	}
	for _, name := range union(base, ours) {
		if !alike(version(base, name), version(ours, name)) {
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
			return configuring[o.base.File]
		case o.base.GetKind() == content.KptfileName:
			return !yamltext.Equal(withoutValues(fieldAt(o.base.YNode(), "pipeline"), false), withoutValues(fieldAt(o.ours.YNode(), "pipeline"), false))
		case configuring[o.base.File] && !yamltext.Equal(withoutValues(o.base.YNode(), false), withoutValues(o.ours.YNode(), false)):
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
		case isValue && isData && node.Content[i-1].Value != "source" && !strings.HasPrefix(node.Content[i-1].Value, "by-"): // a script, or what to search for
			copied.Content[i] = &yaml.Node{Kind: yaml.ScalarNode}
		default:
			copied.Content[i] = withoutValues(child, isValue && slices.Contains([]string{"data", "configMap"}, node.Content[i-1].Value))
		}
	}
	return &copied
}
