package chartrepo

import (
	"fmt"

	yamlv3 "go.yaml.in/yaml/v3"
	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/repo"
	"sigs.k8s.io/yaml"
)

// Version is a chart version's entry in a repository index.
type Version struct {
	Version, Digest string
	URLs            []string
}

// Find looks up a version or a range in an index. It decodes only the named chart's entries, because large repositories
// have hundreds of charts. YAML can exhaust memory, so servers call it in a worker process.
func Find(content []byte, name, version string) (Version, error) {
	var raw struct{ Entries map[string]yamlv3.Node }
	var versions repo.ChartVersions
	err := yamlv3.Unmarshal(content, &raw)
	if err == nil {
		entries := raw.Entries[name]
		expand(&entries)
		if content, err = yamlv3.Marshal(&entries); err == nil {
			err = yaml.Unmarshal(content, &versions)
		}
	}
	if err != nil {
		return Version{}, fmt.Errorf("the index of its repository is invalid: %w", err)
	}
	index := repo.IndexFile{Entries: map[string]repo.ChartVersions{name: validVersions(versions)}}
	index.SortEntries()
	entry, err := index.Get(name, version)
	if err != nil {
		return Version{}, fmt.Errorf("version %q is not in its repository: %w", version, err)
	}
	return Version{Version: entry.Version, Digest: entry.Digest, URLs: entry.URLs}, nil
}

// expand replaces aliases with their targets.
func expand(node *yamlv3.Node) {
	node.Anchor = ""
	for i, part := range node.Content {
		if part.Kind == yamlv3.AliasNode {
			node.Content[i] = part.Alias
		}
		expand(node.Content[i])
	}
}

// validVersions drops the entries that Helm's index code cannot handle.
func validVersions(versions repo.ChartVersions) repo.ChartVersions {
	var kept repo.ChartVersions
	for _, version := range versions {
		if version == nil || version.Metadata == nil {
			continue
		}
		if version.APIVersion == "" {
			version.APIVersion = chart.APIVersionV1
		}
		kept = append(kept, version)
	}
	return kept
}
