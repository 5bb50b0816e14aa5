package inuse

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"
)

const (
	configMapKind = "ConfigMap"
	secretKind    = "Secret"
	accountKind   = "ServiceAccount"
	claimKind     = "PersistentVolumeClaim"
)

// reference is an object in the pod's namespace.
type reference struct{ kind, name string }

type references struct{ sets.Set[reference] }

func (r references) add(kind, name string, optional *bool) {
	if name != "" && !ptr.Deref(optional, false) {
		r.Insert(reference{kind, name})
	}
}

// requiredBy returns the objects that a pod needs to start. It leaves out optional ones, whose removal is a supported change.
func requiredBy(pod *corev1.PodSpec) sets.Set[reference] {
	found := references{sets.New[reference]()}
	found.add(accountKind, pod.ServiceAccountName, nil)
	for _, secret := range pod.ImagePullSecrets {
		found.add(secretKind, secret.Name, nil)
	}
	for _, containers := range [][]corev1.Container{pod.InitContainers, pod.Containers} {
		for i := range containers {
			found.addEnvironment(&containers[i])
		}
	}
	for i := range pod.Volumes {
		found.addVolume(&pod.Volumes[i].VolumeSource)
	}
	return found.Set
}

func (r references) addEnvironment(container *corev1.Container) {
	for _, source := range container.EnvFrom {
		if from := source.ConfigMapRef; from != nil {
			r.add(configMapKind, from.Name, from.Optional)
		}
		if from := source.SecretRef; from != nil {
			r.add(secretKind, from.Name, from.Optional)
		}
	}
	for _, variable := range container.Env {
		source := ptr.Deref(variable.ValueFrom, corev1.EnvVarSource{})
		if from := source.ConfigMapKeyRef; from != nil {
			r.add(configMapKind, from.Name, from.Optional)
		}
		if from := source.SecretKeyRef; from != nil {
			r.add(secretKind, from.Name, from.Optional)
		}
	}
}

func (r references) addVolume(volume *corev1.VolumeSource) {
	var credentials *corev1.LocalObjectReference
	switch {
	case volume.ConfigMap != nil:
		r.add(configMapKind, volume.ConfigMap.Name, volume.ConfigMap.Optional)
	case volume.Secret != nil:
		r.add(secretKind, volume.Secret.SecretName, volume.Secret.Optional)
	case volume.PersistentVolumeClaim != nil:
		r.add(claimKind, volume.PersistentVolumeClaim.ClaimName, nil)
	case volume.Projected != nil:
		for _, source := range volume.Projected.Sources {
			if from := source.ConfigMap; from != nil {
				r.add(configMapKind, from.Name, from.Optional)
			}
			if from := source.Secret; from != nil {
				r.add(secretKind, from.Name, from.Optional)
			}
		}
	case volume.AzureFile != nil:
		r.add(secretKind, volume.AzureFile.SecretName, nil)
	case volume.CSI != nil:
		credentials = volume.CSI.NodePublishSecretRef
	case volume.ISCSI != nil:
		credentials = volume.ISCSI.SecretRef
	case volume.FlexVolume != nil:
		credentials = volume.FlexVolume.SecretRef
	}
	if credentials != nil {
		r.add(secretKind, credentials.Name, nil)
	}
}
