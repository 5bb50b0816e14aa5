package secrets

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/sign"
)

// verifyAccounts checks the accounts of a plan before the hub signs them. It returns false without an error if a work has changed
// meanwhile: its event causes another reconcile.
func (r *reconciler) verifyAccounts(ctx context.Context, secret types.NamespacedName, p plan) (bool, error) {
	for account, cached := range p.unverified {
		key, work := client.ObjectKeyFromObject(cached), &workv1.ManifestWork{}
		if err := r.hubReader.Get(ctx, key, work); apierrors.IsNotFound(err) { // the cache has no manifests
			return false, nil
		} else if err != nil {
			return false, fmt.Errorf("reading ManifestWork %s: %w", key, err)
		}
		if err := verifyAccount(work, secret, account, r.ring()); err != nil && work.ResourceVersion != cached.ResourceVersion {
			return false, nil
		} else if err != nil {
			return false, fmt.Errorf("not sending Secret %s, because ManifestWork %s is not as the hub wrote it: %w", secret, key, err)
		}
	}
	return true, nil
}

// verifyAccount requires a Component that the hub has signed for the work's cluster, with this account and this Secret.
func verifyAccount(work *workv1.ManifestWork, secret types.NamespacedName, account string, ring *sign.Ring) error {
	component := &corev1alpha1.Component{}
	if manifests := work.Spec.Workload.Manifests; len(manifests) == 0 || json.Unmarshal(manifests[0].Raw, component) != nil || component.Spec.Signed == nil {
		return errors.New("it does not carry a signed Component")
	}
	statement, err := trustedKeys(ring).Verify(component.Spec.Signed, sign.Subject{Cluster: work.Namespace, Kind: "Component", Namespace: secret.Namespace, Name: component.Name})
	if err != nil {
		return err
	}
	var spec corev1alpha1.ComponentSpec
	if err := statement.DecodeSpec(&spec); err != nil {
		return err
	}
	if spec.ServiceAccountName != account || !slices.Contains(spec.Secrets, secret.Name) {
		return errors.New("its annotations name another ServiceAccount or Secret than its signed Component")
	}
	return nil
}
