package reconcile

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/cache"
)

// Keys maps an added, updated or deleted object to the keys to reconcile.
type Keys func(object metav1.Object) []string

// Watch enqueues the keys for each event of an informer.
func (l *Loop) Watch(informer cache.SharedIndexInformer, keys Keys) error {
	add := func(item any) {
		if tombstone, ok := item.(cache.DeletedFinalStateUnknown); ok {
			item = tombstone.Obj
		}
		if object, ok := item.(metav1.Object); ok {
			for _, key := range keys(object) {
				l.Queue.Add(key)
			}
		}
	}
	_, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    add,
		UpdateFunc: func(_, updated any) { add(updated) },
		DeleteFunc: add,
	})
	return err
}

// Name maps an object to its name.
func Name(object metav1.Object) []string { return []string{object.GetName()} }

// Namespace maps an object to its namespace, which on a hub is the name of its cluster.
func Namespace(object metav1.Object) []string { return []string{object.GetNamespace()} }

// NamespacedName maps an object to namespace/name.
func NamespacedName(object metav1.Object) []string {
	return []string{cache.MetaObjectToName(object).String()}
}
