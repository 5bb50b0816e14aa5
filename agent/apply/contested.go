package apply

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v4/fieldpath"
	"sigs.k8s.io/structured-merge-diff/v4/value"
)

// handlers are the action fields of probes and lifecycle hooks.
var handlers = []string{"exec", "httpGet", "tcpSocket", "grpc", "sleep"}

// alternatives lists the mutually exclusive fields of built-in kinds, by parent field.
var alternatives = map[string][]string{
	"env":                      {"value", "valueFrom"},
	"valueFrom":                {"fieldRef", "resourceFieldRef", "configMapKeyRef", "secretKeyRef", "fileKeyRef"},
	"livenessProbe":            handlers,
	"readinessProbe":           handlers,
	"startupProbe":             handlers,
	"postStart":                handlers,
	"preStop":                  handlers,
	"backend":                  {"service", "resource"},
	"defaultBackend":           {"service", "resource"},
	"port":                     {"name", "number"},
	"clientConfig":             {"url", "service"},
	"PodDisruptionBudget.spec": {"minAvailable", "maxUnavailable"},
}

// dependentFields lists fields that are valid only for certain values of a sibling field. "" stands for the sibling's
// default.
var dependentFields = map[string][]struct {
	field, sibling string
	values         []string
}{
	"strategy":       {{"rollingUpdate", "type", []string{"", "RollingUpdate"}}},
	"updateStrategy": {{"rollingUpdate", "type", []string{"", "RollingUpdate"}}},
	"conversion":     {{"webhook", "strategy", []string{"Webhook"}}},
	"Service.spec": {
		{"externalName", "type", []string{"ExternalName"}},
		{"externalTrafficPolicy", "type", []string{"NodePort", "LoadBalancer"}},
		{"healthCheckNodePort", "type", []string{"LoadBalancer"}},
		{"allocateLoadBalancerNodePorts", "type", []string{"LoadBalancer"}},
		{"loadBalancerClass", "type", []string{"LoadBalancer"}},
		{"loadBalancerSourceRanges", "type", []string{"LoadBalancer"}},
	},
}

// serviceAccountFields are aliases. The API server defaults each from the other, so both must be removed together.
var serviceAccountFields = []string{"serviceAccount", "serviceAccountName"}

// contested returns the fields of live that contradict desired: other members of a union, set by defaulting or by
// another writer. An apply does not remove them, since it never owned them, and so is rejected or has no effect. The
// paths in unowned may be removed only if no manager owns them. rejected means that the apply failed, so live predates
// it.
func contested(live, desired *unstructured.Unstructured, rejected bool) (paths, unowned []fieldpath.Path) {
	kind := desired.GroupVersionKind()
	if live == nil || strings.Contains(kind.Group, ".") && !strings.HasSuffix(kind.Group, ".k8s.io") {
		return nil, nil // the merge keys of custom kinds depend on their schema
	}
	finder := &contestedFinder{kind: kind.Kind, rejected: rejected}
	finder.fields("", nil, live.Object, desired.Object)
	return finder.paths, finder.unowned
}

// contestedFinder collects the paths of contested fields.
type contestedFinder struct {
	kind     string
	rejected bool
	paths    []fieldpath.Path
	unowned  []fieldpath.Path
}

// fields compares the children of the named field.
func (c *contestedFinder) fields(name string, parent fieldpath.Path, live, desired map[string]any) {
	for _, field := range c.excluded(name, live, desired) {
		c.paths = append(c.paths, appendPath(parent, fieldpath.PathElement{FieldName: &field}))
	}
	isNamed := func(field string) bool { return desired[field] != nil }
	// In a Pod, unlike a pod template, admission sets the ServiceAccount and it is immutable.
	if c.kind != "Pod" && desired["containers"] != nil && !slices.ContainsFunc(serviceAccountFields, isNamed) && live[serviceAccountFields[0]] != nil {
		for _, field := range serviceAccountFields {
			c.unowned = append(c.unowned, appendPath(parent, fieldpath.PathElement{FieldName: &field}))
		}
	}
	for field, value := range desired {
		path := appendPath(parent, fieldpath.PathElement{FieldName: &field})
		switch value := value.(type) {
		case map[string]any:
			if actual, ok := live[field].(map[string]any); ok {
				c.fields(field, path, actual, value)
			}
		case []any:
			if actual, ok := live[field].([]any); ok {
				c.elements(field, path, actual, value)
			}
		}
	}
}

