package function

import (
	"context"
	"errors"
	"fmt"
	"path"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

const contextName = "kptfile.kpt.dev"

// NewContext returns the text of the context of a package.
func NewContext(packageName string) string {
	return `apiVersion: v1
kind: ConfigMap
metadata:
  name: ` + contextName + `
  annotations:
    config.kubernetes.io/local-config: "true"
data:
  name: ` + packageName + "\n"
}

// EnsureContext creates or updates each package's context, a ConfigMap with the package's name. Its other values are
// preserved.
func EnsureContext(_ context.Context, list *ResourceList) error {
	if list.Config != nil {
		return list.configError(errors.New("the function has no options"))
	}
	var kept, contexts []*content.Resource
	existing := map[string]*content.Resource{}
	for _, item := range list.Items {
		if item.GetKind() == "ConfigMap" && item.GetName() == contextName {
			existing[item.File] = item
		} else {
			kept = append(kept, item)
		}
	}
	for _, item := range kept {
		if item.GetKind() != content.KptfileName {
			continue
		}
		file := path.Join(path.Dir(item.File), content.ContextFile)
		packageContext := existing[file]
		if packageContext == nil || yaml.IsMissingOrNull(yaml.NewRNode(entry(packageContext.YNode(), "data"))) {
			packageContext = &content.Resource{RNode: yaml.MustParse(NewContext("example")), File: file}
		}
		// Porch's package-path refers to the package that this one was cloned from.
		data, err := packageContext.Pipe(yaml.Get("data"), yaml.Tee(yaml.Clear("package-path")))
		if err == nil {
			err = setEntry(data.YNode(), "name", item.GetName())
		}
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		contexts = append(contexts, packageContext)
	}
	if len(contexts) == 0 {
		return errors.New("the selectors leave out the Kptfile, which has the package's name")
	}
	list.Items = append(kept, contexts...)
	return nil
}
