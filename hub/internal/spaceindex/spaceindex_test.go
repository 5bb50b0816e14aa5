package spaceindex_test

import (
	"context"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/hub/internal/spaceindex"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// indexer adds indexes to a fake client, which panics if a name is used twice.
type indexer struct{ *fake.ClientBuilder }

func (i indexer) IndexField(_ context.Context, object client.Object, field string, keys client.IndexerFunc) error {
	i.WithIndex(object, field, keys)
	return nil
}

func TestIndexFindsSpacesOfPackage(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := changev1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	space := func(namespace, name, repository, packageName string) client.Object {
		return &changev1alpha1.Space{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name},
			Spec:       changev1alpha1.SpaceSpec{Package: changev1alpha1.SpacePackage{Repository: repository, Name: packageName}},
		}
	}
	builder := fake.NewClientBuilder().WithScheme(scheme).WithObjects(
		space("team", "first", "shop", "apps/web"), space("team", "second", "shop", "apps/web"),
		space("team", "other-package", "shop", "apps"), space("team", "other-repository", "catalog", "apps/web"),
		space("platform", "other-namespace", "shop", "apps/web"),
	)
	cache, indexes := &struct{ client.Reader }{}, map[string]spaceindex.Index{}
	for _, controller := range []string{"space", "source"} {
		index, err := spaceindex.New(indexer{builder}, cache, controller)
		if err != nil {
			t.Fatal(err)
		}
		indexes[controller] = index
	}
	cache.Reader = builder.Build()

	revision := &packagev1alpha1.PackageRevision{
		ObjectMeta: metav1.ObjectMeta{Namespace: "team"}, Spec: packagev1alpha1.PackageRevisionSpec{Repository: "shop", PackageName: "apps/web"},
	}
	for controller, index := range indexes {
		var names []string
		for _, found := range index.Of(t.Context(), revision) {
			names = append(names, found.Name)
		}
		slices.Sort(names)
		if want := []string{"first", "second"}; !slices.Equal(names, want) {
			t.Errorf("%s: got %v, want %v", controller, names, want)
		}
	}
}
