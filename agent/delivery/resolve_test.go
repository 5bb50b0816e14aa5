package delivery

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/agent/object"
)

func TestReadPermissionExpires(t *testing.T) {
	var cache permissionCache
	account, key, checked := types.NamespacedName{Namespace: "shop", Name: "deployer"}, object.Key{Name: "settings"}, time.Unix(0, 0)
	cache.add(account, key, checked)
	if !cache.has(account, key, checked.Add(readableTTL-time.Second)) {
		t.Error("a recent check is not cached")
	}
	if cache.has(account, key, checked.Add(readableTTL)) {
		t.Error("an expired check is still cached")
	}
}
