package assessment

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"
)

func parseObject(t testing.TB, text string) *unstructured.Unstructured {
	t.Helper()
	encoded, err := yaml.YAMLToJSON([]byte(text))
	object := &unstructured.Unstructured{}
	if err == nil {
		err = json.Unmarshal(encoded, &object.Object)
	}
	if err != nil {
		t.Fatalf("%v in %s", err, text)
	}
	return object
}

// example is an object of generation 2 with its expected assessment.
type example struct {
	// fields are top-level fields in YAML's flow style.
	fields  string
	state   State
	message string
}

// newObject takes a kind as in "apps/v1 Deployment".
func newObject(t testing.TB, kind, fields string) *unstructured.Unstructured {
	t.Helper()
	apiVersion, name, _ := strings.Cut(kind, " ")
	object := parseObject(t, "{"+fields+"}")
	object.SetAPIVersion(apiVersion)
	object.SetKind(name)
	object.SetName("example")
	object.SetGeneration(2)
	return object
}

// conditions turns entries such as Ready=False:Reason@1 into the field conditions.
func conditions(entries ...string) string {
	var list []string
	for _, entry := range entries {
		entry, generation, dated := strings.Cut(entry, "@")
		entry, reason, _ := strings.Cut(entry, ":")
		conditionType, status, _ := strings.Cut(entry, "=")
		text := fmt.Sprintf("type: %q, status: %q, reason: %q", conditionType, status, reason)
		if dated {
			text += ", observedGeneration: " + generation
		}
		list = append(list, "{"+text+"}")
	}
	return "conditions: [" + strings.Join(list, ", ") + "]"
}

func status(fields ...string) string { return "status: {" + strings.Join(fields, ", ") + "}" }

func withConditions(entries ...string) string { return status(conditions(entries...)) }

func checkExamples(t *testing.T, rules *Rules, examples map[string][]example) {
	t.Helper()
	for kind, list := range examples {
		for _, want := range list {
			got := rules.Assess(newObject(t, kind, want.fields))
			if got.State != want.state || got.Message == "" || !strings.Contains(got.Message, want.message) {
				t.Errorf("%s {%s}\nis %s: %s\nwant %s: %s", kind, want.fields, got.State, got.Message, want.state, want.message)
			}
		}
	}
}

