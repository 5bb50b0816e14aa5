package deploy

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
)

var peerGroups = []string{"toolkit.fluxcd.io/v", "argoproj.io/v", "fleet.cattle.io/v"}

// peerWarnings points to wheel import if a folder delivers objects that only Flux, Argo CD or Fleet acts on.
func peerWarnings(ctx context.Context, folder *manifestset.Folder) []string {
	peers, layout, isMentioned := manifestset.PeerWarnings{}, folder.Files.Layout(), false
	for _, name := range folder.Files.Paths() {
		if !slices.ContainsFunc(peerGroups, func(group string) bool { return strings.Contains(folder.Files[name], group) }) {
			continue
		}
		if isMentioned = true; layout.Roles[name] == content.RoleChart {
			peers.AddTemplate(name, folder.Files[name])
		}
	}
	if !isMentioned {
		return nil
	}
	parts := slices.Clone(folder.Parts)
	if parts == nil {
		parts = []manifestset.Part{{}}
	}
	for _, part := range parts {
		if set, err := manifestset.Select(ctx, folder.Files, part); err == nil { // the hub reports errors
			for _, object := range set.Objects {
				peers.Add(object.Group(), object.GetKind(), object.GetName())
			}
		}
	}
	return peers.Lines()
}

// withPeerWarnings returns a renderer that collects the objects of other tools, and a function that warns about them.
func (r *Renderer) withPeerWarnings() (*Renderer, func()) {
	peers, wrapped := manifestset.PeerWarnings{}, *r
	wrapped.Emit = func(from string, object *unstructured.Unstructured) {
		peers.Add(object.GroupVersionKind().Group, object.GetKind(), object.GetName())
		r.Emit(from, object)
	}
	return &wrapped, func() {
		for _, line := range peers.Lines() {
			r.Warn(line)
		}
	}
}
