package commands

import (
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/fieldlist"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestOIDCAuthProvider(t *testing.T) {
	token := "e30." + base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"exp":%d}`, time.Now().Add(time.Hour).Unix())) + ".e30"
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, request *http.Request) {
		if got := request.Header.Get("Authorization"); got != "Bearer "+token {
			t.Errorf("got Authorization %q", got)
		}
	}))
	defer server.Close()
	httpClient, err := rest.HTTPClientFor(&rest.Config{Host: server.URL, AuthProvider: &clientcmdapi.AuthProviderConfig{
		Name: "oidc", Config: map[string]string{"idp-issuer-url": server.URL, "client-id": "wheel", "id-token": token},
	}})
	if err != nil {
		t.Fatal(err)
	}
	response, err := httpClient.Get(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()
}

func (f *fixture) createApplicationAs(account string) *corev1alpha1.Application {
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: f.namespace, Name: account}}
	app.Spec.ServiceAccountName, app.Spec.Placement.Clusters = account, []string{"dev"}
	app.Spec.Components = []corev1alpha1.ApplicationComponent{{Name: "web", Type: "web"}}
	f.create(app)
	f.t.Cleanup(func() { _ = f.client.Delete(context.Background(), app) })
	return app
}

// kstatus reports an object without observedGeneration as ready.
func TestNewApplicationIsMarkedUnobserved(t *testing.T) {
	t.Parallel()
	if got := newFixture(t).createApplicationAs("new").Status.ObservedGeneration; got != -1 {
		t.Errorf("observedGeneration is %d", got)
	}
}

// The API server rejects this selector just as Kubernetes 1.30 rejects all selectors on fields of custom resources.
func TestListByUnselectableField(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for _, account := range []string{"a", "b", "c"} {
		f.createApplicationAs(account)
	}
	newFixture(t).createApplicationAs("b")
	list := &corev1alpha1.ApplicationList{}
	err := fieldlist.List(t.Context(), f.client, list, client.MatchingFields{"spec.serviceAccountName": "b"}, client.InNamespace(f.namespace))
	if err != nil || len(list.Items) != 1 || list.Items[0].Name != "b" {
		t.Errorf("got %v, %v", list.Items, err)
	}
}
