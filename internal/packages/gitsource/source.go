package gitsource

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// Source describes the content that a Space reads from its repository.
type Source struct {
	Space *changev1alpha1.Space
	// Parts lists the parts that the Space and its variants select, or is nil if all deliver the whole package.
	Parts []manifestset.Part
}

// Of returns the source of a Space. spaces holds the Spaces in its namespace, by name.
func Of(space *changev1alpha1.Space, spaces map[string]*changev1alpha1.Space) Source {
	if space.TargetsHub() { // any user can name it as an upstream, which must not change what its account applies
		return Source{Space: space}
	}
	return Source{space, manifestset.PartsOf(space, Family(space, spaces)[1:])}
}

// Family returns a Space and its direct and transitive variants, each after its upstream.
func Family(base *changev1alpha1.Space, spaces map[string]*changev1alpha1.Space) []*changev1alpha1.Space {
	variants := map[string][]*changev1alpha1.Space{}
	for _, space := range spaces {
		if space.Name != base.Name { // a cache may show it with an upstream, in a cycle
			variants[space.Spec.Upstream] = append(variants[space.Spec.Upstream], space)
		}
	}
	family := []*changev1alpha1.Space{base}
	for i := 0; i < len(family); i++ {
		next := variants[family[i].Name]
		slices.SortFunc(next, func(a, b *changev1alpha1.Space) int { return cmp.Compare(a.Name, b.Name) })
		family = append(family, next...)
	}
	return family
}

// Selection converts to git.Selection, which describes the fields.
type Selection struct {
	Paths, Optional []string
	References      func(name, data string) []string
}

// Selection returns the paths that the package is built from.
func (s Source) Selection() Selection {
	spec := s.Space.Spec.Git
	selection := Selection{References: manifestset.References}
	if s.Parts == nil || s.repository().NeedsDirectory() {
		selection.Paths = []string{inRepository(spec.Directory)}
	}
	if spec.Helm != nil {
		for _, name := range spec.Helm.ValuesFiles {
			selection.Paths = append(selection.Paths, inRepository(name))
		}
	}
	if s.Parts != nil {
		selection.Optional = s.repository().Paths()
	}
	return selection
}

// repository describes the package of a base whose variants select parts.
func (s Source) repository() manifestset.Repository {
	spec := s.Space.Spec
	return manifestset.Repository{
		Directory: inRepository(spec.Git.Directory), Package: path.Base(spec.Package.Name), Space: s.Space.Name, Parts: s.Parts, Helm: spec.Git.Helm,
		Build: spec.Git.Build,
	}
}

// inRepository cleans a path of the spec. A leading slash is the root of the repository.
func inRepository(name string) string { return path.Clean(strings.TrimLeft(name, "/")) }

// ChartRepository returns the URL of a chart repository that a Chart.yaml refers to by name.
func ChartRepository(spec *changev1alpha1.GitSource, name string) (string, error) {
	if spec.Dependencies != nil && spec.Dependencies.Repositories[name] != "" {
		return spec.Dependencies.Repositories[name], nil
	}
	return "", fmt.Errorf("the chart repository %s is unknown: add its URL to spec.git.dependencies.repositories", name)
}
