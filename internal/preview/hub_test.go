package preview_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	authenticationv1 "k8s.io/api/authentication/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta/testrestmapper"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/platform/workers"
	"wheelwright.dev/wheelwright/internal/preview"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/shared/sign"
)

// differ downloads the charts in remote.
var (
	differ *preview.Differ
	remote = map[string]content.Files{}
)

func TestMain(m *testing.M) {
	workers.Serve()
	differ = preview.New(preview.Options{Fetch: func(_ context.Context, chart preview.Chart) ([]byte, error) {
		if files := remote[chart.Version]; files != nil {
			return manifestset.Chart(files, "./chart")
		}
		return nil, errors.New("401 Unauthorized")
	}})
	code := m.Run()
	differ.Close()
	os.Exit(code)
}

// namespace matches the one that package simulation uses.
const namespace = "simulation"

// hub has the clusters dev, prod-1 and prod-2.
type hub struct {
	*testing.T
	client.WithWatch
	// readOnly fails the test on any write that is not a dry run.
	readOnly client.WithWatch
}

func newHub(t *testing.T) *hub {
	h, scheme := &hub{T: t}, runtime.NewScheme()
	testkit.Must(h, errors.Join(clientgoscheme.AddToScheme(scheme), corev1alpha1.AddToScheme(scheme), changev1alpha1.AddToScheme(scheme),
		packagev1alpha1.AddToScheme(scheme), valdv1.AddToScheme(scheme), workv1.Install(scheme), clusterv1.Install(scheme), clusterv1beta2.Install(scheme)))
	h.WithWatch = fake.NewClientBuilder().WithScheme(scheme).WithRESTMapper(testrestmapper.TestOnlyStaticRESTMapper(scheme)).Build()
	requireDryRun := func(object client.Object, dryRun []string) error {
		if len(dryRun) == 0 {
			t.Errorf("the diff writes %T %s", object, object.GetName())
		}
		if object.GetNamespace() != namespace {
			return apierrors.NewNotFound(corev1.Resource("namespaces"), object.GetNamespace())
		}
		return nil
	}
	h.readOnly = interceptor.NewClient(h.WithWatch, interceptor.Funcs{
		Create: func(_ context.Context, _ client.WithWatch, object client.Object, options ...client.CreateOption) error {
			switch object.(type) {
			case *authenticationv1.SelfSubjectReview, *authorizationv1.SelfSubjectAccessReview: // sent by the dashboard
				return nil
			}
			return requireDryRun(object, (&client.CreateOptions{}).ApplyOptions(options).DryRun)
		},
		Update: func(_ context.Context, _ client.WithWatch, object client.Object, options ...client.UpdateOption) error {
			return requireDryRun(object, (&client.UpdateOptions{}).ApplyOptions(options).DryRun)
		},
		Patch: func(_ context.Context, _ client.WithWatch, object client.Object, _ client.Patch, _ ...client.PatchOption) error {
			return requireDryRun(object, nil)
		},
		Delete: func(_ context.Context, _ client.WithWatch, object client.Object, _ ...client.DeleteOption) error {
			return requireDryRun(object, nil)
		},
	})
	h.create(&clusterv1beta2.ManagedClusterSet{ObjectMeta: metav1.ObjectMeta{Name: "default"}}, &clusterv1beta2.ManagedClusterSetBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "default"}, Spec: clusterv1beta2.ManagedClusterSetBindingSpec{ClusterSet: "default"},
	})
	for _, name := range []string{"dev", "prod-1", "prod-2"} {
		env, _, _ := strings.Cut(name, "-")
		h.create(&clusterv1.ManagedCluster{
			ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{"env": env, clusterv1beta2.ClusterSetLabel: "default"}},
			Status: clusterv1.ManagedClusterStatus{
				Conditions:    []metav1.Condition{{Type: clusterv1.ManagedClusterConditionAvailable, Status: metav1.ConditionTrue}},
				ClusterClaims: []clusterv1.ManagedClusterClaim{{Name: capability.ClaimName, Value: capability.Claim()}},
			},
		})
	}
	return h
}

