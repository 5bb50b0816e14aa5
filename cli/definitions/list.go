package definitions

import (
	"cmp"
	"context"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/component/builtin"
	"wheelwright.dev/wheelwright/shared/definition"
)

// Listed is a definition that components can use.
type Listed struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
	// Source is built-in or cluster.
	Source      string `json:"source"`
	Version     string `json:"version,omitempty"`
	Description string `json:"description,omitempty"`
}

// List returns the definitions of a cluster, and the built-in ones that these do not replace. The cluster may be nil.
func List(ctx context.Context, cluster client.Client) ([]Listed, error) {
	var listed []Listed
	if cluster != nil {
		installed, err := list(ctx, cluster, nil)
		if err != nil {
			return nil, err
		}
		for _, def := range installed {
			summary := builtin.Summary(definition.Definition{Files: def.Content.Files})
			listed = append(listed, Listed{Kind: def.Kind, Name: def.Name, Source: "cluster", Version: def.Content.Version, Description: summary})
		}
	}
	for _, kind := range []string{builtin.Component, builtin.Trait} {
		for _, name := range builtin.Names(kind) {
			replaced := slices.ContainsFunc(listed, func(def Listed) bool { return def.Kind == kindForFolder(kind) && def.Name == name })
			if found, ok := builtin.Find(kind, name); ok && !replaced {
				listed = append(listed, Listed{Kind: kindForFolder(kind), Name: name, Source: "built-in", Version: found.Version, Description: builtin.Summary(found.Definition)})
			}
		}
	}
	slices.SortFunc(listed, func(a, b Listed) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name)) })
	return listed, nil
}
