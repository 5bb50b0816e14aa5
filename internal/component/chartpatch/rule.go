package chartpatch

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/releaseutil"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/kustomize/api/filters/patchjson6902"
	"sigs.k8s.io/kustomize/api/resource"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/resid"
	kyaml "sigs.k8s.io/kustomize/kyaml/yaml"
	"sigs.k8s.io/yaml"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// rule is one patch with one target. An entry of patches has several if it has several documents.
type rule struct {
	// name identifies the rule in messages.
	name     string
	optional bool

	identity            *types.SelectorRegex
	labels, annotations labels.Selector

	// Either merge is set, or operations are the JSON of a JSON 6902 patch.
	merge      *resource.Resource
	operations string
}

func parse(patches []corev1alpha1.HelmPatch, namespace string) ([]rule, error) {
	var rules []rule
	for i, patch := range patches {
		parsed, err := parseOne(patch, namespace)
		if err != nil {
			return nil, fmt.Errorf("patches[%d] is invalid: %w", i, err)
		}
		for _, next := range parsed {
			next.name, next.optional = fmt.Sprintf("patches[%d] (%s)", i, next.name), patch.Optional
			rules = append(rules, next)
		}
	}
	return rules, nil
}

func parseOne(patch corev1alpha1.HelmPatch, namespace string) ([]rule, error) {
	first, err := yaml.YAMLToJSON([]byte(patch.Patch))
	if err != nil {
		return nil, err
	}
	if bytes.HasPrefix(first, []byte("[")) {
		parsed, err := parseOperations(patch, first)
		return []rule{parsed}, err
	}
	merges, err := resource.NewFactory(nil).SliceFromBytes([]byte(patch.Patch))
	switch {
	case err != nil || len(merges) == 0: // kustomize's error quotes the whole patch, which may contain Secret data
		return nil, errors.New("it must be a list of JSON 6902 operations, or a strategic merge patch with apiVersion, kind and metadata.name")
	case len(merges) > 1 && patch.Target != nil:
		return nil, errors.New("it has a target and several documents: make an entry for each")
	}
	var rules []rule
	options := ptr.Deref(patch.Options, corev1alpha1.HelmPatchOptions{})
	for _, merge := range merges {
		parsed, err := newRule(ptr.Deref(patch.Target, implicitTarget(merge, namespace)))
		if err != nil {
			return nil, err
		}
		if patch.Target == nil {
			parsed.name = strings.TrimSpace(merge.GetApiVersion() + " " + merge.GetKind() + " " + strings.TrimPrefix(merge.GetNamespace()+"/"+merge.GetName(), "/"))
		}
		if options.AllowNameChange {
			merge.AllowNameChange()
		}
		if options.AllowKindChange {
			merge.AllowKindChange()
		}
		parsed.merge = merge
		rules = append(rules, parsed)
	}
	return rules, nil
}

func parseOperations(patch corev1alpha1.HelmPatch, encoded []byte) (rule, error) {
	var operations []struct {
		Op   string
		Path *string
	}
	switch {
	case patch.Target == nil:
		return rule{}, errors.New("a JSON 6902 patch needs a target")
	case patch.Options != nil:
		return rule{}, errors.New("options apply only to a strategic merge patch: remove them")
	case len(releaseutil.SplitManifests(patch.Patch)) > 1:
		return rule{}, errors.New("a JSON 6902 patch must be one document: make an entry for each")
	case json.Unmarshal(encoded, &operations) != nil || len(operations) == 0:
		return rule{}, errors.New("a JSON 6902 patch must be a list of operations, each with op and path")
	}
	for i, operation := range operations {
		if !slices.Contains([]string{"add", "remove", "replace", "move", "copy", "test"}, operation.Op) || operation.Path == nil {
			return rule{}, fmt.Errorf("operation %d needs a path, and an op of add, remove, replace, move, copy or test", i)
		}
	}
	parsed, err := newRule(*patch.Target)
	parsed.operations = string(encoded)
	return parsed, err
}

// implicitTarget derives the target of a strategic merge patch from its own kind and name.
func implicitTarget(merge *resource.Resource, namespace string) corev1alpha1.HelmPatchTarget {
	kind := merge.GetGvk()
	return corev1alpha1.HelmPatchTarget{
		Group: cmp.Or(regexp.QuoteMeta(kind.Group), "^$"), Version: regexp.QuoteMeta(kind.Version), Kind: regexp.QuoteMeta(kind.Kind),
		Name: regexp.QuoteMeta(merge.GetName()), Namespace: regexp.QuoteMeta(cmp.Or(merge.GetNamespace(), namespace)),
	}
}

// newRule returns a rule for a target, without a patch.
func newRule(target corev1alpha1.HelmPatchTarget) (rule, error) {
	described, _ := json.Marshal(target) // it has only strings
	identity, identityErr := types.NewSelectorRegex(&types.Selector{ResId: resid.ResId{
		Gvk: resid.Gvk{Group: target.Group, Version: target.Version, Kind: target.Kind}, Name: target.Name, Namespace: target.Namespace,
	}})
	byLabels, labelsErr := labels.Parse(target.LabelSelector)
	byAnnotations, annotationsErr := labels.Parse(target.AnnotationSelector)
	if err := cmp.Or(identityErr, labelsErr, annotationsErr); err != nil {
		return rule{}, fmt.Errorf("its target: %w", err)
	}
	return rule{name: "target " + string(described), identity: identity, labels: byLabels, annotations: byAnnotations}, nil
}

// selects reports whether the rule targets an object. A missing namespace defaults to the release's, because not all
// charts set it.
func (r rule) selects(head *metav1.PartialObjectMetadata, namespace string) bool {
	kind := head.GroupVersionKind()
	return r.identity.MatchGvk(resid.Gvk{Group: kind.Group, Version: kind.Version, Kind: kind.Kind}) &&
		r.identity.MatchName(head.Name) && r.identity.MatchNamespace(cmp.Or(head.Namespace, namespace)) &&
		r.labels.Matches(labels.Set(head.Labels)) && r.annotations.Matches(labels.Set(head.Annotations))
}

// apply returns the JSON of the patched object, or nil if the patch deletes it.
func (r rule) apply(object []byte) ([]byte, error) {
	// A merge keeps the style of a field, so the quotes of JSON would turn a patched number into a string.
	text, err := yaml.JSONToYAML(object)
	if err != nil {
		return nil, err
	}
	node, err := kyaml.Parse(string(text))
	if err != nil {
		return nil, err
	}
	target := &resource.Resource{RNode: *node}
	if r.merge == nil {
		err = target.ApplyFilter(patchjson6902.Filter{Patch: r.operations})
	} else {
		merge := r.merge.DeepCopy()
		merge.SetApiVersion(target.GetApiVersion())
		err = target.ApplySmPatch(merge)
	}
	if err != nil || target.IsNilOrEmpty() {
		return nil, err
	}
	if r.merge != nil && (r.merge.NameChangeAllowed() || r.merge.KindChangeAllowed()) {
		target.RemoveBuildAnnotations()
	}
	return target.MarshalJSON()
}
