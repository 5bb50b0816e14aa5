package helm_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"

	"helm.sh/helm/v3/pkg/chart"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/agent/identity"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

const serviceTemplate = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: NAME
spec:
  replicas: 0
  selector:
    matchLabels:
      app: NAME
  template:
    metadata:
      labels:
        app: NAME
    spec:
      containers:
      - name: web
        image: IMAGE
        ports:
        - containerPort: 80
---
apiVersion: v1
kind: Service
metadata:
  name: NAME
spec:
  clusterIP: None
  selector:
    app: NAME
  ports:
  - port: 80
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: NAME
data:
  value: good
`

// services returns the parameters for a chart with count times a Deployment, a Service and a ConfigMap. The first three have the image.
func (s *spoke) services(count int, image string) map[string]any {
	chrt := &chart.Chart{Metadata: &chart.Metadata{APIVersion: "v2", Name: "app", Version: "1.0.0"}}
	for n := range count {
		if n == 3 {
			image = "web:1"
		}
		name := fmt.Sprint("web-", n)
		chrt.Templates = append(chrt.Templates, template(name, strings.NewReplacer("NAME", name, "IMAGE", image).Replace(serviceTemplate)))
	}
	return s.packaged(chrt, map[string]any{"correctDrift": true})
}

// awaitRollouts waits until the controller of Deployments has nothing more to write.
func (s *spoke) awaitRollouts() {
	s.t.Helper()
	testkit.Until(s.t, waitTimeout, "the rollouts end", func() string {
		list := &appsv1.DeploymentList{}
		testkit.Must(s.t, spokeClient.List(s.t.Context(), list, client.InNamespace(s.component.Namespace)))
		for _, deployment := range list.Items {
			if deployment.Status.ObservedGeneration != deployment.Generation || !slices.ContainsFunc(deployment.Status.Conditions,
				func(condition appsv1.DeploymentCondition) bool { return condition.Reason == "NewReplicaSetAvailable" }) {
				return deployment.Name
			}
		}
		return ""
	})
}

// intercept passes the requests of Helm and of assessments to a function.
func (s *spoke) intercept(do func(*http.Request, http.RoundTripper) (*http.Response, error)) {
	s.config = rest.CopyConfig(spokeConfig)
	s.config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(request *http.Request) (*http.Response, error) { return do(request, next) })
	})
}

func TestUpgradeReadsMostObjectsOnce(t *testing.T) {
	m := newSpoke(t).newMonitor()
	m.must(helm.Upgrade, "install", m.services(30, "web:1"))
	m.awaitRollouts()
	m.await("")

	var mutex sync.Mutex
	counts := map[string]int{}
	m.intercept(func(request *http.Request, next http.RoundTripper) (*http.Response, error) {
		mutex.Lock()
		if _, rest, found := strings.Cut(request.URL.Path, m.component.Namespace+"/"); found {
			resource, _, _ := strings.Cut(rest, "/")
			counts[request.Method+" "+resource]++
		}
		mutex.Unlock()
		return next.RoundTrip(request)
	})
	wantAtMost := func(what string, limit int) {
		mutex.Lock()
		defer mutex.Unlock()
		total := 0
		for _, count := range counts {
			total += count
		}
		if t.Logf("%s: %d requests: %v", what, total, counts); total > limit {
			t.Errorf("%s makes %d requests, want at most %d", what, total, limit)
		}
		clear(counts)
	}
	m.must(helm.Upgrade, "upgrade", m.services(30, "web:2"))
	// One read of each object, another one of the 29 Deployments after the first patch, 3 patches, and the records.
	wantAtMost("the upgrade", 90+29+3+10)
	m.awaitRollouts()
	m.await("")
	// A list of each kind, and the changed Deployments. Others are read too if the events of their first rollout arrived late.
	wantAtMost("its assessment", 3+30)
}

func TestWriteInvalidatesSharedReads(t *testing.T) {
	s := newSpoke(t)
	s.must(helm.Upgrade, "install", s.services(5, "web:1"))
	named := func(name string) *appsv1.Deployment {
		return &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: s.component.Namespace, Name: name}}
	}
	s.intercept(func(request *http.Request, next http.RoundTripper) (*http.Response, error) {
		if request.Method == http.MethodPatch && path.Base(request.URL.Path) == "web-0" {
			scale := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"replicas":7}}`))
			if err := errors.Join(spokeClient.Delete(t.Context(), named("web-3")), spokeClient.Patch(t.Context(), named("web-4"), scale)); err != nil {
				return nil, err
			}
		}
		return next.RoundTrip(request)
	})
	s.must(helm.Upgrade, "upgrade", s.services(5, "web:2"))
	for _, deployment := range []*appsv1.Deployment{named("web-3"), named("web-4")} {
		testkit.Must(t, spokeClient.Get(t.Context(), client.ObjectKeyFromObject(deployment), deployment))
		if replicas := *deployment.Spec.Replicas; replicas != 0 {
			t.Errorf("Deployment %s has %d replicas, want 0", deployment.Name, replicas)
		}
	}
}

func TestLaggingWatchDoesNotHideProblems(t *testing.T) {
	for _, mayList := range []bool{true, false} {
		t.Run(fmt.Sprint("may list: ", mayList), func(t *testing.T) {
			s := newSpoke(t)
			s.intercept(func(request *http.Request, next http.RoundTripper) (*http.Response, error) {
				response, err := next.RoundTrip(request)
				if err == nil && request.URL.Query().Has("watch") {
					silent, _ := io.Pipe()
					context.AfterFunc(request.Context(), func() { silent.Close() })
					response.Body.Close()
					response.Body = silent
				}
				return response, err
			})
			m := monitored{s, s.helm.NewMonitor(identity.Actor{Client: spokeClient, Config: s.config}, s.processes)}
			testkit.Must(t, m.monitor.Start(t.Context(), nil))
			s.intercept(func(request *http.Request, next http.RoundTripper) (*http.Response, error) {
				if !mayList && path.Base(request.URL.Path) == "configmaps" && request.Method == http.MethodGet {
					return &http.Response{StatusCode: http.StatusForbidden, Body: http.NoBody, Request: request}, nil
				}
				return next.RoundTrip(request)
			})
			m.must(helm.Upgrade, "install", m.services(12, "web:1"))
			m.awaitRollouts()
			m.await("")

			m.must(helm.Upgrade, "upgrade", m.services(12, "web:1"))
			taken := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: s.component.Namespace, Name: "web-5"}}
			testkit.Must(t, spokeClient.Patch(t.Context(), taken,
				client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"annotations":{"meta.helm.sh/release-name":"other"}}}`))))
			if problem := m.problem(); !strings.Contains(problem, "web-5 was taken over") {
				t.Errorf("the problem is %q, want that web-5 was taken over", problem)
			}
		})
	}
}

func TestUnchangedObjectsAreStillRepaired(t *testing.T) {
	m := newSpoke(t).newMonitor()
	for _, image := range []string{"web:1", "web:2"} {
		m.must(helm.Upgrade, image, m.services(10, image))
		m.awaitRollouts()
		m.await("")
	}
	edited := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: m.component.Namespace, Name: "web-5"}}
	testkit.Must(t, spokeClient.Patch(t.Context(), edited, client.RawPatch(types.MergePatchType, []byte(`{"data":{"value":"drift"}}`))))
	testkit.Until(t, waitTimeout, "the ConfigMap is repaired", func() string {
		m.problem()
		return strings.TrimPrefix(m.configMap("web-5")["value"], "good")
	})
}
