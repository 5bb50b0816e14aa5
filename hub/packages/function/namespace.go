package function

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/filters/namespace"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/openapi"
	"sigs.k8s.io/kustomize/kyaml/resid"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

const (
	dependsOn = "config.kubernetes.io/depends-on"
	// upstreamIdentifier is kpt's annotation for an object's upstream identity, as group|kind|namespace|name.
	upstreamIdentifier = "internal.kpt.dev/upstream-identifier"
)

type namespaceConfig struct {
	Namespace string
	Matcher   string `yaml:"namespaceMatcher"`
}

func readNamespaceConfig(list *ResourceList) (config namespaceConfig, err error) {
	if list.hasConfigMap() && list.Config.GetName() == contextName { // it also has values for other functions
		var data map[string]string
		data, err = list.configData()
		config = namespaceConfig{Namespace: cmp.Or(data["namespace"], data["name"]), Matcher: data["namespaceMatcher"]}
	} else {
		config, err = decodeConfig[namespaceConfig](list, configMap, "SetNamespace")
	}
	if err == nil && config.Namespace == "" {
		err = list.configError(errNoNamespace)
	}
	return config, err
}

var errNoNamespace = errors.New("namespace must not be empty: it is the namespace to set")

// setNamespace replaces every namespace, or the one that namespaceMatcher names: in objects that are not local, in the names of Namespaces, and in
// references.
func setNamespace(_ context.Context, list *ResourceList) error {
	config, err := readNamespaceConfig(list)
	if err != nil {
		return err
	}
	items := slices.DeleteFunc(slices.Clone(list.Items), func(item *content.Resource) bool { return item.IsLocal() || item.GetKind() == content.KptfileName })
	move := namespaceMove{namespaceConfig: config, scopes: customScopes(list.Items), vacated: map[string]bool{}, moved: map[string]bool{}, origins: map[string]bool{}}
	for _, item := range items {
		if err := move.moveObject(item); err != nil {
			return fmt.Errorf("%s: %w", item.Place(), err)
		}
	}
	if config.Matcher == "" && len(move.origins) > 1 {
		return fmt.Errorf("upstream has these objects in several namespaces (%s): name the one to replace in namespaceMatcher",
			strings.Join(slices.Sorted(maps.Keys(move.origins)), ", "))
	}
	for _, item := range items {
		if err := move.updateReferences(list, item); err != nil {
			return err
		}
	}
	return nil
}

// namespaceMove is one run of set-namespace.
type namespaceMove struct {
	namespaceConfig
	scopes map[string]bool
	// vacated holds the objects' former namespaces, moved their former identities in depends-on format, and origins
	// their upstream namespaces.
	vacated, moved, origins map[string]bool
}

func (m namespaceMove) matches(namespaces ...string) bool {
	return m.Matcher == "" || slices.Contains(namespaces, m.Matcher)
}

// moveObject moves an object, or renames a Namespace.
func (m namespaceMove) moveObject(item *content.Resource) error {
	var origin [4]string
	copy(origin[:], strings.Split(annotation(item, upstreamIdentifier), "|"))
	metadata := entry(item.YNode(), "metadata")
	if item.GetKind() == "Namespace" && item.GetApiVersion() == "v1" && m.matches(item.GetName(), origin[3]) {
		m.vacated[item.GetName()] = true
		return setEntry(metadata, "name", m.Namespace)
	}
	if metadata == nil || !isNamespaced(item, m.scopes) {
		return nil
	}
	if origin[2] != "" && origin[2] != "~C" { // "~C" marks an unknown scope
		m.origins[origin[2]] = true
	}
	current := cmp.Or(entryText(metadata, "namespace"), "default")
	if !m.matches(current, origin[2]) {
		return nil
	}
	m.vacated[current] = true
	m.moved[item.Group()+"/namespaces/"+current+"/"+item.GetKind()+"/"+item.GetName()] = true
	return setEntry(metadata, "namespace", m.Namespace)
}

// referencePaths are the fields that name a namespace, by kind.
var referencePaths = map[string]string{
	"RoleBinding": "subjects/namespace", "ClusterRoleBinding": "subjects/namespace", "APIService": "spec/service/namespace",
	"CustomResourceDefinition":       "spec/conversion/webhook/clientConfig/service/namespace",
	"ValidatingWebhookConfiguration": webhookService, "MutatingWebhookConfiguration": webhookService,
}

// webhookService is a field that the catalog's function lacks. It only follows objects that were moved.
const webhookService = "webhooks/clientConfig/service/namespace"

