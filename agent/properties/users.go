package properties

import (
	"encoding/json"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/versions"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/directive"
)

// source is a ConfigMap, Secret or Component that a Component of the same namespace takes values from.
type source struct{ kind, name string }

// Users indexes Components by the objects that they take values from. A cache index would not work, because the visible
// spec may be incomplete or differ from the signed one. The zero value is ready for use, and safe for concurrent use.
type Users struct {
	mutex   sync.Mutex
	sources map[types.NamespacedName][]source
}

// Note records the sources that the properties of component and its traits refer to. Call it before resolving them, so
// that no change is missed.
func (u *Users) Note(component *corev1alpha1.Component) {
	sources := sourcesOf(component)
	if len(sources) == 0 {
		u.Forget(client.ObjectKeyFromObject(component))
		return
	}
	u.mutex.Lock()
	defer u.mutex.Unlock()
	if u.sources == nil {
		u.sources = map[types.NamespacedName][]source{}
	}
	u.sources[client.ObjectKeyFromObject(component)] = sources
}

// Forget drops a Component that is gone.
func (u *Users) Forget(component types.NamespacedName) {
	u.mutex.Lock()
	defer u.mutex.Unlock()
	delete(u.sources, component)
}

// Of returns the Components that take values from an object.
func (u *Users) Of(kind string, key types.NamespacedName) []types.NamespacedName {
	u.mutex.Lock()
	defer u.mutex.Unlock()
	var users []types.NamespacedName
	for component, sources := range u.sources {
		if component.Namespace == key.Namespace && slices.Contains(sources, source{kind, key.Name}) {
			users = append(users, component)
		}
	}
	return users
}

func sourcesOf(component *corev1alpha1.Component) []source {
	all := []json.RawMessage{corev1alpha1.Raw(component.Spec.Properties)}
	for _, trait := range component.Spec.Traits {
		all = append(all, corev1alpha1.Raw(trait.Properties))
	}
	var found []source
	for _, name := range component.Spec.Secrets {
		found = append(found, source{versions.EncryptedSecret.Kind, name})
	}
	for _, properties := range all {
		for _, ref := range directive.Sources(properties) {
			found = append(found, source{ref.Kind, ref.Name})
		}
		for _, name := range directive.Dependencies(properties) {
			found = append(found, source{versions.Component.Kind, directive.ComponentOf(component, name)})
		}
	}
	return found
}
