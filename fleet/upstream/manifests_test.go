package upstream

import (
	"strings"
	"testing"
	"testing/fstest"
)

// release returns a fake OCM release with the given manifests.
func release(files map[string]string) fstest.MapFS {
	folder := fstest.MapFS{}
	for name, content := range files {
		folder["manifests/"+name] = &fstest.MapFile{Data: []byte(content)}
	}
	return folder
}

func TestHubManifests(t *testing.T) {
	objects, err := hubManifests(release(map[string]string{
		"cluster-manager/hub/registration/serviceaccount.yaml": `
apiVersion: v1
kind: ServiceAccount
metadata:
  name: registration-controller-sa
  namespace: {{ .ClusterManagerNamespace }}
  annotations: {"removed-": ""}
  labels:
    {{ if gt (len .Labels) 0 }}{{ range $key, $value := .Labels }}"{{ $key }}": "{{ $value }}"{{ end }}{{ end }}
`,
		"cluster-manager/hub/registration/clusterrole.yaml": `
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "{{ .ClusterManagerName }}"}
rules:
{{if .OfAnotherRelease}}
- {apiGroups: [""], resources: [secrets], verbs: [get]}
{{end}}
`,
		"cluster-manager/hub/crds/things.crd.yaml":                    "kind: CustomResourceDefinition\nmetadata: {name: things}\n",
		"cluster-manager/hub/registration/webhook-service.yaml":       "{{ .Of.A.Webhook }}",
		"cluster-manager/hub/addon-manager/token-role.yaml":           "{{ .Of.An.Addon }}",
		"cluster-manager/hub/registration/klusterlet-deployment.yaml": "{{ .Of.An.Image }}",
	}))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, object := range objects {
		if len(object.GetAnnotations()) > 0 {
			t.Errorf("%s keeps annotations %v", object.GetName(), object.GetAnnotations())
		}
		if object.GetKind() != "Namespace" && !strings.Contains(object.GetName(), "bootstrap") {
			got = append(got, object.GetKind()+" "+object.GetNamespace()+"/"+object.GetName())
		}
	}
	want := "CustomResourceDefinition /things, ClusterRole /cluster-manager, ServiceAccount open-cluster-management-hub/registration-controller-sa"
	if strings.Join(got, ", ") != want {
		t.Errorf("got  %s\nwant %s", strings.Join(got, ", "), want)
	}
}

func TestIncompleteRelease(t *testing.T) {
	if _, err := spokeManifests(fstest.MapFS{}); err == nil || !strings.Contains(err.Error(), "manifests/klusterlet") {
		t.Errorf("error is %v", err)
	}
	if _, err := Up(t.Context(), Options{Programs: t.TempDir()}); err == nil || !strings.Contains(err.Error(), "registration: no such file") {
		t.Errorf("error is %v", err)
	}
}
