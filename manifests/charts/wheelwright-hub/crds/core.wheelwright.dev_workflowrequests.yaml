---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.18.0
  name: workflowrequests.core.wheelwright.dev
spec:
  group: core.wheelwright.dev
  names:
    categories:
    - wheelwright
    kind: WorkflowRequest
    listKind: WorkflowRequestList
    plural: workflowrequests
    shortNames:
    - wreq
    singular: workflowrequest
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.application
      name: Application
      type: string
    - jsonPath: .spec.action
      name: Action
      type: string
    - jsonPath: .spec.requestedBy
      name: By
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: WorkflowRequest asks the clusters of an Application, from the
          hub, to act once on the workflows of its Components.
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
            description: WorkflowRequestSpec is an action, and the workflows that
              it is for.
            properties:
              action:
                description: action is Retry, Restart, Skip, Terminate, Resume, Suspend
                  or PauseDriftRepair.
                enum:
                - Retry
                - Restart
                - Skip
                - Terminate
                - Resume
                - Suspend
                - PauseDriftRepair
                type: string
              application:
                description: application is the name of an Application in the same
                  namespace.
                maxLength: 253
                minLength: 1
                type: string
              applicationUID:
                description: applicationUID is its UID, so that a request that is
                  restored from a backup does not apply to a recreated Application.
                maxLength: 64
                minLength: 1
                type: string
              authorizedStages:
                description: |-
                  authorizedStages must list the stages of a protected Space that released the Application, for every action but Retry and
                  PauseDriftRepair.
                properties:
                  names:
                    description: names of the stages.
                    items:
                      maxLength: 253
                      type: string
                    maxItems: 256
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: atomic
                  namespace:
                    description: namespace of the Space that the stages protect.
                    maxLength: 63
                    minLength: 1
                    type: string
                required:
                - names
                - namespace
                type: object
              clusters:
                description: |-
                  clusters to act on. Defaults to all that have the Application. Restart and Terminate then apply only to workflows that wait
                  for an action.
                items:
                  maxLength: 63
                  type: string
                maxItems: 5000
                minItems: 1
                type: array
                x-kubernetes-list-type: set
              components:
                description: components to act on, by the names of the Components
                  on the clusters. Defaults to all.
                items:
                  maxLength: 63
                  type: string
                maxItems: 200
                minItems: 1
                type: array
                x-kubernetes-list-type: set
              requestedBy:
                description: requestedBy is the user who creates the request. An admission
                  policy verifies it.
                maxLength: 512
                minLength: 1
                type: string
              step:
                description: step to restart from. Earlier steps keep their results.
                maxLength: 128
                type: string
              timeoutSeconds:
                default: 600
                description: |-
                  timeoutSeconds is how long after its creation the request can be applied, and its result is followed. For PauseDriftRepair, it is
                  the length of the pause.
                format: int32
                maximum: 86400
                minimum: 1
                type: integer
            required:
            - action
            - application
            - applicationUID
            - requestedBy
            type: object
            x-kubernetes-validations:
            - message: 'field is immutable: create another WorkflowRequest'
              rule: self == oldSelf
            - message: step is only for the action Restart
              rule: '!has(self.step) || self.action == ''Restart'''
          status:
            default:
              observedGeneration: -1
            description: WorkflowRequestStatus holds the per-cluster results.
            properties:
              completionTime:
                description: completionTime is when the request ended. The hub deletes
                  it a day later.
                format: date-time
                type: string
              conditions:
                description: |-
                  conditions has Ready, which is True if the action succeeded wherever it applied, and Stalled, which is True if the request
                  has ended otherwise.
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
              observedGeneration:
                description: observedGeneration is the generation that this status
                  refers to. It is -1 until the hub has seen the request.
                format: int64
                type: integer
              targets:
                description: targets are chosen once, when the hub accepts the request.
                items:
                  description: WorkflowRequestTarget is one Component on one cluster.
                  properties:
                    cluster:
                      type: string
                    component:
                      description: component is the name of the Component on the cluster.
                      type: string
                    message:
                      description: message explains the result. In a large request,
                        only the first targets with each result have one.
                      type: string
                    result:
                      description: result is Pending, Sent or Running, and finally
                        Succeeded, Failed, NotApplicable, Refused or Expired.
                      type: string
                    revision:
                      description: revision that was delivered when the hub accepted
                        the request. It is empty if the Component was being deleted.
                      type: string
                    state:
                      description: state identifies the state of the workflow that
                        the request is signed for. The agent applies it in no other.
                      type: string
                    unreachable:
                      description: unreachable is true while the cluster or its agent
                        is not available.
                      type: boolean
                  required:
                  - cluster
                  - component
                  - result
                  type: object
                maxItems: 2000
                type: array
                x-kubernetes-list-type: atomic
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