var kubernetesExamples = map[string][]example{
	"batch/v1 Job": {
		{"", Progressing, "not started"},
		{status("startTime: '2026-01-01T00:00:00Z', active: 1"), Progressing, "1 active"},
		{withConditions("SuccessCriteriaMet=True"), Progressing, ""},
		{withConditions("Complete=True"), Healthy, ""},
		{withConditions("Failed=True:BackoffLimitExceeded"), Failed, "BackoffLimitExceeded"},
		{withConditions("FailureTarget=True:DeadlineExceeded"), Failed, "DeadlineExceeded"},
		{"spec: {suspend: true}", Healthy, "suspended"},
	},
	"v1 Pod": {
		{"", Progressing, ""},
		{"spec: {schedulingGates: [{name: queue}]}, status: {phase: Pending}", Healthy, "gates"},
		{status("phase: Running", conditions("Ready=True")), Healthy, ""},
		{status("phase: Running", conditions("Ready=False")), Progressing, ""},
		{status("phase: Succeeded"), Healthy, ""},
		{status("phase: Failed, reason: Evicted"), Failed, "Evicted"},
		{status("phase: Pending", conditions("PodScheduled=False:Unschedulable")), Progressing, "Unschedulable"},
		{status("phase: Running, containerStatuses: [{name: web, state: {waiting: {reason: CrashLoopBackOff}}}]"), Failed, "CrashLoopBackOff"},
	},
	"apps/v1 Deployment": {
		{status("observedGeneration: 2, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1", conditions("Available=True")), Healthy, ""},
		{status("observedGeneration: 2, replicas: 1, updatedReplicas: 1"), Progressing, "Available: 0/1"},
		{withConditions("Progressing=False:ProgressDeadlineExceeded"), Failed, ""},
	},
	"apps/v1 StatefulSet": {
		{"spec: {replicas: 2, updateStrategy: {type: OnDelete}}", Progressing, "not observed"},
		{"spec: {replicas: 2, updateStrategy: {type: OnDelete}}, status: {observedGeneration: 2, readyReplicas: 1}", Progressing, "1/2"},
		{"spec: {replicas: 2, updateStrategy: {type: OnDelete}}, status: {observedGeneration: 1, readyReplicas: 2}", Progressing, "generation 1"},
		{"spec: {replicas: 2, updateStrategy: {type: OnDelete}}, status: {observedGeneration: 2, readyReplicas: 2, updatedReplicas: 0}", Healthy, ""},
	},
	"apps/v1 DaemonSet": {
		{"spec: {updateStrategy: {type: OnDelete}}, status: {observedGeneration: 2, desiredNumberScheduled: 3, numberReady: 2}", Progressing, "2/3"},
		{"spec: {updateStrategy: {type: OnDelete}}, status: {observedGeneration: 2, desiredNumberScheduled: 3, numberReady: 3}", Healthy, ""},
	},
	"v1 ReplicationController": {{status("observedGeneration: 2"), Progressing, "0/1"}},
	"v1 Service": {
		{"spec: {type: ClusterIP}", Healthy, ""},
		{"spec: {type: LoadBalancer, clusterIP: 10.0.0.1}, status: {loadBalancer: {}}", Progressing, "no address"},
		{"spec: {type: LoadBalancer}, status: {loadBalancer: {ingress: [{hostname: lb.example}]}}", Healthy, ""},
		{"spec: {type: LoadBalancer, externalIPs: [192.0.2.1]}", Healthy, ""},
	},
	"v1 ConfigMap":                           {{"", Healthy, ""}, {"metadata: {deletionTimestamp: '2026-01-01T00:00:00Z'}", Progressing, "deleted"}},
	"v1 Namespace":                           {{status("phase: Active"), Healthy, ""}},
	"v1 PersistentVolume":                    {{status("phase: Available"), Healthy, ""}, {status("phase: Released"), Healthy, ""}, {status("phase: Failed"), Failed, ""}},
	"v1 PersistentVolumeClaim":               {{status("phase: Pending"), Progressing, ""}, {status("phase: Lost"), Failed, ""}},
	"networking.k8s.io/v1 Ingress":           {{status("loadBalancer: {}"), Healthy, ""}},
	"policy/v1 PodDisruptionBudget":          {{withConditions("DisruptionAllowed=False:InsufficientPods"), Healthy, ""}},
	"autoscaling/v2 HorizontalPodAutoscaler": {{withConditions("ScalingActive=False:FailedGetResourceMetric"), Healthy, ""}},
	"apiextensions.k8s.io/v1 CustomResourceDefinition": {
		{withConditions("Established=True", "KubernetesAPIApprovalPolicyConformant=False:UnapprovedAnnotation"), Healthy, ""},
		{"", Progressing, ""},
	},
	"apiregistration.k8s.io/v1 APIService": {
		{withConditions("Available=True"), Healthy, ""},
		{withConditions("Available=False:FailedDiscoveryCheck"), Healthy, ""},
		{withConditions("Available=False:ServiceNotFound"), Progressing, "ServiceNotFound"},
	},
}

func TestKubernetesKinds(t *testing.T) { checkExamples(t, nil, kubernetesExamples) }

func TestOwnKindsFollowKstatus(t *testing.T) {
	examples := []example{
		{"", Healthy, ""},
		{status("phase: Failed", conditions("Ready=True@1", "Accepted=False")), Healthy, ""},
		{withConditions("Ready=False:ApplyFailed"), Progressing, ""},
		{withConditions("Stalled=True"), Failed, ""},
	}
	checkExamples(t, nil, map[string][]example{
		"core.wheelwright.dev/v1alpha1 WorkflowRun": examples, "change.wheelwright.dev/v1alpha1 Space": examples, "vald.vdaas.org/v1 ValdOperatorRelease": examples,
	})
}

