package hubcheck

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/version"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch/ocm"
)

var (
	// These two are the kubeVersion of the charts.
	oldestHub   = version.MajorMinor(1, 30)
	oldestSpoke = version.MajorMinor(1, 29)

	oldestOCM   = version.MajorMinor(1, 1)
	untestedOCM = version.MajorMinor(1, 4)
)

// older ignores suffixes such as -eks-1a2b3c, which semantic versioning would sort before the release.
func older(text string, minimum *version.Version) bool {
	parsed, err := version.ParseGeneric(text)
	return err == nil && parsed.LessThan(minimum)
}

func (h *hub) checkKubernetes(ctx context.Context, findings *Findings) error {
	if older(h.version, oldestHub) {
		findings.add(Error, "the hub runs "+h.version, fmt.Sprintf("upgrade it to Kubernetes %s or newer", oldestHub))
	} else {
		findings.add(OK, "the hub runs "+h.version, "")
	}
	clusters := &clusterv1.ManagedClusterList{}
	err := h.listOptional(ctx, clusters)
	for _, cluster := range clusters.Items {
		if runs := cluster.Status.Version.Kubernetes; older(runs, oldestSpoke) {
			findings.add(Warning, fmt.Sprintf("cluster %s runs %s, which the agent does not support", cluster.Name, runs),
				fmt.Sprintf("upgrade it to Kubernetes %s or newer", oldestSpoke))
		}
	}
	return err
}

func (h *hub) checkOCM(ctx context.Context, findings *Findings) error {
	for _, list := range []client.ObjectList{
		&clusterv1.ManagedClusterList{}, &clusterv1beta2.ManagedClusterSetList{}, &workv1.ManifestWorkList{}, &addonv1alpha1.AddOnDeploymentConfigList{},
	} {
		if err := h.List(ctx, list, client.Limit(1)); meta.IsNoMatchError(err) {
			findings.add(Error, "this cluster is not an Open Cluster Management hub: "+err.Error(), command("clusteradm init --wait"))
			return nil
		} else if err != nil {
			return err
		}
	}
	managers := &unstructured.UnstructuredList{}
	managers.SetAPIVersion("operator.open-cluster-management.io/v1")
	managers.SetKind("ClusterManagerList")
	if err := h.listOptional(ctx, managers); err != nil {
		return err
	}
	var image string
	if len(managers.Items) > 0 {
		image, _, _ = unstructured.NestedString(managers.Items[0].Object, "spec", "registrationImagePullSpec")
	}
	findings.add(assessOCM(image))
	features, err := ocm.DetectFeatures(ctx, h)
	if err == nil && !features.FeedbackWatch {
		findings.add(Warning, "work agents poll for feedback, so health can take two minutes to arrive", "upgrade OCM to 1.3 or newer")
	}
	return err
}

// assessOCM takes the version from the tag of an image, since no API of OCM reports it.
func assessOCM(image string) (result Result, message, fix string) {
	image, _, _ = strings.Cut(image, "@")
	_, tag, _ := strings.Cut(image[strings.LastIndex(image, "/")+1:], ":")
	switch parsed, err := version.ParseGeneric(tag); {
	case err != nil:
		return OK, "its APIs are served; no ClusterManager names its version", ""
	case parsed.LessThan(oldestOCM):
		return Error, fmt.Sprintf("%s is older than %s", tag, oldestOCM), command("clusteradm upgrade clustermanager")
	case parsed.AtLeast(untestedOCM):
		return Warning, tag + " is newer than the tested releases", "test it with 'make e2e-ocm', or use a newer Wheelwright"
	}
	return OK, tag, ""
}
