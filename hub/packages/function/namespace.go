package function

import (
	"context"
	"errors"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/openapi"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

const dependsOn = "config.kubernetes.io/depends-on"

// setNamespace puts all objects that live in a namespace into the given one, and changes references to the namespaces that they were in.
// References to other namespaces stay.
func setNamespace(_ context.Context, list *ResourceList) error {
	var config struct {
		Namespace string `json:"namespace"`
		Name      string `json:"name"`
	}
	if err := decode(list.Config, &config); err != nil {
		return err
	}
	if config.Namespace == "" && list.Config.GetName() == contextName { // a package can have a namespace of its own, with its name
		config.Namespace = config.Name
	}
	if config.Namespace == "" {
		return errors.New("data.namespace must not be empty: it is the namespace to set")
	}
	scopes := customScopes(list.Items)
	former := formerNamespaces(list.Items)
	for _, item := range list.Items {
		if item.IsLocal() {
			continue
		}
		if err := moveObject(item, config.Namespace, former, scopes); err != nil {
			return err
		}
	}
	return nil
}

// customScopes returns whether the kinds of the CRDs among the objects live in a namespace, by group and kind.
func customScopes(items []*content.Resource) map[string]bool {
	scopes := map[string]bool{}
	for _, item := range items {
		if item.GetKind() != "CustomResourceDefinition" {
			continue
		}
		group, _ := item.GetString("spec.group")
		kind, _ := item.GetString("spec.names.kind")
		scope, _ := item.GetString("spec.scope")
		scopes[group+" "+kind] = scope == "Namespaced"
	}
	return scopes
}

// formerNamespaces are those that the objects are in, or the one that the package makes.
func formerNamespaces(items []*content.Resource) []string {
	var in, made []string
	for _, item := range items {
		switch {
		case item.GetKind() == "Namespace" && item.GetApiVersion() == "v1":
			made = append(made, item.GetName())
		case item.GetNamespace() != "" && !slices.Contains(in, item.GetNamespace()):
			in = append(in, item.GetNamespace())
		}
	}
	if len(in) == 0 && len(made) == 1 {
		return made
	}
	return in
}

func moveObject(item *content.Resource, namespace string, former []string, scopes map[string]bool) error {
	if item.GetKind() == "Namespace" && item.GetApiVersion() == "v1" {
		if slices.Contains(former, item.GetName()) {
			return item.SetName(namespace)
		}
		return nil
	}
	if item.GetKind() == content.KptfileName {
		return nil
	}
	if livesInNamespace(item, scopes) {
		if err := item.SetNamespace(namespace); err != nil {
			return err
		}
	}
	for _, reference := range references(item) {
		if slices.Contains(former, reference.Value) {
			reference.Value = namespace
		}
	}
	annotations := item.GetAnnotations()
	moved := annotations[dependsOn]
	for _, name := range former {
		moved = strings.ReplaceAll(moved, "/namespaces/"+name+"/", "/namespaces/"+namespace+"/")
	}
	if moved == annotations[dependsOn] {
		return nil
	}
	return item.PipeE(yaml.SetAnnotation(dependsOn, moved))
}

// livesInNamespace decides by the kind, and for kinds that nobody knows by whether the object is in one now.
func livesInNamespace(item *content.Resource, scopes map[string]bool) bool {
	if namespaced, known := scopes[item.Group()+" "+item.GetKind()]; known {
		return namespaced
	}
	if namespaced, known := openapi.IsNamespaceScoped(yaml.TypeMeta{APIVersion: item.GetApiVersion(), Kind: item.GetKind()}); known {
		return namespaced
	}
	return newerNamespacedKinds[item.Group()+" "+item.GetKind()] || item.GetNamespace() != ""
}

// newerNamespacedKinds have versions that kyaml's schema, which is that of Kubernetes 1.21, lacks.
var newerNamespacedKinds = map[string]bool{
	"autoscaling HorizontalPodAutoscaler": true, "coordination.k8s.io LeaseCandidate": true, "storage.k8s.io CSIStorageCapacity": true,
	"resource.k8s.io ResourceClaim": true, "resource.k8s.io ResourceClaimTemplate": true,
}

// references returns the fields of the object that name a namespace.
func references(item *content.Resource) []*yaml.Node {
	var paths [][]string
	switch item.GetKind() {
	case "RoleBinding", "ClusterRoleBinding":
		paths = [][]string{{"subjects", "*", "namespace"}}
	case "ValidatingWebhookConfiguration", "MutatingWebhookConfiguration":
		paths = [][]string{{"webhooks", "*", "clientConfig", "service", "namespace"}}
	case "CustomResourceDefinition":
		paths = [][]string{{"spec", "conversion", "webhook", "clientConfig", "service", "namespace"}}
	case "APIService":
		paths = [][]string{{"spec", "service", "namespace"}}
	}
	var found []*yaml.Node
	for _, path := range paths {
		matches, err := item.Pipe(&yaml.PathMatcher{Path: path})
		if err == nil && matches != nil {
			found = append(found, matches.Content()...)
		}
	}
	return found
}
