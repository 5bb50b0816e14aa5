package manifestset

import (
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

// markChartHooks finds the Helm hooks in the output of a kustomization that come from its charts. Names may have a prefix or suffix.
func markChartHooks(objects []*content.Resource, files content.Files, used map[string]bool) error {
	hookOf := func(object *content.Resource) string { return object.GetAnnotations()[content.HelmHookAnnotation] }
	hooks := slices.DeleteFunc(slices.Clone(objects), func(object *content.Resource) bool { return hookOf(object) == "" })
	for name := range used {
		if len(hooks) == 0 || !content.IsRendered(name) {
			continue
		}
		rendered, err := content.Parse(name, files[name])
		if err != nil {
			return err
		}
		for _, hook := range hooks {
			hook.IsChartHook = hook.IsChartHook || slices.ContainsFunc(rendered, func(original *content.Resource) bool {
				return original.GetKind() == hook.GetKind() && hookOf(original) != "" && strings.Contains(hook.GetName(), original.GetName())
			})
		}
	}
	return nil
}
