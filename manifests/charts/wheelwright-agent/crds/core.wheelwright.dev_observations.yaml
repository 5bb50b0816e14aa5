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
          Observation is a question from the hub to the agent of a cluster. The answer is for one revision: a boolean, or a message for
          the question Cause.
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
            description: ObservationSpec is the hub's question.
            properties:
              asked:
                description: |-
                  asked is when the hub asked the question. A question about an object is valid as long as the object exists, and has no
                  time.
                format: date-time
                pattern: '[.][0-9]{6}[-+Z]'
                type: string
                x-kubernetes-validations:
                - message: asked must be a time such as 2026-01-31T09:30:00.000000Z
                  rule: self > timestamp('1970-01-01T00:00:00Z')
              component:
                description: component that the question Cause refers to.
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
              healthRules:
                description: healthRules assess the objects that the question Deployed
                  covers, instead of the built-in rules.
                items:
                  description: |-
                    HealthRule assesses the objects of one kind with CEL expressions, in which the object's top-level fields are variables. They
                    are evaluated in the order inProgress, failed, current, and the first that is true decides. If none is, the object is progressing.
                  properties:
                    current:
                      description: current is true if the object is healthy.
                      maxLength: 4096
                      type: string
                    failed:
                      description: failed is true if the object has failed.
                      maxLength: 4096
                      type: string
                    group:
                      description: group is the API group of the objects, such as
                        cert-manager.io. It is empty for the core group.
                      maxLength: 253
                      pattern: ^[-a-z0-9.]*$
                      type: string
                    ignore:
                      description: 'ignore exempts the objects from the assessment:
                        they are healthy if they exist.'
                      type: boolean
                    inProgress:
                      description: inProgress is true if the object is still being
                        reconciled.
                      maxLength: 4096
                      type: string
                    kind:
                      description: kind of the objects, such as Certificate. If it
                        is empty, the rule applies to the kinds of the group that
                        have no rule.
                      maxLength: 63
                      type: string
                  type: object
                  x-kubernetes-validations:
                  - message: 'a health rule needs either current, or ignore: true
                      without expressions'
                    rule: 'has(self.ignore) && self.ignore ? !has(self.current) &&
                      !has(self.inProgress) && !has(self.failed) : has(self.current)'
                maxItems: 64
                type: array
                x-kubernetes-list-type: atomic
              object:
                description: object that the question Deployed refers to.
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
                type: string
              revision:
                description: revision is generated by the hub for each question, and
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
                description: 'causes has the answer to the question Cause: at most
                  one entry.'
                items:
                  description: RevisionCause is the answer to the question Cause.
                  properties:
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
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
