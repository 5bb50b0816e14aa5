# Built-in health rules. current, inProgress, failed and ignore mean the same as in a user's rule. In addition:
#
#   groups       "*.example.org" covers all subgroups. The most specific group wins.
#   kinds        Without any, the rule covers the kinds of the groups that have no rule.
#   message      An expression that explains an object that is not healthy. If it is missing or empty, the worst condition or phase does.
#   conventions  Instead of expressions: the kind always gets a status, and the general conventions read it correctly.
#
# The variables are metadata, spec and status, which are empty if the object lacks them. status.observedGeneration and deletionTimestamp
# are checked outside of the rules. These macros read the conditions of status, or of any map with a list of conditions. All but the last
# treat a condition of an earlier generation as absent.
#
#   status.isTrue('Ready')    status.isFalse('Ready')    status.isCurrent('Ready')
#   status.reason('Ready')    status.message('Ready')    status.severity('Ready')    status.reports('Ready')
#
# sum(list) adds integers.

# cert-manager. A renewal sets Issuing while Ready stays True. Issuing is False after a failed attempt.
- groups: [cert-manager.io]
  kinds: [Certificate]
  inProgress: status.isTrue('Issuing') && !status.isTrue('Ready')
  failed: >-
    status.isFalse('Ready') && (status.isFalse('Issuing') ||
    !(status.reason('Ready') in ['DoesNotExist', 'MissingData', 'SecretMismatch', 'RequestChanged', 'IncorrectIssuer', 'Pending']))
  current: status.isTrue('Ready')
  message: "status.isFalse('Issuing') ? 'condition Issuing is False: ' + status.message('Issuing') : ''"
- groups: [cert-manager.io]
  kinds: [Issuer, ClusterIssuer]
  failed: status.isFalse('Ready')
  current: status.isTrue('Ready')
- groups: [cert-manager.io]
  kinds: [CertificateRequest]
  failed: status.isTrue('Denied') || status.isTrue('InvalidRequest') || status.reason('Ready') in ['Failed', 'Denied']
  current: status.isTrue('Ready')
- groups: [trust.cert-manager.io]
  kinds: [Bundle]
  failed: status.isFalse('Synced')
  current: status.isTrue('Synced')

# Gateway API. The CRDs default the conditions to Unknown, with the reason Pending.
- groups: [gateway.networking.k8s.io]
  kinds: [GatewayClass]
  failed: status.isFalse('Accepted') && !(status.reason('Accepted') in ['Pending', 'Waiting'])
  current: status.isTrue('Accepted')
- groups: [gateway.networking.k8s.io]
  kinds: [Gateway, ListenerSet]
  failed: >-
    status.isFalse('Accepted') && !(status.reason('Accepted') in ['Pending', 'NotReconciled']) ||
    status.isFalse('ResolvedRefs') || status.reason('Programmed') in ['Invalid', 'AddressNotUsable'] ||
    has(status.listeners) && status.listeners.exists(l,
      l.isFalse('Accepted') && l.reason('Accepted') != 'Pending' || l.isFalse('ResolvedRefs') || l.isTrue('Conflicted'))
  current: >-
    status.isTrue('Accepted') && status.isTrue('Programmed') &&
    (!has(status.listeners) || status.listeners.all(l, !l.isFalse('Programmed')))
# Each controller writes an entry for each of its parents. An outdated entry is a leftover if the same controller has a current one, or
# if the spec no longer names the parent.
- groups: [gateway.networking.k8s.io]
  kinds: [HTTPRoute, GRPCRoute, TLSRoute, TCPRoute, UDPRoute]
  failed: >-
    has(status.parents) && status.parents.exists(p,
      p.isFalse('Accepted') && p.reason('Accepted') != 'Pending' || p.isFalse('ResolvedRefs'))
  current: >-
    has(status.parents) && status.parents.exists(p, p.isTrue('Accepted')) && status.parents.all(p,
      p.isTrue('Accepted') ? !p.isFalse('Programmed') :
      !p.reports('Accepted') || !p.isCurrent('Accepted') && (
        status.parents.exists(q, q.?controllerName == p.?controllerName && q.isCurrent('Accepted')) ||
        !spec.?parentRefs.orValue([]).exists(r, r.?name == p.?parentRef.?name)))
