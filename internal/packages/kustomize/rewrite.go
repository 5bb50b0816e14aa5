package kustomize

import (
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
)

// placeholder is an empty resource. It stands in for pending downloads, so that the build continues and finds the others.
const placeholder = ".wheel-pending.yaml"

var upwards = regexp.MustCompile(`^(\.\./)*`)

// rewrite returns a kustomization as kustomize must see it to need neither git nor helm: remote bases become directories, and charts
// become resources. The package keeps the original. It also records how far up references lead.
func (f *fileSystem) rewrite(name string, data []byte) ([]byte, error) {
	var k types.Kustomization
	if k.Unmarshal(data) != nil { // kustomize reports it
		return data, nil
	}
	k.FixKustomization()
	dir, isChanged := filepath.Dir(name), false
	for _, references := range []*[]string{&k.Resources, &k.Components, &k.Generators, &k.Transformers, &k.Validators} {
		var kept []string
		for _, reference := range *references {
			local, err := f.follow(dir, reference)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
			if isChanged = isChanged || local != reference; local != "" {
				kept = append(kept, local)
			}
		}
		*references = kept
	}
	charts, err := f.takeCharts(dir, &k)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	for _, chart := range charts {
		rendered, err := f.inflate(dir, chart)
		if err != nil {
			return nil, fmt.Errorf("%s: chart %s: %w", name, chart.Name, err)
		}
		if rendered != "" { // kustomize reads only files below the kustomization
			alias := ".wheel-" + path.Base(path.Dir(rendered)) + ".yaml"
			f.aliases[filepath.Join(dir, alias)], k.Resources = mounted(rendered), append(k.Resources, alias)
		}
	}
	if !isChanged && len(charts) == 0 {
		return data, nil
	}
	if len(f.downloads.Missing) > 0 {
		f.store(path.Join(content.DependenciesDir, placeholder), "")
		f.aliases[filepath.Join(dir, placeholder)], k.Resources = mounted(path.Join(content.DependenciesDir, placeholder)), append(k.Resources, placeholder)
	}
	return yaml.Marshal(k)
}

// follow checks a reference of a kustomization, and returns its local form.
func (f *fileSystem) follow(dir, reference string) (string, error) {
	if strings.Contains(reference, "\n") { // the configuration of a plugin
		return reference, nil
	}
	if _, err := f.stat(filepath.Join(dir, reference)); err != nil && dependency.IsRemote(reference) {
		local, err := f.localize(dir, reference)
		if err != nil {
			return "", fmt.Errorf("%s: %w", dependency.Request{Kind: dependency.Resource, URL: reference}, err)
		}
		return local, nil
	}
	target := filepath.Join(dir, reference)
	err := checkConfined(dir, target)
	switch {
	case filepath.IsAbs(reference) && (f.Within != "" || isStored(dir)), err != nil, f.Within != "" && !isStored(dir) && !contains(f.Within, target):
		return "", fmt.Errorf("%s: %w", reference, errOutside)
	case !f.OnDisk && !contains(mountPoint, target):
		return "", fmt.Errorf("%s is outside the package: make a common parent directory the package, or use wheel deploy", reference)
	}
	f.includeReference(dir, reference)
	return reference, nil
}

// includeReference makes the root contain every directory that a relative path passes.
func (f *fileSystem) includeReference(dir, reference string) {
	if !isStored(dir) {
		f.include(filepath.Join(dir, upwards.FindString(path.Clean(reference))))
	}
}
