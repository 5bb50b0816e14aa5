package resourceversion

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

func objectAt(uid types.UID, version string) metav1.Object {
	return &metav1.ObjectMeta{UID: uid, ResourceVersion: version}
}

func TestWritten(t *testing.T) {
	var w Written
	if w.AheadOf(objectAt("a", "5")) {
		t.Error("the cache is stale before any write")
	}
	w.Note(objectAt("a", "7"))
	if !w.AheadOf(objectAt("a", "6")) || w.AheadOf(objectAt("b", "6")) {
		t.Error("want only the written object to be stale")
	}
	if w.AheadOf(objectAt("a", "8")) || w.AheadOf(objectAt("a", "6")) {
		t.Error("the record remains after the cache caught up")
	}
	w.Note(objectAt("a", "9"))
	w.Forget("a")
	if w.AheadOf(objectAt("a", "8")) || len(w.versions) != 0 {
		t.Error("the record remains after Forget")
	}
	w.NoteGone("a")
	if !w.AheadOf(objectAt("a", "9")) || !w.AheadOf(objectAt("a", "99")) || w.AheadOf(objectAt("b", "9")) {
		t.Error("want only the deleted object to be stale")
	}
}
