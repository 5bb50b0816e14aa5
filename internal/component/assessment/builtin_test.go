package assessment

import (
	"strings"
	"testing"
)

func route(entries ...string) string {
	return "spec: {parentRefs: [{name: edge}]}, " + status("parents: ["+strings.Join(entries, ", ")+"]")
}

func parent(name, controller string, entries ...string) string {
	return "{parentRef: {name: " + name + "}, controllerName: " + controller + ", " + conditions(entries...) + "}"
}

var builtinExamples = map[string][]example{
	"cert-manager.io/v1 Certificate": {
		{withConditions("Ready=True@2", "Issuing=True:Renewing@2"), Healthy, ""},
		{withConditions("Ready=True@1"), Progressing, "generation 1"},
		{withConditions("Ready=False:DoesNotExist@2", "Issuing=True@2"), Progressing, "DoesNotExist"},
		{withConditions("Ready=False:DoesNotExist@2", "Issuing=False:Failed@2"), Failed, "Issuing"},
	},
	"gateway.networking.k8s.io/v1 Gateway": {
		{withConditions("Accepted=Unknown:Pending", "Programmed=Unknown:Pending"), Progressing, "Pending"},
		{withConditions("Accepted=True@2", "Programmed=False:AddressNotAssigned@2"), Progressing, "AddressNotAssigned"},
		{withConditions("Accepted=True@2", "Programmed=True@2"), Healthy, ""},
		{status(conditions("Accepted=True@2", "Programmed=True@2"), "listeners: [{"+conditions("ResolvedRefs=False:InvalidCertificateRef@2")+"}]"), Failed, "InvalidCertificateRef"},
	},
	"gateway.networking.k8s.io/v1 HTTPRoute": {
		{route(), Progressing, ""},
		{route(parent("edge", "a", "Accepted=True@2", "ResolvedRefs=True@2")), Healthy, ""},
		{route(parent("edge", "a", "Accepted=True@1")), Progressing, "generation 1"},
		{route(parent("edge", "a", "Accepted=True@2", "ResolvedRefs=False:BackendNotFound@2")), Failed, "BackendNotFound"},
		{route(parent("edge", "a", "Accepted=True@2"), parent("former", "b", "Accepted=False@1")), Healthy, ""},
		{route(parent("edge", "a", "Accepted=True@2"), parent("edge", "b", "Accepted=True@1")), Progressing, ""},
	},
	"external-secrets.io/v1 ExternalSecret": {
		{status("syncedResourceVersion: 2-abc", conditions("Ready=True")), Healthy, ""},
		{status("syncedResourceVersion: 1-abc", conditions("Ready=True")), Progressing, "earlier generation"},
		{"spec: {refreshInterval: 0s}, " + status("syncedResourceVersion: 1-abc", conditions("Ready=True")), Healthy, ""},
		{withConditions("Ready=False:SecretSyncedError"), Failed, "SecretSyncedError"},
	},
	"external-secrets.io/v1 ClusterExternalSecret": {{status("failedNamespaces: [{namespace: shop, reason: exists}]"), Failed, "namespace shop: exists"}},
	"bitnami.com/v1alpha1 SealedSecret":            {{withConditions("Synced=True"), Healthy, ""}, {withConditions("Synced=False"), Failed, ""}},
	"argoproj.io/v1alpha1 Rollout": {
		{status("observedGeneration: '2', phase: Healthy"), Healthy, ""},
		{status("observedGeneration: '1', phase: Healthy"), Progressing, "generation 1"},
		{status("observedGeneration: '2', phase: Paused, message: CanaryPauseStep"), Progressing, "CanaryPauseStep"},
		{status("observedGeneration: '2', phase: Degraded"), Failed, "Degraded"},
		{"metadata: {annotations: {rollout.argoproj.io/workload-generation: '4'}}, status: {phase: Healthy, workloadObservedGeneration: '3'}", Progressing, "workload"},
	},
	"s3.aws.upbound.io/v1beta1 Bucket": {
		{"spec: {forProvider: {}}", Progressing, "no status"},
		{"spec: {forProvider: {}}, " + withConditions("Synced=True@2"), Progressing, "Synced=True"},
		{"spec: {forProvider: {}}, " + withConditions("Ready=True", "Synced=True@1"), Progressing, "generation 1"},
		{"spec: {forProvider: {}}, " + withConditions("Ready=True", "Synced=True@2"), Healthy, ""},
		{"spec: {forProvider: {}}, " + withConditions("Ready=True", "Synced=False:ReconcileError"), Failed, "ReconcileError"},
	},
	"aws.upbound.io/v1beta1 ProviderConfig": {{"", Healthy, ""}},
	"pkg.crossplane.io/v1 Provider":         {{withConditions("Installed=True", "Healthy=True"), Healthy, ""}, {withConditions("Installed=True"), Progressing, ""}},
	"cluster.x-k8s.io/v1beta2 Cluster": {
		{status("phase: Provisioned", conditions("Available=True@2", "Paused=False@2")), Healthy, ""},
		{status("phase: Provisioned", conditions("Available=True@2", "RollingOut=True@2")), Progressing, "RollingOut"},
		{status("phase: Provisioned, conditions: [{type: Ready, status: 'False', severity: Error}]"), Failed, ""},
	},
	"cluster.x-k8s.io/v1beta1 MachineHealthCheck": {{status("currentHealthy: 1, expectedMachines: 3"), Progressing, "1 of 3"}},
	"postgresql.cnpg.io/v1 Cluster": {
		{"spec: {instances: 3}, " + status("phase: Cluster in healthy state, readyInstances: 3", conditions("Ready=True", "LastBackupSucceeded=False")), Healthy, ""},
		{"spec: {instances: 3}, " + status("phase: Cluster in healthy state, readyInstances: 2"), Progressing, "2 of 3"},
		{status("phase: Cluster is unrecoverable and needs manual intervention"), Failed, "unrecoverable"},
	},
	"kafka.strimzi.io/v1 Kafka": {
		{withConditions("Warning=True", "Ready=True"), Healthy, ""},
		{withConditions("NotReady=True:Creating"), Progressing, ""},
		{withConditions("NotReady=True:TimeoutException"), Failed, "TimeoutException"},
	},
	"elasticsearch.k8s.elastic.co/v1 Elasticsearch": {
		{"spec: {nodeSets: [{count: 3}, {count: 2}]}, status: {phase: Ready, health: green, availableNodes: 5}", Healthy, ""},
		{"spec: {nodeSets: [{count: 3}, {count: 2}]}, status: {phase: Ready, health: green, availableNodes: 3}", Progressing, "3 of 5"},
		{status("phase: Ready, health: red"), Failed, "red"},
	},
	"kibana.k8s.elastic.co/v1 Kibana": {{status("health: green"), Healthy, ""}, {status("health: red"), Progressing, "red"}},
	"rabbitmq.com/v1beta1 RabbitmqCluster": {
		{withConditions("AllReplicasReady=True", "ClusterAvailable=True", "NoWarnings=False", "ReconcileSuccess=True"), Healthy, ""},
		{withConditions("AllReplicasReady=False", "ClusterAvailable=True", "ReconcileSuccess=True"), Progressing, "AllReplicasReady"},
	},
	"monitoring.coreos.com/v1 Prometheus": {
		{withConditions("Available=True@2", "Reconciled=True@2"), Healthy, ""},
		{withConditions("Available=Degraded@2", "Reconciled=True@2"), Progressing, "Available is Degraded"},
		{withConditions("Available=True@2", "Reconciled=False@2"), Failed, "Reconciled"},
	},
	"monitoring.coreos.com/v1 ServiceMonitor": {{"", Healthy, ""}},
	"opentelemetry.io/v1beta1 OpenTelemetryCollector": {
		{status("scale: {statusReplicas: 2/2}"), Healthy, ""},
		{status("scale: {statusReplicas: 0/0}"), Progressing, "0/0"},
		{"spec: {mode: sidecar}, status: {version: 0.120.0}", Healthy, ""},
	},
	"keda.sh/v1alpha1 ScaledObject": {{withConditions("Ready=True", "Active=False"), Healthy, ""}, {withConditions("Ready=True", "Fallback=True"), Failed, "Fallback"}},
	"karpenter.sh/v1 NodePool":      {{withConditions("Ready=True@2", "NodeRegistrationHealthy=Unknown@2"), Healthy, ""}},
	"serving.knative.dev/v1 Service": {
		{withConditions("Ready=Unknown"), Progressing, ""}, {withConditions("Ready=False:RevisionMissing"), Failed, "RevisionMissing"},
	},
	"kyverno.io/v1 ClusterPolicy": {{withConditions("Ready=True"), Healthy, ""}, {status("ready: true"), Healthy, ""}, {status("ready: false"), Progressing, ""}},
	"helm.toolkit.fluxcd.io/v2 HelmRelease": {
		{status("observedGeneration: 2", conditions("Ready=True@2", "Released=True@1")), Healthy, ""},
		{status("observedGeneration: -1", conditions("Reconciling=True@2", "Ready=False:InstallFailed@2")), Failed, "InstallFailed"},
		{status("observedGeneration: 2", conditions("Ready=False:DependencyNotReady@2")), Progressing, "DependencyNotReady"},
	},
	"gateway.solo.io/v1 VirtualService": {
		{status("statuses: {gloo: {state: Accepted}}"), Healthy, ""},
		{status("statuses: {gloo: {state: Accepted}, other: {state: Rejected, reason: conflict}}"), Failed, "conflict"},
		{status("state: 3, reason: no upstream"), Progressing, "no upstream"},
	},
	"gateway.solo.io/v1 RouteTable": {{"", Healthy, ""}, {status("state: 2"), Failed, ""}},
	"apps.kruise.io/v1alpha1 CloneSet": {
		{"spec: {replicas: 3}, status: {observedGeneration: 2, readyReplicas: 3, updatedReadyReplicas: 2}", Progressing, ""},
		{"spec: {replicas: 3, updateStrategy: {partition: 30%}}, status: {observedGeneration: 2, readyReplicas: 3, expectedUpdatedReplicas: 2, updatedReadyReplicas: 2}", Healthy, ""},
	},
	"operators.coreos.com/v1alpha1 Subscription": {
		{"spec: {installPlanApproval: Manual}, status: {installedCSV: v1, state: UpgradePending}", Healthy, ""},
		{withConditions("ResolutionFailed=True"), Failed, "ResolutionFailed"},
	},
	"kubevirt.io/v1 VirtualMachine":              {{"spec: {runStrategy: Halted}, " + status("printableStatus: Stopped", conditions("Ready=False")), Healthy, ""}},
	"projectcontour.io/v1 HTTPProxy":             {{withConditions("Valid=True@2"), Healthy, ""}, {withConditions("Valid=False@2"), Failed, "Valid"}},
	"source.toolkit.fluxcd.io/v1 HelmRepository": {{"spec: {type: oci}", Healthy, ""}},
}

func TestBuiltinRules(t *testing.T) { checkExamples(t, nil, builtinExamples) }

// This also compiles every rule, which is otherwise left until an object needs it.
func TestBuiltinRulesWaitForStatus(t *testing.T) {
	for kind, rule := range builtinRules() {
		if _, err := rule.compiled(); err != nil || (rule.Ignore || rule.Conventions) == (rule.Current != "") {
			t.Errorf("the rule for %s needs a valid current, ignore or conventions: %v", kind, err)
		}
		if kind.Kind == "" || rule.Ignore || rule.Groups[0] == "*.solo.io" { // the latter have a status only while they are in use
			continue
		}
		if strings.HasPrefix(kind.Group, ".") {
			kind.Group = "any" + kind.Group
		}
		name := kind.Group + "/v1 " + kind.Kind
		checkExamples(t, nil, map[string][]example{name: {{"", Progressing, "no status"}}})
		if got := (*Rules)(nil).Assess(newObject(t, name, status("unrelated: 1"))); got.Reason == reasonRuleError {
			t.Errorf("the rule for %s depends on an optional field: %s", kind, got.Message)
		}
	}
}
