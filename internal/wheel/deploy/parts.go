package deploy

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// withParts returns a source that is read as the hub would read it for the existing Space and its variants.
func (d *Deployment) withParts(ctx context.Context, source Source) Source {
	spaces := &v1alpha1.SpaceList{}
	if source.Path == "" || d.Hub.Client == nil || d.Hub.Client.List(ctx, spaces, client.InNamespace(d.Hub.Namespace)) != nil {
		return source // later steps report hub errors, after any errors in the files
	}
	byName := map[string]*v1alpha1.Space{}
	for i := range spaces.Items {
		byName[spaces.Items[i].Name] = &spaces.Items[i]
	}
	base := byName[d.Name]
	if i := slices.IndexFunc(spaces.Items, func(space v1alpha1.Space) bool { return space.Spec.Package.Name == d.Name }); base == nil && i >= 0 {
		base = &spaces.Items[i]
	}
	if base == nil {
		return source
	}
	var variants []*v1alpha1.Space
	for _, space := range byName {
		if space != base && gate.BaseOf(space, byName) == base {
			variants = append(variants, space)
		}
	}
	source.Parts = manifestset.PartsOf(base, variants)
	if git := base.Spec.Git; git != nil && (git.Helm != nil || git.Build != nil) { // a checkout, for a dry run
		if source.helm, source.build = git.Helm, git.Build; source.Parts == nil {
			source.Parts = []manifestset.Part{manifestset.PartOf(base)}
		}
	}
	return source
}

// readParts reads a directory of which Spaces select parts.
func (s Source) readParts(ctx context.Context, name string) (folder *manifestset.Folder, err error) {
	if _, statErr := os.Stat(filepath.Join(s.Path, content.KptfileName)); statErr == nil {
		if !reflect.ValueOf(s.Release).IsZero() {
			return nil, errors.New("--values, --set, --release-name, --take-over and the other flags for charts do not apply to a folder with a Kptfile")
		}
		folder, err = manifestset.ReadFolder(ctx, s.Path, name)
	} else {
		var settings *v1alpha1.GitSource
		if settings, err = (&Git{Release: s.Release}).applyTo(&v1alpha1.GitSource{Helm: s.helm}); err == nil {
			folder, err = manifestset.Repository{Package: name, Space: name, Parts: s.Parts, Helm: settings.Helm, Build: s.build, Root: s.root}.ReadCheckout(s.Path)
		}
	}
	if err != nil {
		return nil, err
	}
	folder.Parts = s.Parts
	return folder, nil
}
