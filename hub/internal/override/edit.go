package override

import (
	"encoding/json"
	"errors"
	"fmt"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"k8s.io/apimachinery/pkg/runtime"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/directive"
	"wheelwright.dev/wheelwright/shared/exact"
)

// nullRule determines how a merge treats null.
type nullRule int

const (
	nullRemoves nullRule = iota
	nullStays
	// nullStaysInValues is nullStays below the key values, and nullRemoves elsewhere.
	nullStaysInValues
)

func (r nullRule) below(key string) nullRule {
	if r == nullStays || r == nullStaysInValues && key == valuesProperty {
		return nullStays
	}
	return nullRemoves
}

// edit merges into a JSON object, and then patches it.
func edit(base, over *runtime.RawExtension, patch []corev1alpha1.PatchOperation, nulls nullRule) (*runtime.RawExtension, error) {
	if over == nil && len(patch) == 0 {
		return base, nil
	}
	var target, overlay any
	if err := errors.Join(exact.Decode(cue.OrEmpty(corev1alpha1.Raw(base)), &target), exact.Decode(cue.OrEmpty(corev1alpha1.Raw(over)), &overlay)); err != nil {
		return nil, err
	}
	if over != nil {
		target = merge(target, overlay, nulls)
	}
	encoded, err := json.Marshal(target)
	if err != nil {
		return nil, err
	}
	for i, operation := range patch {
		if encoded, err = apply(encoded, operation); err != nil {
			return nil, fmt.Errorf("patch[%d] (%s %s): %w", i, operation.Op, operation.Path, err)
		}
	}
	return &runtime.RawExtension{Raw: encoded}, nil
}

// merge follows RFC 7396, except that a directive is one value. Merged key by key, two directives would become a plain map.
func merge(target, overlay any, nulls nullRule) any {
	changes, isMap := overlay.(map[string]any)
	if !isMap || directive.Is(overlay) {
		return overlay
	}
	merged, isMap := target.(map[string]any)
	if !isMap || directive.Is(target) && len(changes) > 0 {
		merged = map[string]any{}
	}
	for key, value := range changes {
		if value == nil && nulls != nullStays {
			delete(merged, key)
		} else {
			merged[key] = merge(merged[key], value, nulls.below(key))
		}
	}
	return merged
}

func apply(document []byte, operation corev1alpha1.PatchOperation) ([]byte, error) {
	encoded, err := json.Marshal([]corev1alpha1.PatchOperation{operation})
	if err != nil {
		return nil, err
	}
	needsFrom := operation.Op == "move" || operation.Op == "copy"
	if needsValue := !needsFrom && operation.Op != "remove"; needsValue != (operation.Value != nil) || needsFrom != (operation.From != "") {
		return nil, errors.New("add, replace and test take a value, move and copy take from, and remove takes neither")
	}
	patch, err := jsonpatch.DecodePatch(encoded)
	if err != nil {
		return nil, err
	}
	if document, err = patch.ApplyWithOptions(document, &jsonpatch.ApplyOptions{EscapeHTML: true}); err != nil {
		return nil, err
	}
	if len(document) > cue.MaxPropertiesBytes { // each copy can double it
		return nil, fmt.Errorf("the result has more than %d bytes", cue.MaxPropertiesBytes)
	}
	return document, nil
}