- groups: [gateway.networking.k8s.io]
  kinds: [BackendTLSPolicy]
  failed: has(status.ancestors) && status.ancestors.exists(a, a.isFalse('Accepted') || a.isFalse('ResolvedRefs'))
  current: >-
    has(status.ancestors) && size(status.ancestors) > 0 && status.ancestors.all(a,
      a.isTrue('Accepted') || !a.isCurrent('Accepted') &&
      status.ancestors.exists(b, b.?controllerName == a.?controllerName && b.isCurrent('Accepted')))
- groups: [gateway.networking.k8s.io]
  kinds: [ReferenceGrant]
  ignore: true

# External Secrets. syncedResourceVersion starts with the generation that was synchronized, but does not advance for secrets that are
# only written once.
- groups: [external-secrets.io]
  kinds: [ExternalSecret]
  inProgress: >-
    status.isTrue('Ready') && generation > 0 && status.?syncedResourceVersion.orValue('').matches('^[0-9]+-') &&
    !status.syncedResourceVersion.startsWith(string(generation) + '-') &&
    spec.?refreshPolicy.orValue('') != 'CreatedOnce' && !spec.?refreshInterval.orValue('1h').matches('^(0+[a-z]*)+$') &&
    !spec.?target.?immutable.orValue(false)
  failed: status.isFalse('Ready')
  current: status.isTrue('Ready')
  message: "status.isTrue('Ready') ? 'the secret was synchronized for an earlier generation' : ''"
- groups: [external-secrets.io]
  kinds: [SecretStore, ClusterSecretStore, PushSecret]
  failed: status.isFalse('Ready')
  current: status.isTrue('Ready')
# Older versions append a condition for each state, so the last one counts.
- groups: [external-secrets.io]
  kinds: [ClusterExternalSecret, ClusterPushSecret]
  failed: size(status.?failedNamespaces.orValue([])) > 0 || status.isFalse('Ready')
  current: status.isTrue('Ready') && status.conditions[size(status.conditions) - 1].type == 'Ready'
  message: >-
    status.?failedNamespaces.orValue([]).map(n, 'namespace ' + n['namespace'] + ': ' + n.?reason.orValue('failed')).join('; ')
- groups: [generators.external-secrets.io]
  ignore: true

# Sealed Secrets.
- groups: [bitnami.com]
  kinds: [SealedSecret]
  failed: status.isFalse('Synced')
  current: status.isTrue('Synced')

# Argo Rollouts. A paused Rollout is progressing, so that a gate waits for its promotion. Versions before 1.0 have no phase.
- groups: [argoproj.io]
  kinds: [Rollout]
  inProgress: >-
    has(status.workloadObservedGeneration) && status.workloadObservedGeneration !=
    metadata.?annotations[?'rollout.argoproj.io/workload-generation'].orValue(status.workloadObservedGeneration)
  failed: >-
    has(status.phase) ? status.phase == 'Degraded' :
    status.isTrue('InvalidSpec') || status.reason('Progressing') in ['ProgressDeadlineExceeded', 'RolloutAborted']
  current: >-
    has(status.phase) ? status.phase == 'Healthy' :
    status.isTrue('Available') && !spec.?paused.orValue(false) && !has(status.pauseConditions) &&
    [status.?replicas, status.?updatedReplicas, status.?availableReplicas].all(n, n.orValue(0) == spec.?replicas.orValue(1))
  message: >-
    !has(status.phase) ? '' : status.phase == 'Healthy' ? 'its controller has not observed the current generation of its workload' :
    'status.phase is ' + status.phase + (has(status.message) ? ': ' + status.message : '')
