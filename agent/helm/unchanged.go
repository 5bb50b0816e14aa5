package helm

import (
	"bytes"
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
)

const (
	// minListed is the number of objects from which one list is cheaper than reading each.
	minListed = 8
	// listedPerObject bounds a list, which also has the objects of other releases. Those that it omits are read one by one.
	listedPerObject = 10
)

type listScope struct {
	kind      schema.GroupVersionKind
	namespace string
}

// keepUnchanged takes the healthy objects that a new revision has not changed from the previous one, with their results and watches. A
// watch may lag behind Helm's writes, so a list from the API server must show that an object is still at the version that was assessed.
// previous must be closed afterwards.
func (r *monitoredRelease) keepUnchanged(ctx context.Context, reader client.Reader, previous *monitoredRelease) {
	if r.ref != previous.ref || r.trusted != previous.trusted {
		return
	}
	before := map[object.Key]int{}
	for i, member := range previous.objects {
		before[object.KeyOf(member.stub)] = i
	}
	candidates := map[listScope][]int{}
	for i, member := range r.objects {
		if j, found := before[object.KeyOf(member.stub)]; found && previous.objects[j].isReusableFor(member) {
			scope := listScope{member.stub.GroupVersionKind(), member.stub.GetNamespace()}
			candidates[scope] = append(candidates[scope], i)
		}
	}
	for scope, indexes := range candidates {
		if len(indexes) < minListed {
			continue
		}
		versions := scope.resourceVersions(ctx, reader, len(indexes)*listedPerObject)
		for _, i := range indexes {
			j := before[object.KeyOf(r.objects[i].stub)]
			if kept := previous.objects[j]; versions[kept.stub.GetName()] == kept.resourceVersion {
				kept.repairs = repairHistory{}
				r.objects[i], previous.objects[j] = kept, r.objects[i]
			}
		}
	}
}

// isReusableFor reports whether a healthy result also holds for the next revision, given the same live object. The
// results of Jobs, claims and custom resources also depend on the tracker, a StorageClass or a CRD.
func (o *monitoredObject) isReusableFor(next *monitoredObject) bool {
	kind := o.stub.GroupVersionKind()
	return o.current.Load() && o.resourceVersion != "" && o.result.problem == nil &&
		kind == next.stub.GroupVersionKind() && bytes.Equal(o.manifest, next.manifest) &&
		o.job == nil && kind.Kind != "PersistentVolumeClaim" && scheme.Scheme.Recognizes(kind)
}

// resourceVersions returns the versions of Helm-managed objects by name. It returns nil on error, because an account
// may lack the list permission.
func (s listScope) resourceVersions(ctx context.Context, reader client.Reader, limit int) map[string]string {
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(s.kind.GroupVersion().WithKind(s.kind.Kind + "List"))
	if reader.List(ctx, list, client.InNamespace(s.namespace), client.MatchingLabels{managedByLabel: "Helm"}, client.Limit(limit)) != nil {
		return nil
	}
	versions := make(map[string]string, len(list.Items))
	for _, item := range list.Items {
		versions[item.Name] = item.ResourceVersion
	}
	return versions
}
