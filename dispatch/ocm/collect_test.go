package ocm

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
)

func TestCollectRequiresCacheAndLiveAgreement(t *testing.T) {
	const id = "0123456789abcdef"
	scheme := runtime.NewScheme()
	if err := workv1.Install(scheme); err != nil {
		t.Fatal(err)
	}
	work := func(name, kind string, annotations map[string]string) *workv1.ManifestWork {
		return &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{
			Namespace: "dev-eu", Name: name, Annotations: annotations,
			Labels: map[string]string{dispatch.KindLabel: kind, dispatch.NamespaceLabel: "shop"},
		}}
	}
	user := work("web", dispatch.KindObject, map[string]string{
		dispatch.RevisionAnnotation: "r1", "dispatch.wheelwright.dev/chunks": "r1:" + id, "dispatch.wheelwright.dev/definitions": "r1:" + id,
	})
	carriers := map[string]*workv1.ManifestWork{
		"content":     work("part", dispatch.KindChunk, map[string]string{dispatch.ParentAnnotation: "web", "dispatch.wheelwright.dev/chunks": id}),
		"definitions": work(dispatch.WorkName("Secret", "shop", chunk.SecretName(chunk.Shared, id)), dispatch.KindChunk, nil),
	}
	for kind, carrier := range carriers {
		newClient := func(hasUser bool) client.Client {
			builder := fake.NewClientBuilder().WithScheme(scheme).WithObjects(carrier.DeepCopy())
			for name, index := range indexes {
				builder.WithIndex(&workv1.ManifestWork{}, name, index)
			}
			if hasUser {
				builder.WithObjects(user.DeepCopy())
			}
			return builder.Build()
		}
		for _, used := range []struct{ inCache, live bool }{{true, true}, {true, false}, {false, true}, {false, false}} {
			for _, event := range []*workv1.ManifestWork{carrier, user} {
				p := &Dispatcher{hubClient: newClient(used.inCache), hubReader: newClient(used.live)}
				for _, group := range chunkGroupsOf(t.Context(), event) {
					if err := p.collect(t.Context(), group); err != nil {
						t.Fatal(err)
					}
				}
				left, err := getWork(t.Context(), p.hubClient, client.ObjectKeyFromObject(carrier))
				if want := used.inCache || used.live; err != nil || (left != nil) != want {
					t.Errorf("%s, used %+v, after an event of %s: kept is %t, want %t (%v)", kind, used, event.Name, left != nil, want, err)
				}
			}
		}
	}
}
