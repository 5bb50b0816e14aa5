---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.18.0
  name: valdoperatorreleases.vald.vdaas.org
spec:
  group: vald.vdaas.org
  names:
    categories:
    - wheelwright
    kind: ValdOperatorRelease
    listKind: ValdOperatorReleaseList
    plural: valdoperatorreleases
    shortNames:
    - vor
    singular: valdoperatorrelease
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.clusters.ready
      name: Ready
      type: integer
    - jsonPath: .status.clusters.desired
      name: Clusters
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1
    schema:
      openAPIV3Schema:
        description: ValdOperatorRelease runs a Vald cluster on each of several Kubernetes
          clusters.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: ValdOperatorReleaseSpec describes where and how to run Vald.
            properties:
              infrastructure:
                description: infrastructure lists the clusters to run Vald on.
                items:
                  description: Infrastructure is a set of similar clusters. Each of
                    them gets a ValdRelease.
                  properties:
                    active:
                      description: active is true if the clusters get a ValdRelease.
                      type: boolean
                    clusters:
                      description: clusters that get a ValdRelease.
                      items:
                        description: Cluster is one cluster.
                        properties:
                          id:
                            description: id is the name of the ManagedCluster. It
                              can be empty until the cluster exists.
                            type: string
                          name:
                            description: name becomes part of the name of the ValdRelease.
                            type: string
                            x-kubernetes-validations:
                            - message: 'a cluster must have a name: it becomes part
                                of the name of its ValdRelease'
                              rule: size(self) > 0
                        required:
                        - id
                        - name
                        type: object
                      type: array
                      x-kubernetes-list-type: atomic
                    nodePools:
                      additionalProperties:
                        description: NodePool is a group of identical nodes.
                        properties:
                          machineResource:
                            description: machineResource has the resources of each
                              node.
                            properties:
                              cpu:
                                description: cpu as a Kubernetes quantity, such as
                                  16 or 500m.
                                type: string
                                x-kubernetes-validations:
                                - message: cpu must say how many cores a node has,
                                    such as 16
                                  rule: size(self) > 0
                              memory:
                                description: memory as a Kubernetes quantity, such
                                  as 32Gi.
                                type: string
                                x-kubernetes-validations:
                                - message: memory must say how much a node has, such
                                    as 32Gi
                                  rule: size(self) > 0
                              name:
                                description: name of the machine type.
                                type: string
                              storage:
                                description: storage as a Kubernetes quantity, such
                                  as 200Gi. It has no effect.
                                type: string
                            required:
                            - cpu
                            - memory
                            - name
                            type: object
                          name:
                            type: string
                          replicas:
                            description: replicas is the number of nodes.
                            format: int64
                            type: integer
                        required:
                        - machineResource
                        - name
                        - replicas
                        type: object
                      description: 'nodePools of each cluster: general, and agent
                        if agents have their own nodes. They determine the size of
                        the agents.'
                      type: object
                      x-kubernetes-validations:
                      - message: 'nodePools must have at least one pool: general,
                          and agent where agents have nodes of their own'
                        rule: size(self) > 0
                    role:
                      description: role of the clusters, such as hot, standby, blue
                        or green. You can use any word. It becomes a label.
                      type: string
                    type:
                      description: type of the clusters. You can use any word. It
                        becomes a label.
                      type: string
                  required:
                  - active
                  - clusters
                  - nodePools
                  - role
                  - type
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              vectorEngine:
                description: vectorEngine is the configuration of Vald.
                properties:
                  name:
                    type: string
                  vald:
                    description: Vald is the configuration of a Vald cluster. All
                      other settings come from the node pools, the hub's template
                      and Vald's chart.
                    properties:
                      agent:
                        description: Agent stores vectors in an index in memory.
                        properties:
                          logLevel:
                            type: string
                          ngt:
                            description: NGT is the configuration of the index.
                            properties:
                              creationEdgeSize:
                                format: int64
                                type: integer
                              dimension:
                                description: dimension is the number of values in
                                  a vector.
                                format: int64
                                type: integer
                                x-kubernetes-validations:
                                - message: 'dimension must be at least 2: it is how
                                    many numbers a vector has'
                                  rule: self >= 2
                              distanceType:
                                description: distanceType is the metric for the distance
                                  of two vectors, such as l2 or cos.
                                type: string
                              objectType:
                                description: 'objectType is the data type of a vector''s
                                  values: float, float16 or uint8.'
                                type: string
                              searchEdgeSize:
                                format: int64
                                type: integer
                            required:
                            - creationEdgeSize
                            - dimension
                            - distanceType
                            - objectType
                            - searchEdgeSize
                            type: object
                          persistentVolume:
                            description: persistentVolume preserves the index when
                              a pod is replaced.
                            properties:
                              accessMode:
                                description: accessMode of the volume. Defaults to
                                  the hub's setting.
                                type: string
                              enabled:
                                type: boolean
                              storageClass:
                                description: storageClass of the volume. Defaults
                                  to the hub's setting.
                                type: string
                            required:
                            - enabled
                            type: object
                        required:
                        - ngt
                        type: object
                      defaults:
                        description: Defaults apply to all components that do not
                          override them.
                        properties:
                          logLevel:
                            description: logLevel is debug, info, warn, error or fatal.
                            type: string
                        type: object
                      discoverer:
                        description: Discoverer finds the agents.
                        properties:
                          kind:
                            description: kind of the workload.
                            enum:
                            - DaemonSet
                            - Deployment
                            type: string
                          logLevel:
                            type: string
                        required:
                        - kind
                        type: object
                      gateway:
                        description: Gateway receives the requests and distributes
                          them to the agents.
                        properties:
                          indexReplica:
                            description: indexReplica is the number of agents that
                              store each vector.
                            format: int64
                            type: integer
                          ingress:
                            description: Ingress exposes the gateway outside the cluster.
                            properties:
                              enabled:
                                type: boolean
                              host:
                                type: string
                            type: object
                          logLevel:
                            type: string
                          serviceType:
                            description: serviceType is NodePort, ClusterIP or LoadBalancer.
                              Defaults to the hub's setting.
                            type: string
                        required:
                        - indexReplica
                        type: object
                      indexer:
                        description: Indexer is the configuration for creating and
                          saving indexes.
                        properties:
                          concurrency:
                            description: concurrency is the number of agents that
                              are indexed in parallel.
                            format: int64
                            type: integer
                          indexDuration:
                            type: string
                          indexSchedule:
                            type: string
                          indexSuspend:
                            type: boolean
                          logLevel:
                            type: string
                          manager:
                            description: manager is true to run an index manager,
                              which uses the durations, and false to run two CronJobs,
                              which use the schedules.
                            type: boolean
                          saveDuration:
                            type: string
                          saveSchedule:
                            type: string
                          saveSuspend:
                            type: boolean
                        required:
                        - concurrency
                        - indexDuration
                        - indexSchedule
                        - indexSuspend
                        - manager
                        - saveDuration
                        - saveSchedule
                        - saveSuspend
                        type: object
                      overlay:
                        description: |-
                          overlay is a part of a ValdRelease, starting at its root, that is merged over the generated one: maps are merged, other
                          values are replaced, and null removes a field.
                        x-kubernetes-preserve-unknown-fields: true
                    required:
                    - agent
                    - defaults
                    - discoverer
                    - gateway
                    - indexer
                    type: object
                required:
                - name
                - vald
                type: object
            required:
            - infrastructure
            - vectorEngine
            type: object
          status:
            description: ValdOperatorReleaseStatus is the observed state of Vald on
              its clusters.
            properties:
              clusters:
                description: clusters counts the clusters that should run Vald, and
                  those that do.
                properties:
                  desired:
                    description: desired is the number of clusters that should run
                      Vald.
                    format: int64
                    type: integer
                  ready:
                    description: ready is the number of clusters that run Vald according
                      to the current spec.
                    format: int64
                    type: integer
                  recovering:
                    description: |-
                      recovering is the number of clusters that have lost their health, and are within the progress deadline. Soaks pause for them
                      instead of restarting.
                    format: int64
                    type: integer
                type: object
              conditions:
                description: conditions has one entry for each phase that was reached.
                  Entries are never removed, and are all updated in each reconcile.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              knownClusters:
                description: |-
                  knownClusters are the active clusters of the spec that this namespace has been able to reach. If one of them no longer exists, it is gone
                  and not a typo, so it does not keep Vald from being deleted on other clusters.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              observedGeneration:
                description: observedGeneration is the generation that this status
                  refers to.
                format: int64
                type: integer
              phase:
                description: 'phase is the type of the condition in progress: WaitingClusterCreate,
                  WaitingCreateVrs, or Completed.'
                type: string
              progress:
                description: progress counts the phases that precede Completed.
                properties:
                  completed:
                    format: int64
                    type: integer
                  total:
                    format: int64
                    type: integer
                required:
                - completed
                - total
                type: object
              unhealthyClusters:
                description: unhealthyClusters lists clusters that get Vald and are
                  not healthy, failed ones first, at most 50.
                items:
                  description: UnhealthyCluster is a cluster on which Vald is not
                    healthy.
                  properties:
                    cluster:
                      description: cluster is the name of the ManagedCluster.
                      type: string
                    reason:
                      description: reason why it is not healthy, in one word.
                      type: string
                    revision:
                      description: revision of the ValdRelease's delivery.
                      type: string
                    wasHealthy:
                      description: wasHealthy is true if this revision has been healthy
                        on the cluster. Its progress deadline then counts from the
                        loss of health.
                      type: boolean
                  required:
                  - cluster
                  - reason
                  type: object
                maxItems: 50
                type: array
                x-kubernetes-list-type: atomic
            type: object
        type: object
    served: true
    storage: true
    subresources:
      status: {}