- groups: [argoproj.io]
  kinds: [AnalysisRun, Experiment]
  failed: status.?phase.orValue('') in ['Failed', 'Error', 'Inconclusive']
  current: status.?phase.orValue('') == 'Successful'
  message: &phase "has(status.phase) ? 'status.phase is ' + status.phase + (has(status.message) ? ': ' + status.message : '') : ''"
- groups: [argoproj.io]
  kinds: [AnalysisTemplate, ClusterAnalysisTemplate, WorkflowTemplate, ClusterWorkflowTemplate, AppProject]
  ignore: true

# Crossplane. Managed resources have spec.forProvider. The other kinds in providers' groups are configuration, which has no conditions
# unless something checks it. Composite resources and claims are in users' groups, where the conventions read Ready and Synced.
- groups: ["*.crossplane.io", "*.upbound.io"]
  failed: status.isFalse('Synced') && status.reason('Synced') != 'ReconcilePaused' || status.isFalse('LastAsyncOperation')
  current: >-
    status.isTrue('Ready') ? status.isTrue('Synced') || !status.reports('Synced') || status.reason('Synced') == 'ReconcilePaused' :
    !has(spec.forProvider) && !status.reports('Ready') && !status.isFalse('Healthy') && !status.isFalse('Succeeded')
- groups: [pkg.crossplane.io]
  kinds: [Provider, Configuration, Function]
  failed: status.isFalse('Healthy') && status.reason('Healthy') == 'UnhealthyPackageRevision'
  current: status.isTrue('Installed') && status.isTrue('Healthy')
- groups: [pkg.crossplane.io]
  kinds: [ProviderRevision, ConfigurationRevision, FunctionRevision]
  failed: status.isFalse('Healthy') || status.isFalse('RevisionHealthy')
  current: (status.isTrue('Healthy') || status.isTrue('RevisionHealthy')) && !status.isFalse('RuntimeHealthy')
- groups: [apiextensions.crossplane.io]
  kinds: [CompositeResourceDefinition]
  current: status.isTrue('Established') && (!has(spec.claimNames) || status.isTrue('Offered'))
- groups: [stacks.crossplane.io]
  kinds: [StackInstall, ClusterStackInstall]
  current: has(status.conditionedStatus) && status.conditionedStatus.isTrue('Ready')

# Cluster API. v1beta1 summarizes in Ready, with a severity, and v1beta2 in Available.
- groups: [cluster.x-k8s.io]
  kinds: [Cluster]
  failed: &clusterAPIFailed >-
    status.?phase.orValue('') == 'Failed' || has(status.failureReason) || has(status.failureMessage) || status.severity('Ready') == 'Error'
  current: >-
    status.?phase.orValue('') == 'Provisioned' && (status.reports('Available') ? status.isTrue('Available') : status.isTrue('Ready')) &&
    !status.isTrue('RollingOut') && !status.isFalse('TopologyReconciled')
- groups: [cluster.x-k8s.io]
  kinds: [Machine]
  failed: *clusterAPIFailed
  current: status.?phase.orValue('') == 'Running' && (status.isTrue('Ready') || !status.reports('Ready'))
- groups: [cluster.x-k8s.io]
  kinds: [MachineDeployment]
  failed: *clusterAPIFailed
  current: >-
    status.?phase.orValue('') == 'Running' && (status.isTrue('Available') || !status.reports('Available')) && !status.isTrue('RollingOut') &&
    status.?updatedReplicas.or(status.?upToDateReplicas).orValue(0) >= status.?replicas.orValue(0)
# The phase Scaling means that an external autoscaler manages the pool.
- groups: [cluster.x-k8s.io]
  kinds: [MachinePool]
  failed: *clusterAPIFailed
  current: status.?phase.orValue('') in ['Running', 'Scaling'] && !status.isFalse('Ready') && !status.isFalse('Available')
- groups: [cluster.x-k8s.io]
  kinds: [MachineHealthCheck]
  failed: status.isFalse('RemediationAllowed')
  current: size(status) > 0 && status.?currentHealthy.orValue(0) >= status.?expectedMachines.orValue(0)
  message: "'%d of %d machines are healthy'.format([status.?currentHealthy.orValue(0), status.?expectedMachines.orValue(0)])"
