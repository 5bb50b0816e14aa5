package application

import (
	"errors"

	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/hub/internal/variants"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// BlockedError says why a cluster cannot get an Application. The cluster keeps what it runs.
type BlockedError struct {
	// Reason is that of the Application's status, such as condition.ReasonClusterValueMissing.
	Reason  string
	Message string
}

// Error returns the message.
func (e *BlockedError) Error() string { return e.Message }

// ForCluster returns an Application as one cluster gets it: with its parameters, overrides and fromCluster directives resolved. The error
// is a *BlockedError if it is about this cluster.
func ForCluster(app *corev1alpha1.Application, cluster *clusterv1.ManagedCluster) (*corev1alpha1.Application, error) {
	resolved, problems := variants.WithParameters(app)
	of, misnamed := variants.NewResolver(resolved)
	if problems = append(problems, misnamed...); len(problems) > 0 {
		return nil, errors.New(variants.Summarize(problems).Message)
	}
	if same := of.Uniform(); same != nil {
		return same, nil
	}
	resolved, wrong := of.Resolve(of.InputsOf(cluster))
	if wrong != nil {
		return nil, &BlockedError{wrong.Reason, wrong.Message}
	}
	return resolved, nil
}