const unknownKind = "example.org/v1 Door"

var conventionExamples = map[string][]example{unknownKind: {
	// Each signal is enough alone.
	{status("phase: Failed"), Failed, "status.phase is Failed"},
	{withConditions("Accepted=False:Invalid"), Failed, "Accepted is False (Invalid)"},
	{withConditions("Available=False"), Progressing, "Available is False"},
	{withConditions("Degraded=True"), Failed, "Degraded is True"},
	{withConditions("Ready=True", "Degraded=True"), Failed, "Degraded"},
	{withConditions("Ready=True", "Synced=False:ReconcileError"), Failed, "Synced"},
	{withConditions("Ready=True", "Reconciling=True"), Progressing, "Reconciling"},
	{withConditions("Ready=Unknown"), Progressing, ""},
	{withConditions("Stalled=True"), Failed, ""},
	{withConditions("NotReady=True"), Progressing, ""},
	{withConditions("example.org/database-ready=False"), Progressing, ""},
	{withConditions("Published=False:UploadError"), Failed, ""},
	{withConditions("Complete=True:JobFailed"), Failed, ""},
	{withConditions("Available=True", "Progressing=True:Upgrading"), Progressing, ""},
	{withConditions("Available=True", "Progressing=False:ProgressDeadlineExceeded"), Failed, ""},
	{status("conditions: [{type: Ready, status: false}]"), Progressing, ""},
	{status("conditions: []"), Progressing, "no condition"},
	{status("state: CREATE_IN_PROGRESS"), Progressing, ""},
	{status("state: ConfigError, message: no such user."), Failed, "no such user"},
	{status("phase: WaitingForReady"), Progressing, ""},
	{status("clusterStatus: UpdateFailed"), Failed, ""},
	{status("health: {status: Degraded}"), Failed, "status.health.status"},
	{status("componentStatus: {proxy: {status: ERROR}}"), Failed, "status.componentStatus.proxy.status"},
	{status("memberStatuses: [{phase: Ready}, {phase: Pending}]"), Progressing, "status.memberStatuses[1].phase"},
	{status("phase: Running", conditions("PodsHealthy=False")), Progressing, "PodsHealthy"},
	{status("ready: false"), Progressing, ""},
	{status("error: {message: no space}"), Failed, "no space"},
	{"spec: {replicas: 3}, status: {readyReplicas: 2}", Progressing, "2 of 3"},
	{status("ancestors: [{" + conditions("Accepted=False:Conflicted") + "}]"), Failed, "status.ancestors[0]"},

	// Normal operation.
	{withConditions("Ready=True", "BackupReady=False", "LastBackupFailed=True", "Progressing=True"), Healthy, ""},
	{withConditions("Available=True", "Progressing=True:NewReplicaSetAvailable", "Degraded=False"), Healthy, ""},
	{withConditions("Paused=False", "Active=False", "UpgradeAvailable=False", "Failed=False:NoError", "NoErrors=True"), Healthy, ""},
	{withConditions("TLSReady=False:TLSDisabled"), Healthy, ""},
	{withConditions("Ready=False", "Ready=True"), Healthy, ""},
	{"spec: {replicas: 0}, " + withConditions("Available=False"), Healthy, ""},
	{status("phase: Running", conditions("BackupReady=False")), Healthy, ""},
	{status("phase: Running", conditions("LastBackupSucceeded=False:Failed", "BackupFailed=True")), Healthy, ""},
	{status("phase: ProvisioningSucceeded"), Healthy, ""},
	{status("phase: Suspended"), Healthy, ""},
	{status("phase: Streaming, lastBackup: {phase: Failed}"), Healthy, ""},
	{status("observedGeneration: 2, conditions: []"), Healthy, ""},
	{status(`state: ready, conditions: [{type: error, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"},
		{type: ready, status: "True", lastTransitionTime: "2026-01-01T00:05:00Z"}]`), Healthy, ""},
	{status("conditions: {ready: maybe}, phase: 3, observedGeneration: [1]"), Healthy, ""},

	// Generations.
	{status("observedGeneration: 1", conditions("Ready=True")), Progressing, "generation 1, not 2"},
	{status("observedGeneration: 1, phase: Failed"), Progressing, "generation 1, not 2"},
	{status("observedGeneration: 1", conditions("Ready=False:BuildFailed@2")), Failed, "BuildFailed"},
	{status("observedGeneration: 1", conditions("Ready=True@2")), Progressing, "generation 1, not 2"},
	{status("observedGeneration: '1', phase: Healthy"), Progressing, "generation 1, not 2"},
	{status("observedGeneration: '2', phase: Healthy"), Healthy, ""},
	{status("observedGeneration: 7bcdbf7bd9, phase: Healthy"), Healthy, ""},
	{status("observedGeneration: '8575574967', phase: Healthy"), Healthy, ""},
	{withConditions("Ready=True@1"), Progressing, "Ready is about generation 1"},
	{withConditions("Ready=True@'1'"), Progressing, "Ready is about generation 1"},
	{status("observedGeneration: 2", conditions("Ready=True@1")), Progressing, "Ready is about generation 1"},
	{withConditions("Ready=True", "Synced=True@1"), Progressing, "Synced is about generation 1"},
	{withConditions("Degraded=True@1"), Progressing, "generation 1"},
	{withConditions("Ready=True@2", "Initialized=True@1", "Degraded=True@1"), Healthy, ""},
	{status("observedGeneration: 2", conditions("Installed=True@1")), Healthy, ""},
}}

