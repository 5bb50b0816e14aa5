package live

import (
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/component/assessment"
)

const parallelReads = 8

// releases adds the objects of a Component's Helm releases. They are read by name, because no label identifies their release.
func (r *treeReader) releases(ctx context.Context, parent *Node, rules *assessment.Rules) {
	var group errgroup.Group
	group.SetLimit(parallelReads)
	for _, release := range parent.Component.Status.HelmReleases {
		name := terminal.Clean(release.Name)
		for _, listed := range release.Objects {
			node := &Node{
				APIVersion: terminal.Clean(listed.APIVersion), Kind: terminal.Clean(listed.Kind),
				Namespace: terminal.Clean(listed.Namespace), Name: terminal.Clean(listed.Name), Release: name, rules: rules,
			}
			parent.Below = append(parent.Below, node)
			group.Go(func() error {
				r.readByName(ctx, node)
				return nil
			})
		}
		if release.OmittedObjects > 0 {
			parent.Unread = append(parent.Unread, fmt.Sprintf("%d more objects of Helm release %s: see helm get manifest", release.OmittedObjects, name))
		}
	}
	_ = group.Wait() // errors are in the nodes
}

// readByName does not read the data of ConfigMaps and Secrets.
func (r *treeReader) readByName(ctx context.Context, node *Node) {
	var found client.Object = &unstructured.Unstructured{}
	if node.APIVersion == "v1" && (node.Kind == "ConfigMap" || node.Kind == "Secret") {
		found = &metav1.PartialObjectMetadata{}
	}
	found.GetObjectKind().SetGroupVersionKind(schema.FromAPIVersionAndKind(node.APIVersion, node.Kind))
	live := &unstructured.Unstructured{}
	err := r.reader.Get(ctx, client.ObjectKey{Namespace: node.Namespace, Name: node.Name}, found)
	if err == nil {
		live.Object, err = runtime.DefaultUnstructuredConverter.ToUnstructured(found)
	}
	switch {
	case apierrors.IsNotFound(err) || meta.IsNoMatchError(err):
		node.Health = Missing
	case err != nil:
		node.Health, node.Message = Unreadable, readFailure("the object by its name", err)
	default:
		node.setFromObject(live)
	}
}
