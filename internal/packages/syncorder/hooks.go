package syncorder

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

// Annotations of Argo CD.
const (
	HookAnnotation = content.ArgoHookAnnotation
	WaveAnnotation = "argocd.argoproj.io/sync-wave"
)

// Phase is a part of a delivery, as Argo CD names it.
type Phase int

// Phases, in their order.
const (
	PreSync Phase = iota - 1
	Sync
	PostSync
)

func (p Phase) String() string { return [...]string{"PreSync", "Sync", "PostSync"}[p-PreSync] }

// supporting are the kinds that a hook Job needs in order to run, and that do nothing by themselves. Repositories give them the Job's hook.
var supporting = []string{
	"ConfigMap", "Secret", "ServiceAccount", "NetworkPolicy.networking.k8s.io", "Role.rbac.authorization.k8s.io",
	"RoleBinding.rbac.authorization.k8s.io", "ClusterRole.rbac.authorization.k8s.io", "ClusterRoleBinding.rbac.authorization.k8s.io",
}

func kindOf(object *content.Resource) string {
	return strings.TrimSuffix(object.GetKind()+"."+object.Group(), ".")
}

func isJob(object *content.Resource) bool { return kindOf(object) == "Job.batch" }

// phasesOf returns the phases of an object, in order. Argo CD's annotation overrides Helm's.
func phasesOf(object *content.Resource) ([]Phase, error) {
	annotations := object.GetAnnotations()
	hooks, isHook := annotations[content.ArgoHookAnnotation]
	if helm := annotations[content.HelmHookAnnotation]; !isHook && object.IsChartHook && helm != "crd-install" {
		var err error
		if hooks, err = fromChart(helm); err != nil {
			return nil, err
		}
	} else if !isHook {
		// Helm 3 and Argo CD ignore the hook by which Helm 2 installed CRDs.
		if hooks, isHook = annotations[content.HelmHookAnnotation]; isHook && hooks != "crd-install" {
			return nil, fmt.Errorf("the annotation %s: %s works only in a chart: deliver the chart itself, leave the object out, or give a Job %s: PreSync or PostSync",
				content.HelmHookAnnotation, hooks, content.ArgoHookAnnotation)
		}
		return []Phase{Sync}, nil
	}
	var phases []Phase
	for hook := range strings.SplitSeq(hooks, ",") {
		switch hook = strings.TrimSpace(hook); hook {
		case PreSync.String():
			phases = append(phases, PreSync)
		case PostSync.String():
			phases = append(phases, PostSync)
		case Sync.String():
			return nil, unsupported(hook, "use PreSync or PostSync, or remove the annotation to deliver the object in its wave")
		default:
			return nil, unsupported(hook, "only PreSync and PostSync are, so leave the object out")
		}
	}
	slices.Sort(phases)
	if !isJob(object) && !slices.Contains(supporting, kindOf(object)) {
		return nil, unsupported(hooks, "only Jobs run as hooks, so use "+WaveAnnotation+" for a "+object.GetKind())
	}
	return slices.Compact(phases), nil
}

func unsupported(hook, advice string) error {
	return fmt.Errorf("the annotation %s: %s is not supported: %s", content.ArgoHookAnnotation, hook, advice)
}

func waveOf(object *content.Resource) (int32, error) {
	text, isSet := object.GetAnnotations()[WaveAnnotation]
	if !isSet && object.IsChartHook {
		weight, _ := strconv.ParseInt(object.GetAnnotations()[helmWeightAnnotation], 10, 32) // Helm treats an invalid weight as 0
		return int32(weight), nil
	}
	if !isSet {
		return 0, nil
	}
	wave, err := strconv.ParseInt(strings.TrimSpace(text), 10, 32)
	if err != nil {
		return 0, fmt.Errorf("the annotation %s is %q, and must be a whole number", WaveAnnotation, text)
	}
	return int32(wave), nil
}

const (
	argoDeletePolicyAnnotation = "argocd.argoproj.io/hook-delete-policy"
	helmDeletePolicyAnnotation = "helm.sh/hook-delete-policy"
)

// deletesHookAfterRun reports whether a deletion policy of Argo CD or Helm asks for more than their default, which only frees the Job's
// name for the next run. Here, each run has a new name.
func deletesHookAfterRun(policies string) bool {
	return slices.ContainsFunc(strings.Split(policies, ","), func(policy string) bool {
		return !slices.Contains([]string{"", "BeforeHookCreation", "before-hook-creation"}, strings.TrimSpace(policy))
	})
}
