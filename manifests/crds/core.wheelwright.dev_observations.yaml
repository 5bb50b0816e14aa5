---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.18.0
  name: observations.core.wheelwright.dev
spec:
  group: core.wheelwright.dev
  names:
    categories:
    - wheelwright
    kind: Observation
    listKind: ObservationList
    plural: observations
    shortNames:
    - obs
    singular: observation
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.health[0].isHealthy
      name: Healthy
      type: boolean
    - jsonPath: .spec.revision
      name: Revision
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          Observation is a query from the hub to the agent of a cluster. The answer is for one revision: a boolean, or a message for
          the queries Cause and Request.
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
            description: ObservationSpec is the hub's query.
            properties:
              asked:
                description: asked is when the hub sent the query. A query about an
                  object has no time, and is valid while the object exists.
                format: date-time
                pattern: '[.][0-9]{6}[-+Z]'
                type: string
                x-kubernetes-validations:
                - message: asked must be a time such as 2026-01-31T09:30:00.000000Z
                  rule: self > timestamp('1970-01-01T00:00:00Z')
              component:
                description: component that the query Cause or Request refers to.
                  A request without its revision is for a Component that is being
                  deleted.
                properties:
                  name:
                    type: string
                  namespace:
                    type: string
                  revision:
                    type: string
                required:
                - name
                - namespace
                - revision
                type: object
              object:
                description: object that the query Deployed refers to.
                properties:
                  apiVersion:
                    type: string
                  kind:
                    type: string
                  name:
                    type: string
                  specHash:
                    description: specHash is a hash of the spec that the hub delivered.
                    type: string
                required:
                - apiVersion
                - kind
                - name
                - specHash
                type: object
              question:
                description: question to answer.
                enum:
                - Alive
                - Unused
                - Deployed
                - Cause
                - Request
                type: string
              request:
                description: request is the action that the query Request asks for.
                properties:
                  action:
                    description: action to apply.
                    enum:
                    - Retry
                    - Restart
                    - Skip
                    - Terminate
                    - Resume
                    - Suspend
                    - PauseDriftRepair
                    type: string
                  created:
                    description: created is when the request was made, in seconds
                      since 1970. It does not apply to a failure or a wait that began
                      later.
                    format: int64
                    type: integer
                  expires:
                    description: expires is when the request can no longer be applied,
                      in seconds since 1970.
                    format: int64
                    type: integer
                  id:
                    description: id is the UID of the WorkflowRequest.
                    type: string
                  onlyWaiting:
                    description: onlyWaiting restricts the action to workflows that
                      wait for one.
                    type: boolean
                  state:
                    description: state is the agent's answer to the same request without
                      a state. Only a request that has one is applied.
                    type: string
                  step:
                    description: step to restart from.
                    type: string
                  user:
                    description: user who made the request.
                    type: string
                required:
                - action
                - created
                - expires
                - id
                - user
                type: object
              revision:
                description: revision is generated by the hub for each query, and
                  repeated in status.health.
                maxLength: 63
                type: string
                x-kubernetes-validations:
                - message: revision is made by the hub and has only lower-case letters
                    and digits
                  rule: self.matches('^[a-z0-9]+$')
              signed:
                description: signed is this spec as the hub signed it. The agent uses
                  only this field.
                properties:
                  payload:
                    description: payload is the signed content.
                    format: byte
                    type: string
                  payloadType:
                    description: payloadType is the type of the payload.
                    maxLength: 253
                    type: string
                  signatures:
                    description: signatures of the payload and its type, with ed25519
                      keys.
                    items:
                      description: EnvelopeSignature is a signature with the key that
                        made it.
                      properties:
                        keyid:
                          description: keyid is the ID of the key.
                          maxLength: 64
                          type: string
                        sig:
                          description: sig is the signature.
                          format: byte
                          type: string
                      required:
                      - keyid
                      - sig
                      type: object
                    maxItems: 8
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - payload
                - payloadType
                - signatures
                type: object
            required:
            - question
            - revision
            type: object
          status:
            description: ObservationStatus is the agent's answer.
            properties:
              causes:
                description: 'causes has the answer to the query Cause: at most one
                  entry.'
                items:
                  description: RevisionCause is the answer to the query Cause.
                  properties:
                    awaitedAction:
                      description: awaitedAction is the reason why the Component,
                        or one that is nested in it, waits for a user's action.
                      type: string
                    cannotApply:
                      description: cannotApply is true if the agent has failed to
                        render or apply the Component, as opposed to waiting for its
                        health.
                      type: boolean
                    message:
                      description: message explains why the Component is not healthy.
                        Values from Secrets are redacted.
                      maxLength: 1024
                      type: string
                    revision:
                      description: revision of the Observation that was answered.
                      type: string
                  required:
                  - message
                  - revision
                  type: object
                maxItems: 1
                type: array
                x-kubernetes-list-type: atomic
              conditions:
                description: conditions describe the reason for the answer, or why
                  there is none.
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
              health:
                description: 'health has the revision that was answered last, with
                  the answer: at most one entry.'
                items:
                  description: |-
                    RevisionHealth is the health of exactly one revision. The hub's feedback rule selects it by revision, so the health of an old
                    revision never counts for a newer one.
                  properties:
                    isHealthy:
                      description: isHealthy is true only while the objects of this
                        revision are live and healthy.
                      type: boolean
                    revision:
                      description: revision that was processed.
                      type: string
                  required:
                  - isHealthy
                  - revision
                  type: object
                maxItems: 1
                type: array
                x-kubernetes-list-type: atomic
              observedGeneration:
                description: observedGeneration is the generation that this status
                  refers to.
                format: int64
                type: integer
              requests:
                description: 'requests has the answer to the query Request: at most
                  one entry.'
                items:
                  description: RequestAnswer is the answer to the query Request.
                  properties:
                    message:
                      description: message explains the result. Values from Secrets
                        are redacted.
                      maxLength: 1024
                      type: string
                    result:
                      description: result is Pending if the action can be applied
                        to state, and otherwise as in a WorkflowRequest.
                      type: string
                    revision:
                      description: revision of the Observation that was answered.
                      type: string
                    state:
                      description: state identifies the present state of the workflows
                        that the action applies to.
                      type: string
                  required:
                  - result
                  - revision
                  type: object
                maxItems: 1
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