func TestConventions(t *testing.T) { checkExamples(t, nil, conventionExamples) }

func TestOnlyUnknownKindsWithoutStatusAreUnassessed(t *testing.T) {
	for kind, want := range map[string]bool{
		unknownKind: true, "gateway.networking.k8s.io/v1 Future": true, "cert-manager.io/v1 Issuer": false, "monitoring.coreos.com/v1 ServiceMonitor": false,
		"v1 ServiceAccount": false, "rbac.authorization.k8s.io/v1 Role": false, "core.wheelwright.dev/v1alpha1 EncryptedSecret": false,
	} {
		for _, fields := range []string{"", "status: {}"} {
			if got := (*Rules)(nil).Assess(newObject(t, kind, fields)); got.Unassessed != want || want && got.State != Healthy {
				t.Errorf("%s {%s}: got %+v, want Unassessed to be %t", kind, fields, got, want)
			}
		}
	}
}

func TestAnnotation(t *testing.T) {
	annotated := func(value string) string {
		return "metadata: {annotations: {core.wheelwright.dev/health: " + strconv.Quote(value) + "}}, " + withConditions("Failed=True")
	}
	if got := (*Rules)(nil).Assess(newObject(t, "batch/v1 Job", annotated("ignore"))); got.State != Healthy || !got.Exempt {
		t.Errorf("got %+v, want an exempt object", got)
	}
	checkExamples(t, nil, map[string][]example{"v1 ConfigMap": {{annotated("Ignore"), Failed, `unknown value "Ignore"`}, {annotated(""), Failed, "unknown value"}}})
}

func TestMessageIsOneBoundedLine(t *testing.T) {
	got := (*Rules)(nil).Assess(newObject(t, unknownKind, status(`phase: Failed, message: "`+strings.Repeat(`at frame ü\n`, 1000)+`"`)))
	if len(got.Message) > maxMessageBytes+20 || strings.Contains(got.Message, "\n") {
		t.Errorf("got %q", got.Message)
	}
}

func TestWords(t *testing.T) {
	for text, want := range map[string][]string{
		"": nil, "APIServerAvailable": {"api", "server", "available"}, "HEALTH_OK": {"health", "ok"}, "In-progress, 3 left": {"in", "progress", "left"},
	} {
		if got := appendWords(nil, text); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
