package vald

import (
	"maps"

	"k8s.io/apimachinery/pkg/util/validation"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/nodepool"
)

// specBuilder builds the ValdRelease spec for one infrastructure entry.
type specBuilder struct {
	*builder
	// fieldPath is the entry's path in the spec.
	fieldPath string
	placement agentPlacement
	// agents is the number of agent pods.
	agents int64
}

// omitEmpty deletes empty string fields, so that the template or Vald's chart supplies their defaults.
func omitEmpty(fields object) object {
	maps.DeleteFunc(fields, func(_ string, value any) bool { return value == "" })
	return fields
}

func (b *builder) label(name string) string {
	return nodepool.Label(b.config.NodePoolLabelPrefix, name)
}

// labels returns the labels of a ValdRelease.
func (s *specBuilder) labels(infrastructure valdv1.Infrastructure) object {
	labels := object{
		"app.kubernetes.io/managed-by":    "vald.vdaas.org",
		"vald.vdaas.org/managed-resource": "ValdRelease",
		s.label(nodepool.Namespace):       s.vor.Namespace,
	}
	for _, entry := range []struct{ name, value string }{{nodepool.Type, infrastructure.Type}, {nodepool.Role, infrastructure.Role}} {
		if len(validation.IsValidLabelValue(entry.value)) > 0 {
			s.warn("%s.%s is %q, which is not a valid label value: the ValdReleases do not have the label", s.fieldPath, entry.name, entry.value)
			continue
		}
		labels[s.label(entry.name)] = entry.value
	}
	return labels
}

func (s *specBuilder) logging(level string) object {
	for _, fallback := range []string{s.vald.Defaults.LogLevel, s.config.LogLevel} {
		if level == "" {
			level = fallback
		}
	}
	return object{"level": level, "format": "raw", "logger": "glg"}
}

// onNodePool schedules a component on the namespace's nodes of the given pool type.
func (s *specBuilder) onNodePool(component object, nodeType string) object {
	namespace, typ := s.label(nodepool.Namespace), s.label(nodepool.Type)
	component["nodeSelector"] = object{namespace: s.vor.Namespace, typ: nodeType}
	component["tolerations"] = []any{
		object{"key": namespace, "operator": "Equal", "value": s.vor.Namespace, "effect": "NoSchedule"},
		object{"key": typ, "operator": "Equal", "value": nodeType},
	}
	return component
}

// spread spreads the pods of a component across nodes. name is their component label in Vald's chart.
func spread(component object, name string) object {
	component["topologySpreadConstraints"] = []any{object{
		"maxSkew": int64(1), "topologyKey": "kubernetes.io/hostname", "whenUnsatisfiable": "DoNotSchedule",
		"labelSelector": object{"matchLabels": object{"app.kubernetes.io/component": name}},
	}}
	return component
}