// updateReferences changes the namespaces that an object refers to, once all objects have moved.
func (m namespaceMove) updateReferences(list *ResourceList, item *content.Resource) error {
	if before := annotation(item, dependsOn); before != "" {
		targets := strings.Split(before, ",")
		for i, target := range targets {
			if parts := strings.Split(target, "/"); m.moved[strings.TrimSpace(target)] {
				parts[2] = m.Namespace
				targets[i] = strings.Join(parts, "/")
			}
		}
		if err := setEntry(entry(entry(item.YNode(), "metadata"), "annotations"), dependsOn, strings.Join(targets, ",")); err != nil {
			return err
		}
	}
	path := referencePaths[item.GetKind()]
	if path == "" {
		return nil
	}
	return visitFields(item, types.FsSlice{{Path: path}}, 0, func(field *yaml.Node) error {
		current := cmp.Or(field.Alias, field).Value
		if current == m.Namespace || !m.matches(current) || path == webhookService && !m.vacated[current] {
			return nil
		}
		if m.Matcher == "" && !m.vacated[current] {
			list.warn(fmt.Sprintf("%s referred to namespace %s, which has no object of the package, and now refers to %s: set namespaceMatcher to keep it",
				item.Identity(), current, m.Namespace))
		}
		setString(field, m.Namespace)
		return nil
	})
}

func annotation(item *content.Resource, key string) string {
	return entryText(entry(entry(item.YNode(), "metadata"), "annotations"), key)
}

// setKustomizeNamespace is set-namespace v0.1 and v0.2, which is kustomize's transformer: it treats unknown kinds as namespaced, and among
// subjects moves those named default and the package's own ServiceAccounts.
func setKustomizeNamespace(_ context.Context, list *ResourceList) error {
	config, err := decodeConfig[struct {
		Namespace  string
		Additional types.FsSlice `yaml:"additionalNamespaceFields"`
		Deprecated types.FsSlice `yaml:"fieldSpecs"`
	}](list, configMap, "SetNamespace", "SetNamespaceConfig")
	if list.hasConfigMap() && list.Config.GetName() == contextName {
		var own namespaceConfig
		own, err = readNamespaceConfig(list)
		config.Namespace = own.Namespace
	}
	if err != nil {
		return err
	}
	specs, err := additionalFields(config.Additional, config.Deprecated)
	if config.Namespace == "" {
		err = errNoNamespace
	}
	if err != nil {
		return list.configError(err)
	}
	specs = append(specs, types.FieldSpec{Gvk: resid.Gvk{Kind: "Namespace"}, Path: "metadata/name"})
	for _, kind := range []string{"APIService", "CustomResourceDefinition"} {
		specs = append(specs, types.FieldSpec{Gvk: resid.Gvk{Kind: kind}, Path: referencePaths[kind]})
	}
	accounts := map[string]bool{}
	for _, item := range list.Items {
		if item.GetKind() == "ServiceAccount" {
			accounts[item.GetName()] = true
		}
	}
	defer keepFormatting(list.Items)()
	for _, item := range list.Items {
		if err := moveSubjects(item, accounts, config.Namespace); err != nil {
			return err
		}
		if item.GetKind() == content.KptfileName {
			continue
		}
		if _, err := (namespace.Filter{Namespace: config.Namespace, FsSlice: specs}).Filter([]*yaml.RNode{item.RNode}); err != nil {
			return fmt.Errorf("%s: %w", item.Place(), err)
		}
	}
	return nil
}

// moveSubjects sets the namespace of the subjects of a binding that are one of the named ServiceAccounts.
func moveSubjects(item *content.Resource, accounts map[string]bool, to string) error {
	subjects := entry(item.YNode(), "subjects")
	if kind := item.GetKind(); subjects == nil || kind != "RoleBinding" && kind != "ClusterRoleBinding" {
		return nil
	}
	for _, subject := range subjects.Content {
		if entryText(subject, "kind") == "ServiceAccount" && accounts[entryText(subject, "name")] {
			if err := setEntry(subject, "namespace", to); err != nil {
				return err
			}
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

// isNamespaced reports whether an object's kind is namespaced. An unknown kind counts as namespaced if the object has a
// namespace.
func isNamespaced(item *content.Resource, scopes map[string]bool) bool {
	if namespaced, known := scopes[item.Group()+" "+item.GetKind()]; known {
		return namespaced
	}
	if namespaced, known := openapi.IsNamespaceScoped(yaml.TypeMeta{APIVersion: item.GetApiVersion(), Kind: item.GetKind()}); known {
		return namespaced
	}
	return newerNamespacedKinds[item.Group()+" "+item.GetKind()] || item.GetNamespace() != ""
}

// newerNamespacedKinds have versions that are missing from kyaml's Kubernetes 1.21 schema.
var newerNamespacedKinds = map[string]bool{
	"autoscaling HorizontalPodAutoscaler": true, "coordination.k8s.io LeaseCandidate": true, "storage.k8s.io CSIStorageCapacity": true,
	"resource.k8s.io ResourceClaim": true, "resource.k8s.io ResourceClaimTemplate": true,
}
