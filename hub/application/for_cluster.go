package application

import (
	"errors"

	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/hub/internal/variants"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// BlockedError explains why an Application cannot be delivered to a cluster. The cluster keeps its current revision.
type BlockedError struct {
	// Reason is the reason in the Application's status, such as condition.ReasonClusterValueMissing.
	Reason  string
	Message string
}

// Error returns the message.
func (e *BlockedError) Error() string { return e.Message }

// ForCluster returns an Application as one cluster gets it: with its parameters, overrides and fromCluster directives resolved. The error
// is a *BlockedError if it is about this cluster.
func ForCluster(app *corev1alpha1.Application, cluster *clusterv1.ManagedCluster) (*corev1alpha1.Application, error) {
	resolved, problems := variants.WithParameters(app)
	resolver, misnamed := variants.NewResolver(resolved)
	if problems = append(problems, misnamed...); len(problems) > 0 {
		return nil, errors.New(variants.Summarize(problems).Message)
	}
	if uniform := resolver.Uniform(); uniform != nil {
		return uniform, nil
	}
	resolved, invalid := resolver.Resolve(resolver.InputsOf(cluster))
	if invalid != nil {
		return nil, &BlockedError{invalid.Reason, invalid.Message}
	}
	return resolved, nil
}
