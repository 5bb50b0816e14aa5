package inventory

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/overview"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Query selects rows.
type Query struct {
	// Namespace is empty for all.
	Namespace string
	// Cluster is empty for all.
	Cluster string
}

// Rows returns what runs where, and warnings about what the user cannot see.
func Rows(ctx context.Context, hubReader client.Reader, query Query) (rows []overview.Row, warnings []string, err error) {
	objects, warnings, err := Read(ctx, hubReader, query.Namespace)
	if err != nil {
		return nil, nil, err
	}
	if query.Cluster == "" {
		return overview.Rows(overview.Deployments(objects)), warnings, nil
	}
	cluster := &clusterv1.ManagedCluster{}
	err = hubReader.Get(ctx, client.ObjectKey{Name: query.Cluster}, cluster)
	if err != nil && !apierrors.IsForbidden(err) && !apierrors.IsNotFound(err) {
		return nil, nil, fmt.Errorf("reading ManagedCluster %s: %w", query.Cluster, err)
	}
	isGone := apierrors.IsNotFound(err)
	rows, clusterWarnings := overview.OnCluster(objects, overview.Cluster{Name: query.Cluster, Unreachable: isGone || err == nil && !rollout.IsAvailable(cluster)})
	if isGone && len(rows) == 0 {
		return nil, nil, noSuchCluster(query.Cluster)
	}
	return rows, append(warnings, clusterWarnings...), nil
}

func noSuchCluster(name string) error {
	return fmt.Errorf("there is no cluster %s: %s get cluster%s lists the clusters", name, terminal.Program, terminal.Context)
}

// Read lists the objects of a namespace, or of all if it is empty. A user must be allowed to list Spaces or Applications.
func Read(ctx context.Context, hubReader client.Reader, namespace string) (objects overview.Objects, warnings []string, err error) {
	spaces, apps, orders := &changev1alpha1.SpaceList{}, &corev1alpha1.ApplicationList{}, &changev1alpha1.ChangeOrderList{}
	var spacesErr, appsErr, ordersErr error
	var group errgroup.Group
	group.Go(func() error {
		spacesErr = hubReader.List(ctx, spaces, client.InNamespace(namespace))
		return listError("Spaces", spacesErr)
	})
	group.Go(func() error {
		appsErr = hubReader.List(ctx, apps, client.InNamespace(namespace))
		return listError("Applications", appsErr)
	})
	group.Go(func() error {
		ordersErr = listUnfinished(ctx, hubReader, orders, namespace)
		return listError("ChangeOrders", ordersErr)
	})
	switch err := group.Wait(); {
	case err != nil:
		return objects, nil, err
	case spacesErr != nil && appsErr != nil && namespace == "":
		return objects, nil, fmt.Errorf("you may not list all namespaces: omit -A, and name yours with -n (%w)", spacesErr)
	case spacesErr != nil && appsErr != nil:
		return objects, nil, fmt.Errorf("you may not list namespace %s: name another with -n, or ask for the role wheelwright-viewer there (%w)", namespace, spacesErr)
	case spacesErr != nil:
		warnings = append(warnings, "you may not list Spaces, so their Applications are listed instead")
	case appsErr != nil:
		warnings = append(warnings, "you may not list Applications, so only Spaces are listed")
	}
	objects = overview.Objects{Spaces: pointers(spaces.Items), Applications: pointers(apps.Items), Orders: pointers(orders.Items)}
	if ordersErr != nil && slices.ContainsFunc(objects.Spaces, func(space *changev1alpha1.Space) bool { return space.Spec.Upstream != "" }) {
		warnings = append(warnings, "you may not list ChangeOrders, so what holds up a promotion is not shown")
	}
	if namespace != "" {
		err = addTargetNamespaces(ctx, hubReader, &objects, namespace)
	}
	return objects, warnings, err
}

// listError wraps a List error. It ignores Forbidden, since other kinds may be allowed.
func listError(kinds string, err error) error {
	switch {
	case err == nil || apierrors.IsForbidden(err):
		return nil
	case meta.IsNoMatchError(err):
		return fmt.Errorf("this cluster has no %s: use the context of the hub (%w)", kinds, err)
	}
	return fmt.Errorf("listing %s: %w", kinds, err)
}

// listUnfinished lists orders, except completed and superseded ones, which are the majority and do not affect the rows.
func listUnfinished(ctx context.Context, hubReader client.Reader, orders *changev1alpha1.ChangeOrderList, namespace string) error {
	var unfinished []fields.Selector
	for _, phase := range []changev1alpha1.ChangeOrderPhase{changev1alpha1.PhaseComplete, changev1alpha1.PhaseUnverified, changev1alpha1.PhaseSuperseded} {
		unfinished = append(unfinished, fields.OneTermNotEqualSelector("status.phase", string(phase)))
	}
	options := &client.ListOptions{Namespace: namespace, Raw: &metav1.ListOptions{FieldSelector: fields.AndSelectors(unfinished...).String()}}
	err := hubReader.List(ctx, orders, options)
	if apierrors.IsBadRequest(err) { // the CRD of an older hub has no selectable field
		return hubReader.List(ctx, orders, client.InNamespace(namespace))
	}
	return err
}

// addTargetNamespaces adds the Applications that the Spaces have released to other namespaces, if the user may read
// them. They only add details to the rows.
func addTargetNamespaces(ctx context.Context, hubReader client.Reader, objects *overview.Objects, sourceNamespace string) error {
	released := map[string][]string{}
	for _, space := range objects.Spaces {
		if target := space.Spec.TargetNamespace; target != "" && target != sourceNamespace && space.Status.Release != nil {
			released[target] = append(released[target], string(space.UID))
		}
	}
	for namespace, uids := range released {
		apps := &corev1alpha1.ApplicationList{}
		err := hubReader.List(ctx, apps, client.InNamespace(namespace), client.HasLabels{changev1alpha1.SpaceUIDLabel})
		if err := listError("Applications", err); err != nil {
			return err
		}
		for _, app := range pointers(apps.Items) {
			if slices.Contains(uids, app.Labels[changev1alpha1.SpaceUIDLabel]) {
				objects.Applications = append(objects.Applications, app)
			}
		}
	}
	return nil
}

func pointers[T any](items []T) []*T {
	all := make([]*T, len(items))
	for i := range items {
		all[i] = &items[i]
	}
	return all
}
