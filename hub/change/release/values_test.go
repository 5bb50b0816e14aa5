package release_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const remoteChart = `apiVersion: core.wheelwright.dev/v1alpha1
kind: Application
metadata: {name: web}
spec:
  components:
  - {name: web, type: helm, properties: {chart: web, repository: "https://charts.example.com", version: 1.0.0, values: {a: package, b: package}}}
`

func TestPerClusterValuesFiles(t *testing.T) {
	files := content.Files{
		"web.yaml": remoteChart, "prod.yaml": "{b: prod, c: prod, gone: null}", "dev.yaml": "{b: dev}", "last.yaml": "{e: last, f: last}",
		"regions/eu.yaml": "{c: eu, d: eu}", "clusters/eu-1.yaml": "{d: eu-1, e: eu-1}", "clusters/us-1.yaml": "{d: us-1}",
	}
	space := prod()
	space.Spec.ValuesFiles = &[]string{"prod.yaml", "optional:none.yaml", "optional:regions/${labels.region}.yaml", "clusters/${name}.yaml", "last.yaml"}
	space.Spec.Overrides = &[]corev1alpha1.Override{{Components: []corev1alpha1.ComponentOverride{
		{Name: "web", Properties: &runtime.RawExtension{Raw: []byte(`{"values": {"f": "override"}}`)}},
	}}}
	built, err := release.Build(space, files, nil)
	testkit.Must(t, err)
	for name, want := range map[string]string{
		"eu-1": `{"a":"package","b":"prod","c":"eu","d":"eu-1","e":"last","f":"override","gone":null}`,
		"us-1": `{"a":"package","b":"prod","c":"prod","d":"us-1","e":"last","f":"override","gone":null}`,
		"eu-2": "no values file clusters/${name}.yaml for this cluster",
	} {
		app, err := application.ForCluster(built.Applications[0], &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{"region": name[:2]}}})
		if errors.As(err, new(*application.BlockedError)) && strings.Contains(err.Error(), want) {
			continue
		}
		testkit.Must(t, err)
		var properties struct{ Values json.RawMessage }
		if testkit.Must(t, json.Unmarshal(app.Spec.Components[0].Properties.Raw, &properties)); string(properties.Values) != want {
			t.Errorf("%s gets %s, want %s", name, properties.Values, want)
		}
	}
}

func TestValuesFilesNeedExactlyOneChart(t *testing.T) {
	space := prod()
	space.Spec.ValuesFiles = &[]string{"prod.yaml"}
	for want, manifest := range map[string]string{
		"there is no chart":  configMap("a", "a"),
		"there are web, api": remoteChart + "  - {name: api, type: helm, properties: {chart: api}}\n",
	} {
		if _, err := release.Build(space, content.Files{"a.yaml": manifest, "prod.yaml": "a: 1"}, nil); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestSuffixKeepsApplicationOrder(t *testing.T) {
	space := prod()
	space.Annotations = map[string]string{release.SuffixAnnotation: "-prod"}
	later := strings.Replace(remoteChart, "{name: web}", "{name: later}", 1) + "  dependsOn: [{name: web}, {name: other}]\n"
	built, err := release.Build(space, content.Files{"a.yaml": remoteChart, "b.yaml": later}, nil)
	testkit.Must(t, err)
	web, entries := built.Applications[0], built.Applications[1].Spec.DependsOn
	if web.Name != "web-prod" || entries[0].Name != "web-prod" || entries[1].Name != "other" {
		t.Errorf("the Application is named %s, and the other depends on %+v", web.Name, entries)
	}
}
