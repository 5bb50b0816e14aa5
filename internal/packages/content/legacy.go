package content

import "strings"

// YAMLDocuments returns the objects of a package as hubs without support for JSON, Lists, kustomize and charts read them.
// Revisions that such a hub published keep this meaning.
func (f Files) YAMLDocuments() ([]*Resource, error) {
	var all []*Resource
	added, isIgnored := 0, f.ignored(strings.Lines) // a pattern after a byte order mark or a CR had no effect
	for _, name := range f.Paths() {
		if !IsManifestName(name) || isJSON(name) || isIgnored(name) {
			continue
		}
		documents, err := parse(name, f[name], &added, false)
		if err != nil {
			return nil, err
		}
		all = append(all, documents...)
	}
	return all, nil
}
