package simulated

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	workv1 "open-cluster-management.io/api/work/v1"
	workv1alpha1 "open-cluster-management.io/api/work/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/examples"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// NewClient returns a client for the kinds of a hub and its clusters.
func NewClient(config *rest.Config) (client.WithWatch, error) {
	scheme := runtime.NewScheme()
	err := errors.Join(
		clientgoscheme.AddToScheme(scheme), corev1alpha1.AddToScheme(scheme), packagev1alpha1.AddToScheme(scheme), changev1alpha1.AddToScheme(scheme),
		valdv1.AddToScheme(scheme), addonv1alpha1.Install(scheme), clusterv1.Install(scheme), clusterv1beta2.Install(scheme), workv1.Install(scheme),
		clusterv1beta1.Install(scheme), workv1alpha1.Install(scheme),
	)
	if err != nil {
		return nil, err
	}
	return client.NewWithWatch(config, client.Options{Scheme: scheme})
}

// PrepareHub creates the prerequisites of Applications: a namespace bound to the clusters, and the quickstart's
// definition.
func PrepareHub(ctx context.Context, hubClient client.Client, namespace string) error {
	definition, err := Definition()
	if err != nil {
		return err
	}
	for _, object := range []client.Object{
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}},
		&clusterv1beta2.ManagedClusterSetBinding{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "default"},
			Spec:       clusterv1beta2.ManagedClusterSetBindingSpec{ClusterSet: "default"},
		},
		definition,
	} {
		if err := hubClient.Create(ctx, object); err != nil {
			return fmt.Errorf("creating %s: %w", object.GetName(), err)
		}
	}
	return nil
}

// Definition returns the quickstart's webservice definition.
func Definition() (*corev1alpha1.ComponentDefinition, error) {
	content, err := examples.Quickstart.ReadFile("quickstart/definition.yaml")
	if err != nil {
		return nil, err
	}
	definition := &corev1alpha1.ComponentDefinition{}
	return definition, yaml.UnmarshalStrict(content, definition)
}