- groups: [controlplane.cluster.x-k8s.io]
  kinds: [KubeadmControlPlane]
  failed: *clusterAPIFailed
  current: >-
    (status.reports('Ready') ? status.isTrue('Ready') : status.isTrue('Available')) && !status.isTrue('RollingOut') &&
    status.?updatedReplicas.or(status.?upToDateReplicas).orValue(0) >= status.?replicas.orValue(0)
- groups: [controlplane.cluster.x-k8s.io]
  kinds: [AWSManagedControlPlane]
  failed: *clusterAPIFailed
  current: status.?ready.orValue(false) && status.isTrue('Ready') && !status.isTrue('EKSControlPlaneUpdating')
# A set that selects no cluster has no condition.
- groups: [addons.cluster.x-k8s.io]
  kinds: [ClusterResourceSet]
  failed: status.isFalse('ResourcesApplied')
  current: "status.reports('ResourcesApplied') ? status.isTrue('ResourcesApplied') : has(status.observedGeneration)"

# CloudNativePG. A hibernated cluster has no instances.
- groups: [postgresql.cnpg.io]
  kinds: [Cluster]
  failed: status.?phase.orValue('').matches('unrecoverable|cannot |^Unable to|[iI]nvalid')
  current: >-
    status.isTrue('cnpg.io/hibernation') && metadata.?annotations[?'cnpg.io/hibernation'].orValue('') == 'on' ||
    status.?phase.orValue('') == 'Cluster in healthy state' && (status.isTrue('Ready') || !status.reports('Ready')) &&
    status.?readyInstances.orValue(0) >= spec.?instances.orValue(1)
  message: >-
    '%s, %d of %d instances are ready'.format([status.?phase.orValue('no phase'), status.?readyInstances.orValue(0), spec.?instances.orValue(1)]) +
    (has(status.phaseReason) ? ': ' + status.phaseReason : '')
- groups: [postgresql.cnpg.io]
  kinds: [Backup]
  failed: status.?phase.orValue('') in ['failed', 'walArchivingFailing']
  current: status.?phase.orValue('') == 'completed'
  message: *phase
- groups: [postgresql.cnpg.io]
  kinds: [Database, Publication, Subscription]
  failed: "!status.?applied.orValue(true)"
  current: status.?applied.orValue(false)
  message: status.?message.orValue('')
- groups: [postgresql.cnpg.io]
  kinds: [ScheduledBackup, ImageCatalog, ClusterImageCatalog]
  ignore: true

# Strimzi. It reports a problem as NotReady, with the name of the exception as the reason.
- groups: [kafka.strimzi.io]
  kinds: [Kafka, KafkaBridge, KafkaConnect, KafkaConnector, KafkaMirrorMaker2, KafkaTopic, KafkaUser]
  failed: status.isTrue('NotReady') && status.reason('NotReady') != 'Creating' || status.isFalse('Ready')
  current: status.isTrue('Ready') || status.isTrue('ReconciliationPaused')
- groups: [kafka.strimzi.io]
  kinds: [KafkaNodePool]
  failed: status.isTrue('NotReady')
  current: has(status.observedGeneration)

# Elastic Cloud on Kubernetes. Yellow means that replicas of shards are unassigned, or that some pods are not ready.
- groups: [elasticsearch.k8s.elastic.co]
  kinds: [Elasticsearch]
  failed: status.?phase.orValue('') == 'Invalid' || status.?phase.orValue('') == 'Ready' && status.?health.orValue('') == 'red'
  current: >-
    status.?phase.orValue('') == 'Ready' && status.?health.orValue('') == 'green' &&
    status.?availableNodes.orValue(0) >= sum(spec.?nodeSets.orValue([]).map(set, set.?count.orValue(0)))
  message: >-
    'its phase is %s, its health is %s, and %d of %d nodes are available'.format([status.?phase.orValue('unknown'),
    status.?health.orValue('unknown'), status.?availableNodes.orValue(0), sum(spec.?nodeSets.orValue([]).map(set, set.?count.orValue(0)))])
