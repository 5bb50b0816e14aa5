package inuse

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/yaml"
)

func TestRequiredBy(t *testing.T) {
	configMap, secret := sets.New(reference{configMapKind, "x"}), sets.New(reference{secretKind, "x"})
	for spec, want := range map[string]sets.Set[reference]{
		"serviceAccountName: x":                                                   sets.New(reference{accountKind, "x"}),
		"volumes: [{persistentVolumeClaim: {claimName: x}}]":                      sets.New(reference{claimKind, "x"}),
		"imagePullSecrets: [{name: x}]":                                           secret,
		"initContainers: [{envFrom: [{secretRef: {name: x}}]}]":                   secret,
		"containers: [{env: [{valueFrom: {secretKeyRef: {name: x}}}]}]":           secret,
		"volumes: [{secret: {secretName: x}}]":                                    secret,
		"volumes: [{csi: {nodePublishSecretRef: {name: x}}}]":                     secret,
		"volumes: [{projected: {sources: [{secret: {name: x}}]}}]":                secret,
		"containers: [{envFrom: [{configMapRef: {name: x}}]}]":                    configMap,
		"containers: [{env: [{valueFrom: {configMapKeyRef: {name: x}}}]}]":        configMap,
		"volumes: [{configMap: {name: x}}]":                                       configMap,
		"volumes: [{projected: {sources: [{configMap: {name: x}}]}}]":             configMap,
		"volumes: [{configMap: {name: x, optional: true}}]":                       nil,
		"containers: [{env: [{value: x}]}]\nvolumes: [{emptyDir: {}}, {csi: {}}]": nil,
	} {
		pod := &corev1.PodSpec{}
		if err := yaml.UnmarshalStrict([]byte(spec), pod); err != nil {
			t.Fatal(err)
		}
		if got := requiredBy(pod); !got.Equal(want) {
			t.Errorf("%s: got %v, want %v", spec, got, want)
		}
	}
}
