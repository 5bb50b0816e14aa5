package charts_test

import (
	"os"
	"testing"

	"github.com/go-logr/logr"
	"helm.sh/helm/v3/pkg/action"
	"helm.sh/helm/v3/pkg/cli"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/embedded"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/manifests/charts"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const namespace = "wheelwright-system"

var plane *embedded.ControlPlane

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	options := embedded.Options{Name: "charts", NoScheduler: true, NoNodes: true}
	os.Exit(testplane.Run(m, options, func(started *embedded.ControlPlane) error {
		plane = started
		return corev1alpha1.AddToScheme(scheme.Scheme)
	}, testplane.HubCRDs))
}

// A hub may be one of its own spokes. Custom resources must survive uninstalling both charts.
func TestHelmInstallsBothOnOneCluster(t *testing.T) {
	cluster, err := client.New(plane.RESTConfig(), client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	settings := cli.New()
	settings.KubeConfig = plane.Kubeconfig()
	settings.SetNamespace(namespace)
	helm := &action.Configuration{}
	if err := helm.Init(settings.RESTClientGetter(), namespace, "secret", t.Logf); err != nil {
		t.Fatal(err)
	}
	for _, name := range allCharts {
		chart, err := charts.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		install := action.NewInstall(helm)
		install.ReleaseName, install.Namespace, install.CreateNamespace = name, namespace, true
		if _, err := install.RunWithContext(t.Context(), chart, nil); err != nil {
			t.Fatal(err)
		}
		upgrade := action.NewUpgrade(helm)
		upgrade.Namespace = namespace
		if _, err := upgrade.RunWithContext(t.Context(), name, chart, map[string]any{"replicas": 3}); err != nil {
			t.Fatal(err)
		}
		deployment := &appsv1.Deployment{}
		if err := cluster.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: name}, deployment); err != nil || *deployment.Spec.Replicas != 3 {
			t.Errorf("Deployment %s has %v replicas, want 3: %v", name, deployment.Spec.Replicas, err)
		}
		t.Run("metrics of "+name, func(t *testing.T) { checkMetrics(t, name) })
	}
	definition := &corev1alpha1.TraitDefinition{}
	definition.Name, definition.Spec.Files = "own", map[string]string{"trait.cue": "patch: {}"}
	if err := cluster.Create(t.Context(), definition); err != nil {
		t.Fatal(err)
	}
	for _, name := range allCharts {
		if _, err := action.NewUninstall(helm).Run(name); err != nil {
			t.Fatal(err)
		}
	}
	if err := cluster.Get(t.Context(), client.ObjectKeyFromObject(definition), definition); err != nil || definition.DeletionTimestamp != nil {
		t.Errorf("uninstalling the charts deleted a custom resource: %v", err)
	}
}