- groups: ["*.k8s.elastic.co"]
  kinds: [Kibana, ApmServer, Beat, Agent, Logstash, EnterpriseSearch, ElasticMapsServer]
  current: status.?health.orValue('') == 'green'

# RabbitMQ: the cluster operator and the messaging topology operator.
- groups: [rabbitmq.com]
  kinds: [RabbitmqCluster]
  failed: status.isFalse('ReconcileSuccess')
  current: >-
    status.isTrue('ReconcileSuccess') &&
    (spec.?replicas.orValue(1) == 0 || status.isTrue('AllReplicasReady') && status.isTrue('ClusterAvailable'))
- groups: [rabbitmq.com]
  kinds: [Binding, Exchange, Federation, OperatorPolicy, Permission, Policy, Queue, SchemaReplication, Shovel, SuperStream, TopicPermission, User, Vhost]
  failed: status.isFalse('Ready')
  current: status.isTrue('Ready')

# Prometheus Operator. Available is Degraded while only some pods are ready.
- groups: [monitoring.coreos.com]
  kinds: [Prometheus, PrometheusAgent, Alertmanager, ThanosRuler]
  failed: status.isFalse('Reconciled')
  current: >-
    status.isTrue('Reconciled') && (status.isTrue('Available') || spec.?replicas.orValue(1) == 0) &&
    status.?updatedReplicas.orValue(0) >= status.?replicas.orValue(0)
- groups: [monitoring.coreos.com]
  kinds: [ServiceMonitor, PodMonitor, Probe, PrometheusRule, ScrapeConfig, AlertmanagerConfig]
  ignore: true

# OpenTelemetry Operator. statusReplicas is "ready/total". A sidecar has no pods of its own.
- groups: [opentelemetry.io]
  kinds: [OpenTelemetryCollector]
  failed: status.isFalse('Ready')
  current: >-
    status.?scale.?statusReplicas.orValue('').contains('/') ?
    [status.scale.statusReplicas.split('/')].all(n, n[0] == n[1] && (n[1] != '0' || spec.?mode.orValue('') == 'daemonset' || spec.?replicas.orValue(1) == 0)) :
    has(status.version) && spec.?mode.orValue('') in ['sidecar', 'daemonset']
  message: "status.isFalse('Ready') ? '' : status.scale.statusReplicas + ' pods are ready'"
- groups: [opentelemetry.io]
  kinds: [Instrumentation]
  ignore: true

# KEDA. Active only says whether there is load. Fallback means that a trigger keeps failing.
- groups: [keda.sh]
  kinds: [ScaledObject, ScaledJob]
  failed: status.isFalse('Ready') || status.isTrue('Fallback')
  current: status.isTrue('Ready') || status.isTrue('Paused')
  message: "status.isTrue('Fallback') && !status.isFalse('Ready') ? 'condition Fallback is True: a trigger keeps failing' : ''"
- groups: [keda.sh]
  kinds: [TriggerAuthentication, ClusterTriggerAuthentication]
  ignore: true

# Karpenter. Ready is Unknown until the conditions that it depends on are decided.
- groups: [karpenter.sh, karpenter.k8s.aws, karpenter.azure.com]
  kinds: [NodePool, NodeClaim, EC2NodeClass, AKSNodeClass]
  failed: status.isFalse('Ready')
  current: status.isTrue('Ready')

# Knative. Ready is Unknown while a resource is reconciled, and False if it has failed.
- groups: [serving.knative.dev]
  kinds: [Service, Configuration, Route, Revision, DomainMapping]
  failed: status.isFalse('Ready')
  current: status.isTrue('Ready')
- groups: [eventing.knative.dev, messaging.knative.dev, sources.knative.dev, flows.knative.dev]
  kinds: [Broker, Trigger, Channel, InMemoryChannel, KafkaChannel, Subscription, ApiServerSource, ContainerSource, KafkaSource, PingSource, SinkBinding, Sequence, Parallel]
  failed: status.isFalse('Ready')
  current: status.isTrue('Ready')
