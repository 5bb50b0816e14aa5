package apply

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v4/fieldpath"
	"sigs.k8s.io/structured-merge-diff/v4/value"
)

// handlers are how a probe, or a hook of a container's lifecycle, acts.
var handlers = []string{"exec", "httpGet", "tcpSocket", "grpc", "sleep"}

// alternatives are fields of which an object of Kubernetes' own kinds may have one only, by the field that they stand in.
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

// needs are fields that are allowed beside some values of another one only: {field, its sibling, the values}. "" among the values means
// that the default is one of them.
var needs = map[string][]struct {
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

// twins are two names of one field. The API server fills in each from the other one, so that neither goes while one is there.
var twins = []string{"serviceAccount", "serviceAccountName"}

// contested are the fields of a live object that contradict what is wanted: the other side of an either/or that the API server
// filled in, or somebody else wrote. An apply leaves them, since they were never applied, and is refused for them, or ignored.
// unowned are those of them that go only if nobody wrote them. refused tells that the live object is as it was before the apply.
func contested(live, wanted *unstructured.Unstructured, refused bool) (paths, unowned []fieldpath.Path) {
	kind := wanted.GroupVersionKind()
	if live == nil || strings.Contains(kind.Group, ".") && !strings.HasSuffix(kind.Group, ".k8s.io") {
		return nil, nil // how the lists of custom kinds are merged stands in their schema
	}
	found := &contest{kind: kind.Kind, refused: refused}
	found.fields("", nil, live.Object, wanted.Object)
	return found.paths, found.unowned
}

// contest collects the paths of contested fields.
type contest struct {
	kind    string
	refused bool
	paths   []fieldpath.Path
	unowned []fieldpath.Path
}

// fields compares what stands in a field named name.
func (c *contest) fields(name string, at fieldpath.Path, live, wanted map[string]any) {
	for _, field := range c.excluded(name, live, wanted) {
		c.paths = append(c.paths, within(at, fieldpath.PathElement{FieldName: &field}))
	}
	isNamed := func(field string) bool { return wanted[field] != nil }
	// In a Pod, unlike a pod template, admission sets the ServiceAccount and it is immutable.
	if c.kind != "Pod" && wanted["containers"] != nil && !slices.ContainsFunc(twins, isNamed) && live[twins[0]] != nil {
		for _, field := range twins {
			c.unowned = append(c.unowned, within(at, fieldpath.PathElement{FieldName: &field}))
		}
	}
	for field, value := range wanted {
		path := within(at, fieldpath.PathElement{FieldName: &field})
		switch value := value.(type) {
		case map[string]any:
			if has, ok := live[field].(map[string]any); ok {
				c.fields(field, path, has, value)
			}
		case []any:
			if has, ok := live[field].([]any); ok {
				c.elements(field, path, has, value)
			}
		}
	}
}

// excluded are the fields of live that must not stand beside those of wanted.
func (c *contest) excluded(name string, live, wanted map[string]any) []string {
	if name == "spec" {
		name = c.kind + ".spec"
	}
	either, found := alternatives[name]
	if name == "volumes" {
		either, found = slices.AppendSeq(slices.Collect(maps.Keys(live)), maps.Keys(wanted)), true
		either = slices.DeleteFunc(either, func(field string) bool { return field == "name" })
	}
	var excluded []string
	if found && slices.ContainsFunc(either, func(field string) bool { return wanted[field] != nil }) {
		excluded = slices.DeleteFunc(slices.Clone(either), func(field string) bool { return live[field] == nil || wanted[field] != nil })
	}
	for _, one := range needs[name] {
		sibling, _ := wanted[one.sibling].(string)
		if sibling == "" && !c.refused {
			sibling, _ = live[one.sibling].(string)
		}
		if live[one.field] != nil && wanted[one.field] == nil && !slices.Contains(one.values, sibling) {
			excluded = append(excluded, one.field)
		}
	}
	return excluded
}

// elements compares the elements of a list that an apply merges by a key.
func (c *contest) elements(name string, at fieldpath.Path, live, wanted []any) {
	for _, element := range live {
		has, ok := element.(map[string]any)
		key := keyOf(name, has)
		if !ok || key == nil {
			return
		}
		path := within(at, fieldpath.PathElement{Key: key})
		same := slices.IndexFunc(wanted, func(element any) bool {
			fields, _ := element.(map[string]any)
			other := keyOf(name, fields)
			return other != nil && other.Equals(*key)
		})
		switch {
		case same >= 0:
			c.fields(name, path, has, wanted[same].(map[string]any))
		case name == "ports" && slices.ContainsFunc(wanted, func(element any) bool { return c.isSamePort(has, element) }):
			c.paths = append(c.paths, path)
		}
	}
}

// isSamePort tells whether two ports have one name, which only one of them can have. One port of a Service may have none.
func (c *contest) isSamePort(live map[string]any, wanted any) bool {
	fields, _ := wanted.(map[string]any)
	name, _ := fields["name"].(string)
	has, _ := live["name"].(string)
	return name == has && (name != "" || c.kind == "Service")
}

// keyOf is the key by which an apply merges an element of a list of that name, or nil for a list that is replaced as a whole.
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

// within is the path of an element at a path, with no memory shared between two of them.
func within(at fieldpath.Path, element fieldpath.PathElement) fieldpath.Path {
	return append(slices.Clone(at), element)
}
