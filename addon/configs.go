package addon

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	toolscache "k8s.io/client-go/tools/cache"
	"open-cluster-management.io/addon-framework/pkg/utils"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
)

// cachedConfigs reads AddOnDeploymentConfigs without a request per cluster and reconcile. The lister must be addon-framework's own: it
// triggers a rendering when it sees a change there, so any other cache could still be stale.
type cachedConfigs struct {
	lister toolscache.GenericLister
	// live serves cache misses, because the controller that renders does not wait for that informer.
	live utils.AddOnDeploymentConfigGetter
}

func (c cachedConfigs) Get(ctx context.Context, namespace, name string) (*addonv1alpha1.AddOnDeploymentConfig, error) {
	cached, err := c.lister.ByNamespace(namespace).Get(name)
	if err != nil {
		return c.live.Get(ctx, namespace, name)
	}
	config := &addonv1alpha1.AddOnDeploymentConfig{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(cached.(*unstructured.Unstructured).Object, config); err != nil {
		return nil, fmt.Errorf("decoding AddOnDeploymentConfig %s/%s: %w", namespace, name, err)
	}
	return config, nil
}