# The operator's Ready is also False while it waits for Deployments.
- groups: [operator.knative.dev]
  kinds: [KnativeServing, KnativeEventing]
  failed: status.isFalse('InstallSucceeded') || status.isFalse('VersionMigrationEligible')
  current: status.isTrue('Ready')

# Kyverno. Older versions have only status.ready.
- groups: [kyverno.io]
  kinds: [Policy, ClusterPolicy]
  current: "status.reports('Ready') ? status.isTrue('Ready') : status.?ready.orValue(false)"
- groups: [policies.kyverno.io]
  kinds: [ValidatingPolicy, MutatingPolicy, GeneratingPolicy, ImageValidatingPolicy]
  current: status.?conditionStatus.?ready.orValue(false)
  message: status.?conditionStatus.?message.orValue('')
- groups: [kyverno.io, policies.kyverno.io]
  kinds: [PolicyException, CleanupPolicy, ClusterCleanupPolicy]
  ignore: true

# Flux. Ready is Unknown during a reconciliation, and False after a failure, also while Flux retries.
- groups: ["*.toolkit.fluxcd.io"]
  kinds: [Kustomization, HelmRelease, GitRepository, OCIRepository, Bucket, HelmChart, ImageRepository, ImagePolicy, ImageUpdateAutomation, Receiver]
  failed: &fluxFailed >-
    status.isTrue('Stalled') || status.isFalse('Ready') && !(status.reason('Ready') in ['DependencyNotReady', 'Progressing'])
  current: status.isTrue('Ready') && !status.isTrue('Reconciling')
# A HelmRepository of the type oci is only configuration.
- groups: [source.toolkit.fluxcd.io]
  kinds: [HelmRepository]
  failed: *fluxFailed
  current: spec.?type.orValue('') == 'oci' || status.isTrue('Ready') && !status.isTrue('Reconciling')
- groups: [notification.toolkit.fluxcd.io]
  kinds: [Alert, Provider]
  ignore: true

# AWS Controllers for Kubernetes.
- groups: ["*.services.k8s.aws"]
  failed: status.isTrue('ACK.Terminal')
  current: status.isTrue('ACK.ResourceSynced')

# Flink Kubernetes Operator. A suspended deployment has no job manager.
- groups: [flink.apache.org]
  kinds: [FlinkDeployment]
  failed: status.?jobManagerDeploymentStatus.orValue('') == 'ERROR' || status.?jobStatus.?state.orValue('') == 'FAILED'
  current: >-
    status.?jobStatus.?state.orValue('') in ['SUSPENDED', 'FINISHED'] ||
    status.?jobManagerDeploymentStatus.orValue('') == 'READY' && (!has(spec.job) || status.?jobStatus.?state.orValue('') == 'RUNNING')

# GitOps Promoter. Every kind with a controller reports Ready. Its phases describe commits, not the object.
- groups: [promoter.argoproj.io]
  kinds: [ArgoCDCommitStatus, ChangeTransferPolicy, ClusterScmProvider, CommitStatus, GitCommitStatus, GitRepository, PromotionStrategy, PullRequest, ScmProvider, TimedCommitStatus, WebRequestCommitStatus]
  failed: status.isFalse('Ready')
  current: status.isTrue('Ready')

# Gloo Edge. Each installation writes a state, as a name or a number: Pending 0, Accepted 1, Rejected 2, Warning 3. A warning means that a
# part of the configuration is not served. The kinds of the second rule get a status only while they are in use.
- groups: [gateway.solo.io, gloo.solo.io]
  kinds: [Gateway, VirtualService, Proxy, Upstream, UpstreamGroup]
  failed: &glooFailed >-
    has(status.statuses) ? status.statuses.exists(n, status.statuses[n].?state.orValue(0) in ['Rejected', 2]) : status.?state.orValue(0) in ['Rejected', 2]
  current: >-
    has(status.statuses) ? size(status.statuses) > 0 && status.statuses.all(n, status.statuses[n].?state.orValue(0) in ['Accepted', 1]) :
    status.?state.orValue(0) in ['Accepted', 1]
  message: &glooMessage >-
    has(status.statuses) ? status.statuses.map(n, status.statuses[n].?reason.orValue('')).join(' ').trim() : status.?reason.orValue('')
