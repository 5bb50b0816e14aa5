package deploy

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/version"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	agentrender "wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/cli/offline"
	"wheelwright.dev/wheelwright/hub/application"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/directive"
)

const managedClusterHint = "pass the ManagedCluster to render for with --managed-cluster FILE"

// placeholderCluster is used if --managed-cluster is not set.
var placeholderCluster = &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: "cluster-name"}}

// ReadCluster reads a ManagedCluster from a file.
func ReadCluster(ctx context.Context, file string) (*clusterv1.ManagedCluster, error) {
	encoded, err := offline.ReadJSON(ctx, file)
	if err != nil {
		return nil, err
	}
	cluster := &clusterv1.ManagedCluster{}
	if err := utiljson.Unmarshal(encoded, cluster); err != nil {
		return nil, fmt.Errorf("reading %s: %w", file, err)
	}
	if cluster.Kind != "ManagedCluster" || cluster.Name == "" {
		return nil, fmt.Errorf("%s must have one ManagedCluster with a name, as kubectl get managedcluster NAME -o yaml prints it", file)
	}
	if reported := cluster.Status.Version.Kubernetes; reported != "" {
		if _, err := version.ParseGeneric(reported); err != nil {
			return nil, fmt.Errorf("%s: status.version.kubernetes must be a version such as %s: %w", file, agentrender.DefaultVersion, err)
		}
	}
	return cluster, nil
}

// kubernetesVersion is the version to render for.
func (r *Renderer) kubernetesVersion() string {
	return cmp.Or(cmp.Or(r.Cluster, placeholderCluster).Status.Version.Kubernetes, agentrender.DefaultVersion)
}

// forCluster applies the overrides and cluster values of an Application, as the hub does.
func (r *Renderer) forCluster(app *corev1alpha1.Application) (*corev1alpha1.Application, error) {
	resolved, err := application.ForCluster(app, cmp.Or(r.Cluster, placeholderCluster))
	if r.Cluster != nil {
		return resolved, err
	}
	if errors.As(err, new(*application.BlockedError)) {
		return nil, fmt.Errorf("%w; %s", err, managedClusterHint)
	}
	for _, override := range app.Spec.Overrides {
		if override.Clusters != nil || override.ClusterSelector != nil {
			r.Warn(fmt.Sprintf("Application %s has overrides for some clusters: %s", app.Name, managedClusterHint))
			break
		}
	}
	return resolved, err
}

// withClusterValues resolves the fromCluster directives of a plain object. Without a cluster they stay, as the other directives do.
func (r *Renderer) withClusterValues(object *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	encoded, err := utiljson.Marshal(object.Object)
	if err != nil || r.Cluster == nil || !directive.HasCluster(encoded) {
		return object, err
	}
	app := &corev1alpha1.Application{}
	app.Spec.Components = []corev1alpha1.ApplicationComponent{{Name: "objects", Properties: &runtime.RawExtension{Raw: encoded}}}
	if app, err = application.ForCluster(app, r.Cluster); err != nil {
		return nil, err
	}
	resolved := &unstructured.Unstructured{}
	return resolved, utiljson.Unmarshal(app.Spec.Components[0].Properties.Raw, &resolved.Object)
}
