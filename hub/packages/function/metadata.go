package function

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

// podTemplates returns the paths of the templates of pods and jobs that the object has.
func podTemplates(item *content.Resource) (paths []string) {
	spec := entry(item.YNode(), "spec")
	switch kind, group := item.GetKind(), item.Group(); {
	case kind == "Deployment", kind == "ReplicaSet", kind == "DaemonSet", kind == "StatefulSet" && group == "apps",
		kind == "ReplicationController" && group == "", kind == "Job" && group == "batch":
		if entry(spec, "template") != nil {
			paths = append(paths, "spec/template")
		}
	case kind == "CronJob" && group == "batch":
		job := entry(spec, "jobTemplate")
		if job != nil {
			paths = append(paths, "spec/jobTemplate")
		}
		if entry(entry(job, "spec"), "template") != nil {
			paths = append(paths, "spec/jobTemplate/spec/template")
		}
	}
	return paths
}

// labelFields returns the paths of the maps that get every label, and of the selectors that may also match other
// workloads' pods.
func labelFields(item *content.Resource) (own, selectors []string) {
	own = []string{"metadata/labels"}
	for _, template := range podTemplates(item) {
		own = append(own, template+"/metadata/labels")
		selectors = append(selectors, template+"/spec/topologySpreadConstraints/labelSelector/matchLabels")
	}
	switch kind, group := item.GetKind(), item.Group(); {
	case (kind == "Service" || kind == "ReplicationController") && group == "":
		own = append(own, "spec/selector")
	case kind == "Deployment", kind == "ReplicaSet", kind == "DaemonSet":
		own = append(own, "spec/selector/matchLabels")
	case kind == "StatefulSet" && group == "apps":
		own = append(own, "spec/selector/matchLabels", "spec/volumeClaimTemplates[]/metadata/labels")
	case kind == "Job" && group == "batch", kind == "PodDisruptionBudget" && group == "policy":
		selectors = append(selectors, "spec/selector/matchLabels")
	case kind == "CronJob" && group == "batch":
		selectors = append(selectors, "spec/jobTemplate/spec/selector/matchLabels")
	case kind == "NetworkPolicy" && group == "networking.k8s.io":
		selectors = append(selectors, "spec/podSelector/matchLabels", "spec/ingress/from/podSelector/matchLabels", "spec/egress/to/podSelector/matchLabels")
	}
	return own, selectors
}

func specsOf(paths []string, create bool) types.FsSlice {
	specs := make(types.FsSlice, len(paths))
	for i, path := range paths {
		specs[i] = types.FieldSpec{Path: path, CreateIfNotPresent: create}
	}
	return specs
}

// setAll returns a function that sets the values in a mapping. With onlyPresent, it adds no keys.
func setAll(values map[string]string, onlyPresent bool) func(*yaml.Node) error {
	keys := slices.Sorted(maps.Keys(values))
	return func(mapping *yaml.Node) error {
		for _, key := range keys {
			if onlyPresent && entry(mapping, key) == nil {
				continue
			}
			if err := setEntry(mapping, key, values[key]); err != nil {
				return err
			}
		}
		return nil
	}
}

// setLabels sets labels on non-local objects, their pod templates and their own selectors. In other selectors, it only
// updates existing keys.
func setLabels(_ context.Context, list *ResourceList) (err error) {
	var config struct{ Labels map[string]string }
	if list.hasConfigMap() {
		config.Labels, err = list.configData()
	} else {
		config, err = decodeConfig[struct{ Labels map[string]string }](list, configMap, "SetLabels")
	}
	if err != nil {
		return err
	}
	if len(config.Labels) == 0 {
		list.warn("there are no labels to set")
		return nil
	}
	add, update := setAll(config.Labels, false), setAll(config.Labels, true)
	for _, item := range list.Items {
		if item.IsLocal() {
			continue
		}
		own, selectors := labelFields(item)
		if err := errors.Join(visitFields(item, specsOf(own, true), yaml.MappingNode, add), visitFields(item, specsOf(selectors, false), 0, update)); err != nil {
			return err
		}
	}
	return nil
}

type commonLabelsConfig struct {
	Labels     map[string]string
	Additional types.FsSlice `yaml:"additionalLabelFields"`
	Deprecated types.FsSlice `yaml:"fieldSpecs"`
}

// setCommonLabels is set-labels v0.1, which is kustomize's commonLabels: it adds the labels to every selector that has matchLabels.
func setCommonLabels(_ context.Context, list *ResourceList) (err error) {
	var config commonLabelsConfig
	if list.hasConfigMap() {
		config.Labels, err = list.configData()
	} else {
		config, err = decodeConfig[commonLabelsConfig](list, configMap, "SetLabels", "SetLabelConfig")
	}
	if err != nil {
		return err
	}
	return list.setInFields("labels", config.Labels, config.Additional, config.Deprecated, func(item *content.Resource) types.FsSlice {
		own, selectors := labelFields(item)
		if kind := item.GetKind(); item.Group() != "apps" || kind != "Deployment" && kind != "StatefulSet" {
			selectors = slices.DeleteFunc(selectors, func(path string) bool { return strings.Contains(path, "/topologySpreadConstraints/") })
			return append(specsOf(own, true), specsOf(selectors, false)...)
		}
		for _, affinity := range []string{"spec/template/spec/affinity/podAffinity", "spec/template/spec/affinity/podAntiAffinity"} {
			selectors = append(selectors, affinity+"/requiredDuringSchedulingIgnoredDuringExecution/labelSelector/matchLabels",
				affinity+"/preferredDuringSchedulingIgnoredDuringExecution/podAffinityTerm/labelSelector/matchLabels")
		}
		return append(specsOf(own, true), specsOf(selectors, false)...)
	})
}

type annotationsConfig struct {
	Annotations map[string]string
	Additional  types.FsSlice `yaml:"additionalAnnotationFields"`
	Deprecated  types.FsSlice `yaml:"fieldSpecs"`
}

// setAnnotations sets annotations on all objects, local ones too, and on their pods.
func setAnnotations(_ context.Context, list *ResourceList) (err error) {
	var config annotationsConfig
	if list.hasConfigMap() {
		config.Annotations, err = list.configData()
	} else {
		config, err = decodeConfig[annotationsConfig](list, configMap, "SetAnnotations", "SetAnnotationConfig")
	}
	if err != nil {
		return err
	}
	return list.setInFields("annotations", config.Annotations, config.Additional, config.Deprecated, func(item *content.Resource) types.FsSlice {
		paths := []string{"metadata/annotations"}
		for _, template := range podTemplates(item) {
			paths = append(paths, template+"/metadata/annotations")
		}
		return specsOf(paths, true)
	})
}

// setInFields sets values in the standard fields of all objects, and in the additional fields of the configuration.
func (l *ResourceList) setInFields(
	noun string, values map[string]string, current, deprecated types.FsSlice, standard func(*content.Resource) types.FsSlice,
) error {
	additional, err := additionalFields(current, deprecated)
	if err != nil {
		return l.configError(err)
	}
	if len(values) == 0 {
		return l.configError(errors.New("there are no " + noun + " to set"))
	}
	add := setAll(values, false)
	for _, item := range l.Items {
		if err := visitFields(item, append(standard(item), additional...), yaml.MappingNode, add); err != nil {
			return err
		}
	}
	return nil
}