- groups: ["*.solo.io"]
  kinds: [MatchableHttpGateway, RouteOption, RouteTable, Settings, VirtualHostOption]
  failed: *glooFailed
  current: >-
    has(status.statuses) ? status.statuses.all(n, status.statuses[n].?state.orValue(0) in ['Accepted', 1]) : status.?state.orValue(1) in ['Accepted', 1]
  message: *glooMessage

# Grafana Operator. An installation goes through stages.
- groups: [grafana.integreatly.org]
  kinds: [Grafana]
  failed: status.?stageStatus.orValue('') == 'failed'
  current: status.?stage.orValue('') == 'complete' && status.?stageStatus.orValue('') == 'success'
  message: "'stage ' + status.stage + ': ' + status.?lastMessage.orValue(status.stageStatus)"

# KubeVirt. A machine may be stopped by its spec, and a volume may wait for its first consumer.
- groups: [kubevirt.io]
  kinds: [VirtualMachine]
  failed: status.isTrue('Failure') || status.?printableStatus.orValue('').matches('^Err|Error$|BackOff$')
  current: >-
    status.isTrue('Ready') || status.?printableStatus.orValue('') == 'Paused' ||
    status.?printableStatus.orValue('') == 'Stopped' && !spec.?running.orValue(false) && spec.?runStrategy.orValue('') != 'Always'
- groups: [cdi.kubevirt.io]
  kinds: [DataVolume]
  failed: status.?phase.orValue('') == 'Failed'
  current: status.?phase.orValue('') in ['Succeeded', 'WaitForFirstConsumer', 'PendingPopulation', 'UploadReady']

# MariaDB Operator.
- groups: [k8s.mariadb.com, mariadb.mmontes.io]
  kinds: [MariaDB, MaxScale, Database, User, Grant]
  failed: status.isFalse('Ready') && status.reason('Ready') == 'Failed'
  current: status.isTrue('Ready') || status.reason('Ready') == 'Suspended'

# MinIO Operator. currentState is a sentence until the tenant is set up.
- groups: [minio.min.io]
  kinds: [Tenant]
  current: status.?currentState.orValue('') == 'Initialized' && status.?healthStatus.orValue('') != 'red'
  message: "status.currentState == 'Initialized' ? '' : status.currentState"

# OpenKruise. A partition, a pause or OnDelete keeps pods on an old revision.
- groups: [apps.kruise.io]
  kinds: [CloneSet, StatefulSet]
  current: >-
    has(status.observedGeneration) && status.?readyReplicas.or(status.?updatedReadyReplicas).orValue(0) >= spec.?replicas.orValue(1) && (
      spec.?updateStrategy.?type.orValue('') == 'OnDelete' || spec.?updateStrategy.?paused.or(spec.?updateStrategy.?rollingUpdate.?paused).orValue(false) ||
      status.?updatedReadyReplicas.orValue(0) >=
      status.?expectedUpdatedReplicas.orValue(spec.?replicas.orValue(1) - spec.?updateStrategy.?rollingUpdate.?partition.orValue(0)))
  message: >-
    '%d of %d pods are ready, and %d of them are up to date'.format(
    [status.?readyReplicas.orValue(0), spec.?replicas.orValue(1), status.?updatedReadyReplicas.orValue(0)])
- groups: [apps.kruise.io]
  kinds: [DaemonSet]
  current: >-
    has(status.observedGeneration) && status.?numberReady.orValue(0) >= status.?desiredNumberScheduled.orValue(0) && (
      spec.?updateStrategy.?type.orValue('') == 'OnDelete' || spec.?updateStrategy.?rollingUpdate.?partition.orValue(0) != 0 ||
      spec.?updateStrategy.?rollingUpdate.?selector.hasValue() || spec.?updateStrategy.?rollingUpdate.?paused.orValue(false) ||
      status.?updatedNumberScheduled.orValue(0) >= status.?desiredNumberScheduled.orValue(0))
  message: >-
    '%d of %d pods are ready, and %d are up to date'.format(
    [status.?numberReady.orValue(0), status.?desiredNumberScheduled.orValue(0), status.?updatedNumberScheduled.orValue(0)])

