package addon

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	toolscache "k8s.io/client-go/tools/cache"
	"open-cluster-management.io/addon-framework/pkg/utils"
)

func TestConfigIsReadLiveOnlyOnCacheMiss(t *testing.T) {
	cached, live := &unstructured.Unstructured{}, &testConfigs{}
	cached.SetNamespace("hub")
	cached.SetName("cached")
	cached.SetResourceVersion("1")
	live.config.ResourceVersion = "2"
	store := toolscache.NewIndexer(toolscache.MetaNamespaceKeyFunc, nil)
	if err := store.Add(cached); err != nil {
		t.Fatal(err)
	}
	configs := cachedConfigs{lister: toolscache.NewGenericLister(store, utils.AddOnDeploymentConfigGVR.GroupResource()), live: live}
	for name, want := range map[string]string{"cached": "1", "uncached": "2"} {
		if got, err := configs.Get(t.Context(), "hub", name); err != nil || got.ResourceVersion != want {
			t.Errorf("%s: got %+v (%v), want resource version %s", name, got, err, want)
		}
	}
}
