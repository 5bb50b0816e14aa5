package live

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/terminal"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// The client rate limits match kubectl. client-go's defaults are too low for interactive use.
const (
	requestsPerSecond = 50
	requestBurst      = 300
)

// Connect returns a client for the hub or a spoke, with all kinds that the command line uses. It keeps rate limits that
// config already sets.
func Connect(config *rest.Config) (client.WithWatch, error) {
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{
		clientgoscheme.AddToScheme, metav1.AddMetaToScheme,
		corev1alpha1.AddToScheme, packagev1alpha1.AddToScheme, changev1alpha1.AddToScheme, valdv1.AddToScheme,
		workv1.Install, clusterv1.Install, clusterv1beta1.Install, clusterv1beta2.Install, addonv1alpha1.Install,
	} {
		if err := add(scheme); err != nil {
			return nil, fmt.Errorf("building the scheme: %w", err)
		}
	}
	if config.QPS == 0 {
		config = rest.CopyConfig(config)
		config.QPS, config.Burst = requestsPerSecond, requestBurst
	}
	return client.NewWithWatch(config, client.Options{Scheme: scheme})
}

// Get reads a Component. A not-found error includes advice.
func Get(ctx context.Context, reader client.Reader, key client.ObjectKey) (*corev1alpha1.Component, error) {
	component := &corev1alpha1.Component{}
	if err := reader.Get(ctx, key, component); err != nil {
		return nil, Explain(fmt.Sprintf("Component %s", key), err)
	}
	component.SetGroupVersionKind(corev1alpha1.GroupVersion.WithKind("Component"))
	return component, nil
}

// AbsentError indicates that a Component does not exist on the cluster.
type AbsentError struct{ message string }

func (e *AbsentError) Error() string { return e.message }

// Explain adds advice to an error from reading Components.
func Explain(subject string, err error) error {
	switch {
	case meta.IsNoMatchError(err):
		return errors.New("this cluster does not serve Components: install the agent there, or name a cluster that has it with --context")
	case apierrors.IsNotFound(err):
		return &AbsentError{fmt.Sprintf("%s is not on this cluster: run %s get component -A%s to see which are", subject, terminal.Program, terminal.Context)}
	}
	return fmt.Errorf("reading %s: %w", subject, err)
}

// readFailure returns a short description of a read error.
func readFailure(subject string, err error) string {
	switch {
	case apierrors.IsForbidden(err):
		return "you may not read " + subject
	case meta.IsNoMatchError(err):
		return subject + " are not served by this cluster"
	}
	return fmt.Sprintf("reading %s: %v", subject, err)
}
