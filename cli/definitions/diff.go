package definitions

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/offline"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Diff compares the definitions of a folder with a cluster, and returns a diff for each that differs, in a stable
// order. With all, it includes definitions that exist only on the cluster.
func Diff(ctx context.Context, cluster client.Client, folder []Definition, all bool) ([]string, error) {
	live, err := list(ctx, cluster, folder)
	if err != nil {
		return nil, err
	}
	return differences(live, folder, all), nil
}

func differences(live, folder []Definition, all bool) []string {
	var texts []string
	for _, desired := range folder {
		i := slices.IndexFunc(live, func(def Definition) bool { return compare(def, desired) == 0 })
		if i < 0 {
			texts = append(texts, fmt.Sprintf("Only in the folder: %s %s (%s)\n", desired.Kind, desired.Name, desired.Place))
			continue
		}
		if text := difference(live[i], desired); text != "" {
			texts = append(texts, text)
		}
	}
	for _, def := range live {
		if all && !slices.ContainsFunc(folder, func(desired Definition) bool { return compare(def, desired) == 0 }) {
			texts = append(texts, fmt.Sprintf("Only on the cluster: %s %s\n", def.Kind, def.Name))
		}
	}
	return texts
}

// difference returns the per-file diff of two definitions, or "".
func difference(live, desired Definition) string {
	before, after := live.parts(), desired.parts()
	var text strings.Builder
	for _, part := range differingParts(live, desired) {
		fmt.Fprintf(&text, "--- cluster: %s %s, %s\n+++ folder: %s, %s\n", live.Kind, live.Name, part, desired.Place, part)
		for _, line := range offline.Difference(lines(before[part]), lines(after[part])) {
			fmt.Fprintln(&text, line)
		}
	}
	return text.String()
}

// lines splits text, and marks a missing final newline.
func lines(text string) []string {
	if text == "" {
		return nil
	}
	trimmed, hasNewline := strings.CutSuffix(text, "\n")
	split := strings.Split(trimmed, "\n")
	if !hasNewline {
		split = append(split, `\ no end of line`)
	}
	return split
}

// list reads the definitions of a cluster. An unserved kind is an error only if the folder uses it.
func list(ctx context.Context, cluster client.Client, folder []Definition) ([]Definition, error) {
	var found []Definition
	for kind, objects := range map[string]client.ObjectList{
		componentKind: &corev1alpha1.ComponentDefinitionList{},
		traitKind:     &corev1alpha1.TraitDefinitionList{},
		stepKind:      &corev1alpha1.WorkflowStepDefinitionList{},
	} {
		err := cluster.List(ctx, objects)
		if isNotServed(err) && !slices.ContainsFunc(folder, func(desired Definition) bool { return desired.Kind == kind }) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("reading the cluster's objects of kind %s: %w", kind, explain(err))
		}
		err = meta.EachListItem(objects, func(item runtime.Object) error {
			found = append(found, fromObject(item.(client.Object)))
			return nil
		})
		if err != nil {
			return nil, fmt.Errorf("reading the cluster's objects of kind %s: %w", kind, err)
		}
	}
	slices.SortFunc(found, compare)
	return found, nil
}