# Operator Lifecycle Manager. With manual approval, a pending upgrade is normal.
- groups: [operators.coreos.com]
  kinds: [Subscription]
  failed: status.isTrue('ResolutionFailed') || status.isTrue('InstallPlanFailed')
  current: >-
    has(status.installedCSV) && (status.?state.orValue('') == 'AtLatestKnown' || spec.?installPlanApproval.orValue('') == 'Manual')

# Tasks, for which running is not the end: Argo Workflows and Tekton.
- groups: [argoproj.io]
  kinds: [Workflow]
  failed: status.?phase.orValue('') in ['Failed', 'Error']
  current: status.?phase.orValue('') == 'Succeeded'
  message: *phase
- groups: [tekton.dev]
  kinds: [PipelineRun, TaskRun]
  failed: status.isFalse('Succeeded')
  current: status.isTrue('Succeeded')

# Kinds that follow the conventions.
- {groups: [acid.zalan.do], kinds: [postgresql], conventions: true}
- {groups: [argoproj.io], kinds: [Application, ApplicationSet, EventBus, EventSource, Sensor], conventions: true}
- {groups: [ceph.rook.io], kinds: [CephCluster, CephBlockPool, CephFilesystem, CephObjectStore], conventions: true}
- {groups: [clickhouse.altinity.com, clickhouse-keeper.altinity.com], kinds: [ClickHouseInstallation, ClickHouseKeeperInstallation], conventions: true}
- {groups: [core.humio.com], kinds: [HumioAction, HumioAlert, HumioCluster, HumioIngestToken, HumioParser, HumioRepository, HumioView], conventions: true}
- {groups: [flagger.app], kinds: [Canary], conventions: true}
- {groups: [grafana.integreatly.org], kinds: [GrafanaDashboard, GrafanaDatasource, GrafanaFolder], conventions: true}
- {groups: [jaegertracing.io], kinds: [Jaeger], conventions: true}
- {groups: [k8s.keycloak.org], kinds: [Keycloak, KeycloakRealmImport], conventions: true}
- {groups: [kubevirt.io], kinds: [VirtualMachineInstance], conventions: true}
- {groups: [nmstate.io], kinds: [NodeNetworkConfigurationPolicy], conventions: true}
- {groups: [onepassword.com], kinds: [OnePasswordItem], conventions: true}
- {groups: [projectcontour.io], kinds: [HTTPProxy, ExtensionService], conventions: true}
- {groups: [psmdb.percona.com, pxc.percona.com], kinds: [PerconaServerMongoDB, PerconaXtraDBCluster], conventions: true}
- {groups: [services.cloud.sap.com], kinds: [ServiceInstance, ServiceBinding], conventions: true}
- {groups: [serving.kserve.io], kinds: [InferenceService], conventions: true}
- {groups: [snapshot.storage.k8s.io], kinds: [VolumeSnapshot, VolumeSnapshotContent], conventions: true}
- {groups: [solr.apache.org], kinds: [SolrCloud], conventions: true}
- {groups: [sparkoperator.k8s.io], kinds: [SparkApplication], conventions: true}

# Configuration that gets no status by default, or one that says nothing about a release.
- groups: [networking.istio.io, security.istio.io, telemetry.istio.io, extensions.istio.io, traefik.io, traefik.containo.us]
  ignore: true
- groups: [autoscaling.k8s.io]
  kinds: [VerticalPodAutoscaler]
  ignore: true
- groups: [snapshot.storage.k8s.io]
  kinds: [VolumeSnapshotClass]
  ignore: true
- groups: [secrets-store.csi.x-k8s.io]
  kinds: [SecretProviderClass]
  ignore: true
