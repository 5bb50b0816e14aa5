package owner

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// NewReason returns the condition of a type if it is new, or has another reason or generation than before. Otherwise it returns nil.
func NewReason(before, next []metav1.Condition, typ string) *metav1.Condition {
	old, now := meta.FindStatusCondition(before, typ), meta.FindStatusCondition(next, typ)
	if old != nil && now != nil && old.Reason == now.Reason && old.ObservedGeneration == now.ObservedGeneration {
		return nil
	}
	return now
}