func (h *hub) create(objects ...client.Object) {
	h.Helper()
	for _, object := range objects {
		testkit.Must(h, h.Create(h.Context(), object))
	}
}

// shop is an Application on all clusters, unless the spec has a placement.
func shop(spec string) string {
	if !strings.Contains(spec, "placement:") {
		spec += ", placement: {clusterSelector: {}}"
	}
	return fmt.Sprintf("---\napiVersion: core.wheelwright.dev/v1alpha1\nkind: Application\nmetadata: {name: shop}\nspec: {%s}\n", spec)
}

func objects(list ...string) string {
	return "components: [{name: all, type: kubernetes-objects, properties: {objects: [" + strings.Join(list, ", ") + "]}}]"
}

func config(name, value string) string {
	return fmt.Sprintf("{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, data: {value: %s}}", name, value)
}

func (h *hub) deliverSpec(spec string) {
	h.Helper()
	app := &corev1alpha1.Application{}
	testkit.Must(h, yaml.UnmarshalStrict([]byte(shop(spec)), app))
	h.deliver(app)
}

type acceptAll struct{}

func (acceptAll) Check(context.Context, evaluate.Work) error { return nil }

// deliver stores an Application and its works.
func (h *hub) deliver(app *corev1alpha1.Application) {
	h.Helper()
	app.Namespace, app.UID = namespace, types.UID(app.Name)
	h.create(app)
	planned, err := application.DryRun(h.Context(), h, acceptAll{}, app)
	if testkit.Must(h, err); planned.Refused != "" {
		h.Fatal(planned.Refused)
	}
	ring := sign.NewRing()
	for _, member := range planned.Members {
		for _, object := range member.Objects {
			owner := dispatch.Owner{Kind: "Application", Namespace: namespace, Name: app.Name, UID: app.UID}
			delivery := dispatch.Delivery{Cluster: member.Cluster, Owner: owner, Content: object.Content, ShareDefinitions: true}
			work, err := dispatch.Pack(delivery, dispatch.Terms{Ring: ring}, 1)
			testkit.Must(h, err)
			h.create(work)
			if shared, err := dispatch.PackDefinitions(delivery); err == nil { // definitions with a workflow are not shared
				testkit.Must(h, client.IgnoreAlreadyExists(h.Create(h.Context(), shared)))
			}
		}
	}
}

func (h *hub) release(space *changev1alpha1.Space, files content.Files) {
	h.Helper()
	built, err := release.Build(space, files, nil)
	testkit.Must(h, err)
	for _, app := range built.Applications {
		testkit.Must(h, chunk.Store{HubClient: h, HubReader: h}.Put(h.Context(), client.ObjectKeyFromObject(app), built.Chunks[app.Name], nil))
		h.deliver(app)
	}
}

func (h *hub) decode(text string) []*unstructured.Unstructured {
	h.Helper()
	decoded, err := apply.Decode(strings.NewReader(text))
	testkit.Must(h, err)
	return decoded
}

func (h *hub) diff(text string) *preview.Report {
	h.Helper()
	report, err := differ.Objects(h.Context(), h.readOnly, namespace, h.decode(text))
	testkit.Must(h, err)
	return report
}

// want checks that the report contains parts in order. A part with the prefix ! must be absent.
func (h *hub) want(report *preview.Report, parts ...string) {
	h.Helper()
	text := report.Text()
	rest := text
	for _, part := range parts {
		found := false
		if unwanted, negated := strings.CutPrefix(part, "!"); negated {
			found = !strings.Contains(text, unwanted)
		} else {
			_, rest, found = strings.Cut(rest, part)
		}
		if !found {
			h.Fatalf("want %q in:\n%s", part, text)
		}
	}
}