// excluded returns the fields of live that cannot coexist with those of desired.
func (c *contestedFinder) excluded(name string, live, desired map[string]any) []string {
	if name == "spec" {
		name = c.kind + ".spec"
	}
	union, found := alternatives[name]
	if name == "volumes" {
		union, found = slices.AppendSeq(slices.Collect(maps.Keys(live)), maps.Keys(desired)), true
		union = slices.DeleteFunc(union, func(field string) bool { return field == "name" })
	}
	var excluded []string
	if found && slices.ContainsFunc(union, func(field string) bool { return desired[field] != nil }) {
		excluded = slices.DeleteFunc(slices.Clone(union), func(field string) bool { return live[field] == nil || desired[field] != nil })
	}
	for _, rule := range dependentFields[name] {
		sibling, _ := desired[rule.sibling].(string)
		if sibling == "" && !c.rejected {
			sibling, _ = live[rule.sibling].(string)
		}
		if live[rule.field] != nil && desired[rule.field] == nil && !slices.Contains(rule.values, sibling) {
			excluded = append(excluded, rule.field)
		}
	}
	return excluded
}

// elements compares the elements of a list that an apply merges by a key.
func (c *contestedFinder) elements(name string, parent fieldpath.Path, live, desired []any) {
	for _, element := range live {
		actual, ok := element.(map[string]any)
		key := keyOf(name, actual)
		if !ok || key == nil {
			return
		}
		path := appendPath(parent, fieldpath.PathElement{Key: key})
		same := slices.IndexFunc(desired, func(element any) bool {
			fields, _ := element.(map[string]any)
			other := keyOf(name, fields)
			return other != nil && other.Equals(*key)
		})
		switch {
		case same >= 0:
			c.fields(name, path, actual, desired[same].(map[string]any))
		case name == "ports" && slices.ContainsFunc(desired, func(element any) bool { return c.isSamePort(actual, element) }):
			c.paths = append(c.paths, path)
		}
	}
}

// isSamePort reports whether two ports have the same name, which must be unique. One port of a Service may be unnamed.
func (c *contestedFinder) isSamePort(live map[string]any, desired any) bool {
	fields, _ := desired.(map[string]any)
	name, _ := fields["name"].(string)
	actual, _ := live["name"].(string)
	return name == actual && (name != "" || c.kind == "Service")
}

// keyOf returns the merge key of an element of the named list, or nil if the list is atomic.
func keyOf(list string, element map[string]any) *value.FieldList {
	var names []string
	switch {
	case slices.Contains([]string{"containers", "initContainers", "volumes", "env", "webhooks"}, list):
		names = []string{"name"}
	case list == "ports" && element["containerPort"] != nil:
		names = []string{"containerPort", "protocol"}
	case list == "ports" && element["port"] != nil:
		names = []string{"port", "protocol"}
	default:
		return nil
	}
	key := value.FieldList{}
	for _, name := range names {
		field := element[name]
		if field == nil && name == "protocol" {
			field = "TCP"
		}
		key = append(key, value.Field{Name: name, Value: value.NewValueInterface(field)})
	}
	return &key
}

// appendPath returns a copy of parent with element appended.
func appendPath(parent fieldpath.Path, element fieldpath.PathElement) fieldpath.Path {
	return append(slices.Clone(parent), element)
}
