package resourceversion

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestLatest(t *testing.T) {
	var l Latest[metav1.Object]
	cached, written := objectAt("a", "5"), objectAt("a", "7")
	if l.Of(cached) != cached {
		t.Error("want the cached object before any write")
	}
	l.Note(written)
	if l.Of(cached) != written {
		t.Error("got the stale cached object")
	}
	other := objectAt("b", "5")
	if l.Of(other) != other {
		t.Error("a write affected another object")
	}
	newer := objectAt("a", "8")
	if l.Of(newer) != newer || l.Of(cached) != cached {
		t.Error("the record remains after the cache caught up")
	}
	l.Note(written)
	l.Forget("a")
	if l.Of(cached) != cached || len(l.objects) != 0 {
		t.Error("the record remains after Forget")
	}
}
