package override

import (
	"encoding/json"
	"path"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/internal/component/rawmanifests"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// entry is a rawmanifests.Entry whose object stays encoded.
type entry struct {
	Name  string                `json:"name"`
	Value *runtime.RawExtension `json:"value"`
}

// Describe names the object that an override changes.
func Describe(change corev1alpha1.ObjectOverride) string {
	return change.Kind + " " + path.Join(change.Namespace, change.Name)
}

// Selects reports whether an override names the object of an encoded rawmanifests.Entry.
func Selects(change corev1alpha1.ObjectOverride, encoded []byte) bool {
	var decoded struct {
		Value struct {
			Kind     string
			Metadata struct{ Name, Namespace string }
		}
	}
	_ = json.Unmarshal(encoded, &decoded) // a field that is a directive stays empty, and the others are still read
	object := decoded.Value
	return object.Kind == change.Kind && object.Metadata.Name == change.Name && (change.Namespace == "" || object.Metadata.Namespace == change.Namespace)
}

// HasObject reports whether a component has the plain object that an override names, in its properties.
func HasObject(component corev1alpha1.ApplicationComponent, change corev1alpha1.ObjectOverride) bool {
	return len(selected(component, change)) > 0
}

// selected returns the output names of the objects that an override names.
func selected(component corev1alpha1.ApplicationComponent, change corev1alpha1.ObjectOverride) []string {
	if component.Type != rawmanifests.Type && component.Type != rawmanifests.HooksType {
		return nil
	}
	var names []string
	_, entries, _ := rawmanifests.Split(corev1alpha1.Raw(component.Properties)) // invalid properties have no objects
	for _, encoded := range entries {
		var item entry
		if Selects(change, encoded) && json.Unmarshal(encoded, &item) == nil {
			names = append(names, item.Name)
		}
	}
	return names
}

// changeObjects applies an override to the objects that it selects by their original names.
func (d *draft) changeObjects(original corev1alpha1.ApplicationComponent, change corev1alpha1.ObjectOverride) error {
	names := selected(original, change)
	if len(names) == 0 {
		return nil
	}
	return d.eachObject(func(item *entry) (keep bool, err error) {
		if slices.Contains(names, item.Name) {
			d.disabledObjects[item.Name] = ptr.Deref(change.Disabled, d.disabledObjects[item.Name])
			item.Value, err = edit(item.Value, change.Merge, change.Patch, nullRemoves)
		}
		return true, err
	})
}

func (d *draft) dropObjects() error {
	if len(d.disabledObjects) == 0 {
		return nil
	}
	return d.eachObject(func(item *entry) (bool, error) { return !d.disabledObjects[item.Name], nil })
}

func (d *draft) eachObject(visit func(*entry) (keep bool, err error)) error {
	stored, entries, err := rawmanifests.Split(corev1alpha1.Raw(d.Properties))
	if err != nil {
		return err
	}
	var kept []json.RawMessage
	for _, encoded := range entries {
		var item entry
		if err := json.Unmarshal(encoded, &item); err != nil {
			return err
		}
		keep, err := visit(&item)
		if err != nil {
			return err
		}
		if encoded, err = json.Marshal(item); err != nil {
			return err
		}
		if keep {
			kept = append(kept, encoded)
		}
	}
	d.Properties = &runtime.RawExtension{Raw: rawmanifests.Encode(kept)}
	if stored > 0 {
		d.Properties.Raw, err = rawmanifests.Placeholder(stored, kept)
	}
	return err
}
