package deploy

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/terminal"
)

// checkBinding fails with the commands to run if a namespace is bound to no cluster set. Binding grants access to clusters, so it is left
// to an administrator.
func checkBinding(ctx context.Context, hubClient client.Reader, namespace string) error {
	if problems := validation.IsDNS1123Label(namespace); len(problems) > 0 {
		return fmt.Errorf("namespace %q is invalid: %s", namespace, problems[0])
	}
	bindings, err := namesOf(ctx, hubClient, "ManagedClusterSetBindingList", namespace)
	switch {
	case len(bindings) > 0, apierrors.IsForbidden(err): // the hub checks in any case
		return nil
	case err != nil:
		return fmt.Errorf("listing the ManagedClusterSetBindings of namespace %s: %w", namespace, err)
	}
	set, commands := "default", ""
	sets, _ := namesOf(ctx, hubClient, "ManagedClusterSetList", "") // only for the suggestion
	if len(sets) > 0 && !slices.Contains(sets, set) {
		set = sets[0]
	}
	kubectl := "kubectl" + terminal.Context
	if apierrors.IsNotFound(hubClient.Get(ctx, client.ObjectKey{Name: namespace}, &corev1.Namespace{})) {
		commands = fmt.Sprintf("\n  %s create namespace %s", kubectl, namespace)
	}
	commands += fmt.Sprintf("\n  echo '{\"apiVersion\":%q,\"kind\":\"ManagedClusterSetBinding\",\"metadata\":{\"name\":%[2]q},\"spec\":{\"clusterSet\":%[2]q}}' | %s apply -n %s -f -",
		clusterv1beta2.GroupVersion, set, kubectl, namespace)
	if len(sets) > 1 {
		commands += "\nThe cluster sets of this hub are " + strings.Join(sets, ", ")
	}
	return fmt.Errorf("namespace %s is bound to no cluster set. To bind it to the set %s, run:%s", namespace, set, commands)
}

func namesOf(ctx context.Context, hubClient client.Reader, listKind, namespace string) ([]string, error) {
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(clusterv1beta2.GroupVersion.WithKind(listKind))
	err := hubClient.List(ctx, list, client.InNamespace(namespace))
	names := make([]string, len(list.Items))
	for i, item := range list.Items {
		names[i] = item.Name
	}
	return names, err
}
