---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.18.0
  name: components.core.wheelwright.dev
spec:
  group: core.wheelwright.dev
  names:
    categories:
    - wheelwright
    kind: Component
    listKind: ComponentList
    plural: components
    shortNames:
    - comp
    singular: component
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.type
      name: Type
      type: string
    - jsonPath: .status.isHealthy
      name: Healthy
      type: boolean
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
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
        description: Component is a component on a spoke, which the hub delivers or
          a user applies.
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
            description: ComponentSpec is the desired state of a Component.
            properties:
              content:
                description: |-
                  content refers to manifests or a chart that the hub delivers in chunks. The agent changes nothing until all chunks match their
                  digests.
                properties:
                  chunks:
                    description: chunks are the SHA-256 digests of the uncompressed
                      chunks, in order.
                    items:
                      maxLength: 64
                      pattern: ^[0-9a-f]{64}$
                      type: string
                    maxItems: 512
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: atomic
                  format:
                    description: format of the content.
                    enum:
                    - Objects
                    - Chart
                    type: string
                  size:
                    description: size of the uncompressed content in bytes.
                    format: int64
                    minimum: 1
                    type: integer
                required:
                - chunks
                - format
                - size
                type: object
              definitionSnapshot:
                description: definitionSnapshot is the definition to render, if the
                  hub delivers it.
                properties:
                  apiVersion:
                    default: v1
                    description: apiVersion is the definition's API line. Parameters
                      are compatible within a line; an incompatible change needs a
                      new line.
                    maxLength: 32
                    type: string
                    x-kubernetes-validations:
                    - message: apiVersion is the definition's API line, such as v1
                        or v2beta1
                      rule: self.matches('^v[1-9][0-9]*((alpha|beta)[1-9][0-9]*)?$')
                  components:
                    description: components are the definitions of all nested components,
                      one for each type. The agent looks up other types on the spoke.
                    items:
                      description: ComponentSnapshot is the definition of a Component
                        that another definition renders.
                      properties:
                        apiVersion:
                          default: v1
                          description: apiVersion is the definition's API line. Parameters
                            are compatible within a line; an incompatible change needs
                            a new line.
                          maxLength: 32
                          type: string
                          x-kubernetes-validations:
                          - message: apiVersion is the definition's API line, such
                              as v1 or v2beta1
                            rule: self.matches('^v[1-9][0-9]*((alpha|beta)[1-9][0-9]*)?$')
                        files:
                          additionalProperties:
                            type: string
                          description: |-
                            files are the definition's CUE files by name. They form one package, so you can split them as you like. Common names are
                            template.cue, health.cue and exports.cue.
                          maxProperties: 32
                          minProperties: 1
                          type: object
                          x-kubernetes-validations:
                          - message: each key of files must be the name of a CUE file,
                              such as template.cue
                            rule: self.all(name, name.matches('^[A-Za-z0-9][A-Za-z0-9_-]*[.]cue$'))
                        name:
                          description: name of the ComponentDefinition on the hub.
                          maxLength: 253
                          minLength: 1
                          type: string
                        type:
                          description: type as the outputs of definitions refer to
                            it.
                          maxLength: 253
                          type: string
                        version:
                          description: 'version of this content for users, such as
                            1.4.2. It has no effect: contents are compared by their
                            hash.'
                          maxLength: 64
                          type: string
                      required:
                      - files
                      - name
                      - type
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-map-keys:
                    - type
                    x-kubernetes-list-type: map
                  files:
                    additionalProperties:
                      type: string
                    description: |-
                      files are the definition's CUE files by name. They form one package, so you can split them as you like. Common names are
                      template.cue, health.cue and exports.cue.
                    maxProperties: 32
                    minProperties: 1
                    type: object
                    x-kubernetes-validations:
                    - message: each key of files must be the name of a CUE file, such
                        as template.cue
                      rule: self.all(name, name.matches('^[A-Za-z0-9][A-Za-z0-9_-]*[.]cue$'))
                  name:
                    description: name of the ComponentDefinition on the hub.
                    maxLength: 253
                    minLength: 1
                    type: string
                  steps:
                    description: |-
                      steps are the hub's definitions of the custom steps in the workflows of these definitions, one for each type. The agent looks
                      up other types on the spoke.
                    items:
                      description: StepSnapshot is the definition of a custom workflow
                        step that the hub delivers with a Component.
                      properties:
                        apiVersion:
                          default: v1
                          description: apiVersion is the definition's API line. Parameters
                            are compatible within a line; an incompatible change needs
                            a new line.
                          maxLength: 32
                          type: string
                          x-kubernetes-validations:
                          - message: apiVersion is the definition's API line, such
                              as v1 or v2beta1
                            rule: self.matches('^v[1-9][0-9]*((alpha|beta)[1-9][0-9]*)?$')
                        files:
                          additionalProperties:
                            type: string
                          description: |-
                            files are the definition's CUE files by name. They form one package, so you can split them as you like. Common names are
                            template.cue, health.cue and exports.cue.
                          maxProperties: 32
                          minProperties: 1
                          type: object
                          x-kubernetes-validations:
                          - message: each key of files must be the name of a CUE file,
                              such as template.cue
                            rule: self.all(name, name.matches('^[A-Za-z0-9][A-Za-z0-9_-]*[.]cue$'))
                        name:
                          description: name of the WorkflowStepDefinition on the hub.
                          maxLength: 253
                          minLength: 1
                          type: string
                        type:
                          description: type as the workflows of definitions refer
                            to it.
                          maxLength: 253
                          type: string
                        version:
                          description: 'version of this content for users, such as
                            1.4.2. It has no effect: contents are compared by their
                            hash.'
                          maxLength: 64
                          type: string
                      required:
                      - files
                      - name
                      - type
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-map-keys:
                    - type
                    x-kubernetes-list-type: map
                  traits:
                    description: traits are the definitions of the component's traits,
                      one for each type.
                    items:
                      description: TraitSnapshot is a trait definition that the hub
                        delivers with a Component.
                      properties:
                        apiVersion:
                          default: v1
                          description: apiVersion is the definition's API line. Parameters
                            are compatible within a line; an incompatible change needs
                            a new line.
                          maxLength: 32
                          type: string
                          x-kubernetes-validations:
                          - message: apiVersion is the definition's API line, such
                              as v1 or v2beta1
                            rule: self.matches('^v[1-9][0-9]*((alpha|beta)[1-9][0-9]*)?$')
                        appliesTo:
                          description: |-
                            appliesTo lists the component types that the trait supports. Defaults to those in the definition's CUE, and otherwise to
                            all types.
                          items:
                            maxLength: 253
                            type: string
                          maxItems: 64
                          type: array
                          x-kubernetes-list-type: set
                        files:
                          additionalProperties:
                            type: string
                          description: |-
                            files are the definition's CUE files by name. They form one package, so you can split them as you like. Common names are
                            template.cue, health.cue and exports.cue.
                          maxProperties: 32
                          minProperties: 1
                          type: object
                          x-kubernetes-validations:
                          - message: each key of files must be the name of a CUE file,
                              such as template.cue
                            rule: self.all(name, name.matches('^[A-Za-z0-9][A-Za-z0-9_-]*[.]cue$'))
                        name:
                          description: name of the TraitDefinition on the hub.
                          maxLength: 253
                          minLength: 1
                          type: string
                        phase:
                          description: |-
                            phase is when the trait takes effect: pre changes the component's parameters before rendering, default patches the rendered
                            objects or adds some, and post adds objects when the component is healthy. Defaults to the phase in the definition's CUE,
                            and otherwise to default.
                          enum:
                          - pre
                          - default
                          - post
                          type: string
                        type:
                          description: type as the component's traits refer to it.
                          maxLength: 253
                          type: string
                        version:
                          description: 'version of this content for users, such as
                            1.4.2. It has no effect: contents are compared by their
                            hash.'
                          maxLength: 64
                          type: string
                      required:
                      - files
                      - name
                      - type
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-map-keys:
                    - type
                    x-kubernetes-list-type: map
                  version:
                    description: 'version of this content for users, such as 1.4.2.
                      It has no effect: contents are compared by their hash.'
                    maxLength: 64
                    type: string
                required:
                - files
                - name
                type: object
              deletionProtection:
                description: |-
                  deletionProtection retains the component's bound PersistentVolumeClaims and PersistentVolumes, also those of Helm releases,
                  unless they have the annotation component.oam.dev/gc-strategy: delete.
                type: boolean
              dependsOn:
                description: dependsOn lists the Components that must be healthy first.
                items:
                  description: Dependency refers to a component that must be healthy
                    first.
                  properties:
                    name:
                      description: name of a component in the same Application or,
                        on a spoke, of a Component in the same namespace.
                      maxLength: 63
                      minLength: 1
                      type: string
                  required:
                  - name
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              healthRules:
                description: healthRules assess the component's objects, instead of
                  the built-in rules. The first rule for a kind applies.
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
                maxItems: 128
                type: array
                x-kubernetes-list-type: atomic
              ignoreFields:
                description: |-
                  ignoreFields lists fields of the component's objects that others own. The replicas of a workload that a
                  HorizontalPodAutoscaler targets need no entry.
                items:
                  description: IgnoreRule lists fields that others own. They are set
                    when an object is created, and keep their live value afterwards.
                  properties:
                    group:
                      description: group is the API group of the objects, such as
                        apps. By default, the rule applies to all groups.
                      maxLength: 253
                      pattern: ^[-a-z0-9.]*$
                      type: string
                    kind:
                      description: kind of the objects, such as Deployment. By default,
                        the rule applies to all kinds.
                      maxLength: 63
                      type: string
                    name:
                      description: name of the object. By default, the rule applies
                        to all names.
                      maxLength: 253
                      type: string
                    namespace:
                      description: namespace of the objects. By default, the rule
                        applies to all namespaces.
                      maxLength: 63
                      type: string
                    paths:
                      description: |-
                        paths are JSON pointers (RFC 6901), such as /spec/replicas. A list item is selected by its index or its name, and * selects
                        all items or keys: /webhooks/*/clientConfig/caBundle.
                      items:
                        maxLength: 512
                        type: string
                      maxItems: 32
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                  required:
                  - paths
                  type: object
                maxItems: 64
                type: array
                x-kubernetes-list-type: atomic
              progressDeadlineSeconds:
                description: |-
                  progressDeadlineSeconds is the time for the Component to become healthy at one generation, before condition Stalled is
                  True. Time spent waiting for other Components and in workflows, whose steps have their own timeouts, does not count. The
                  agent continues to reconcile after the deadline. Default 600.
                format: int32
                maximum: 604800
                minimum: 1
                type: integer
              properties:
                description: properties are the parameters that the definition declares.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              revision:
                description: |-
                  revision is generated by the hub for each delivered content, and repeated in status.health. A Component that a user applies
                  has none.
                maxLength: 63
                type: string
                x-kubernetes-validations:
                - message: revision is made by the hub and has only lower-case letters
                    and digits
                  rule: self.matches('^[a-z0-9]+$')
              secrets:
                description: 'secrets are the names of Secrets from the hub that must
                  be written first: each needs an EncryptedSecret that is Ready.'
                items:
                  maxLength: 253
                  type: string
                maxItems: 16
                type: array
                x-kubernetes-list-type: set
              serviceAccountName:
                description: |-
                  serviceAccountName is a ServiceAccount in the Component's namespace. A Component that a user applies has only the
                  permissions of this account, to read, apply and delete objects and to run workflows. Defaults to the account default.
                  Without a name, a Component that the hub delivers has the agent's permissions.
                maxLength: 253
                type: string
                x-kubernetes-validations:
                - message: serviceAccountName must be the name of a ServiceAccount
                  rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
              signed:
                description: |-
                  signed is this spec as the hub signed it, including definitions. The agent uses only this field: the other fields show the
                  content to users, and changing them has no effect.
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
              traits:
                description: |-
                  traits modify what the component renders, or add to it. They apply in this order within the phase that each definition
                  sets. A type can be listed more than once.
                items:
                  description: ComponentTrait is a trait of a component.
                  properties:
                    properties:
                      description: properties are the parameters that the trait's
                        definition declares.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type:
                      description: type is the name of the TraitDefinition, such as
                        gateway, or its API line and name, such as v1/gateway.
                      maxLength: 253
                      type: string
                      x-kubernetes-validations:
                      - message: type must be the name of a TraitDefinition, such
                          as gateway, or its API line and name, such as v1/gateway
                        rule: self.matches('^(v[1-9][0-9]*((alpha|beta)[1-9][0-9]*)?/)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                  required:
                  - type
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
              type:
                description: |-
                  type is the name of the ComponentDefinition, such as webservice, or its API line and name, such as v1/webservice. The
                  definition must be installed on the spoke, unless definitionSnapshot contains it.
                maxLength: 253
                type: string
                x-kubernetes-validations:
                - message: type must be the name of a ComponentDefinition, such as
                    webservice, or its API line and name, such as v1/webservice
                  rule: self.matches('^(v[1-9][0-9]*((alpha|beta)[1-9][0-9]*)?/)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
            required:
            - type
            type: object
            x-kubernetes-validations:
            - message: 'revision cannot be removed: the hub that dispatched this Component
                owns it; delete the Component instead'
              rule: '!has(oldSelf.revision) || has(self.revision)'
          status:
            description: ComponentStatus is the observed state of a Component.
            properties:
              assessment:
                description: assessment records how the agent assessed the health.
                  It is internal to the agent.
                properties:
                  firstHealthyTime:
                    description: |-
                      firstHealthyTime is when this generation first became healthy. Containers that crash after it keep the Component unhealthy
                      between their restarts.
                    format: date-time
                    type: string
                  version:
                    description: version of the agent's built-in assessment.
                    format: int32
                    type: integer
                  withheldRevision:
                    description: |-
                      withheldRevision is a revision that an earlier agent reported as healthy, and that this one has not found healthy yet. The
                      agent reports no health for it, which closes gates and rolls nothing back.
                    type: string
                required:
                - version
                type: object
              awaitedActions:
                description: awaitedActions has one entry while the Component does
                  not continue without a user's action.
                items:
                  description: AwaitedAction says that a Component does not continue
                    until a user acts.
                  properties:
                    reason:
                      description: reason is WorkflowFailed, WorkflowTerminated, JobFailed,
                        WorkflowSuspended, StatusLost, ConfirmationRequired or DeletionBlocked.
                      type: string
                    revision:
                      description: revision of the Component. It is empty if a user
                        or another Component applied it.
                      type: string
                    since:
                      description: since is when the wait began.
                      format: date-time
                      type: string
                  required:
                  - reason
                  - revision
                  - since
                  type: object
                maxItems: 1
                type: array
                x-kubernetes-list-type: atomic
              conditions:
                description: conditions describe the progress of the Component, and
                  what it is waiting for.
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
              deletionStage:
                description: 'deletionStage is the progress of the deletion: Handover,
                  Workflow or Objects.'
                type: string
              details:
                additionalProperties:
                  type: string
                description: |-
                  details are named values that describe the live objects, if the definition has status.details, as in KubeVela: at most 32,
                  with 256 characters each. Names of a trait's values are prefixed with its type, such as gateway.host.
                type: object
              event:
                description: 'event is deprecated: use lifecycle. Only earlier agents
                  write it, and the agent moves it to lifecycle.'
                properties:
                  cluster:
                    description: |-
                      cluster is what definitions see as context.cluster. A Component that an earlier agent processed has none until its spec
                      changes, so that an upgrade alters no workload.
                    type: string
                  completed:
                    description: |-
                      completed is true when everything is applied and the workflow, if any, has succeeded. After a change that was not
                      completed, the next revision starts a change whatever its content is.
                    type: boolean
                  current:
                    description: current has the inputs of the last completed change.
                      It is absent on create.
                    properties:
                      apiVersion:
                        description: apiVersion is the definition's API line.
                        type: string
                      compressedProperties:
                        description: |-
                          compressedProperties replaces properties if they are large: the same JSON, compressed with gzip. Properties that are too
                          large even for that are not stored.
                        format: byte
                        type: string
                      contentHash:
                        description: contentHash is a hash of spec.content. A change
                          of it counts as a change of the parameters.
                        type: string
                      definitionHash:
                        description: definitionHash is a hash of the definition's
                          content.
                        type: string
                      properties:
                        description: properties as the user wrote them, with unresolved
                          from* references.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      propertiesHash:
                        description: propertiesHash is a keyed hash of the resolved
                          properties. The key prevents guessing short Secrets.
                        type: string
                      traitsHash:
                        description: traitsHash is a keyed hash of the traits, with
                          their definitions and resolved properties.
                        type: string
                    required:
                    - apiVersion
                    - definitionHash
                    - propertiesHash
                    type: object
                  definitionChanged:
                    description: definitionChanged is the same for the definition.
                    type: boolean
                  dispatched:
                    description: |-
                      dispatched is true if the Component was delivered by the hub, directly or as a part of another one, when the change
                      started. State from before that is ignored.
                    type: boolean
                  generation:
                    description: generation of the Component that started the change,
                      or the latest one with the same content while the change runs.
                    format: int64
                    type: integer
                  id:
                    description: id identifies the change among all changes of the
                      Component.
                    type: string
                  paramsChanged:
                    description: paramsChanged is true if the parameters differ from
                      those of the last completed change, or of any change started
                      since.
                    type: boolean
                  target:
                    description: target has the inputs of this change.
                    properties:
                      apiVersion:
                        description: apiVersion is the definition's API line.
                        type: string
                      compressedProperties:
                        description: |-
                          compressedProperties replaces properties if they are large: the same JSON, compressed with gzip. Properties that are too
                          large even for that are not stored.
                        format: byte
                        type: string
                      contentHash:
                        description: contentHash is a hash of spec.content. A change
                          of it counts as a change of the parameters.
                        type: string
                      definitionHash:
                        description: definitionHash is a hash of the definition's
                          content.
                        type: string
                      properties:
                        description: properties as the user wrote them, with unresolved
                          from* references.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      propertiesHash:
                        description: propertiesHash is a keyed hash of the resolved
                          properties. The key prevents guessing short Secrets.
                        type: string
                      traitsHash:
                        description: traitsHash is a keyed hash of the traits, with
                          their definitions and resolved properties.
                        type: string
                    required:
                    - apiVersion
                    - definitionHash
                    - propertiesHash
                    type: object
                  traitsChanged:
                    description: traitsChanged is the same for the traits, with their
                      definitions and properties.
                    type: boolean
                  type:
                    description: type is create until a change completes, and upgrade
                      from then on.
                    enum:
                    - create
                    - upgrade
                    type: string
                required:
                - completed
                - generation
                - id
                - target
                - type
                type: object
              exports:
                description: exports are the values that the definition provides to
                  other components, while the Component is healthy.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              health:
                description: |-
                  health has the revision that the agent last processed, with its health: at most one entry. It is absent while a revision is
                  not processed yet, while a workflow runs, and while the Component is being deleted.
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
              helmReleases:
                description: helmReleases are the Helm releases that the steps of
                  the Component deployed.
                items:
                  description: HelmRelease is a Helm release that a Component owns.
                  properties:
                    changeID:
                      description: changeID is the last completed lifecycle change
                        that had this release.
                      type: string
                    name:
                      description: name of the release, in the Component's namespace.
                      type: string
                    objects:
                      description: objects count toward the Component's health. Up
                        to 500 are listed for all releases together.
                      items:
                        description: HelmObject identifies an object of a Helm release.
                        properties:
                          apiVersion:
                            type: string
                          kind:
                            type: string
                          name:
                            type: string
                          namespace:
                            type: string
                        required:
                        - apiVersion
                        - kind
                        - name
                        type: object
                      type: array
                      x-kubernetes-list-type: atomic
                    omittedObjects:
                      description: omittedObjects is the number of objects that are
                        not listed.
                      format: int32
                      type: integer
                    revision:
                      description: revision is the latest Helm revision. It is absent
                        if the release is missing.
                      format: int64
                      type: integer
                  required:
                  - name
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              hubRequest:
                description: hubRequest is the last request from the hub that the
                  agent applied.
                properties:
                  action:
                    description: action that was applied.
                    enum:
                    - Retry
                    - Restart
                    - Skip
                    - Terminate
                    - Resume
                    - Suspend
                    - PauseDriftRepair
                    type: string
                  id:
                    description: id is the UID of the WorkflowRequest on the hub.
                    type: string
                  user:
                    description: user who made the request.
                    type: string
                required:
                - action
                - id
                - user
                type: object
              isHealthy:
                description: isHealthy is the health of the Component, for users.
                  It is absent until the health is assessed.
                type: boolean
              lifecycle:
                description: lifecycle is the current or last create or upgrade of
                  the Component. Definitions see its context until the next one starts.
                properties:
                  cluster:
                    description: |-
                      cluster is what definitions see as context.cluster. A Component that an earlier agent processed has none until its spec
                      changes, so that an upgrade alters no workload.
                    type: string
                  completed:
                    description: |-
                      completed is true when everything is applied and the workflow, if any, has succeeded. After a change that was not
                      completed, the next revision starts a change whatever its content is.
                    type: boolean
                  current:
                    description: current has the inputs of the last completed change.
                      It is absent on create.
                    properties:
                      apiVersion:
                        description: apiVersion is the definition's API line.
                        type: string
                      compressedProperties:
                        description: |-
                          compressedProperties replaces properties if they are large: the same JSON, compressed with gzip. Properties that are too
                          large even for that are not stored.
                        format: byte
                        type: string
                      contentHash:
                        description: contentHash is a hash of spec.content. A change
                          of it counts as a change of the parameters.
                        type: string
                      definitionHash:
                        description: definitionHash is a hash of the definition's
                          content.
                        type: string
                      properties:
                        description: properties as the user wrote them, with unresolved
                          from* references.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      propertiesHash:
                        description: propertiesHash is a keyed hash of the resolved
                          properties. The key prevents guessing short Secrets.
                        type: string
                      traitsHash:
                        description: traitsHash is a keyed hash of the traits, with
                          their definitions and resolved properties.
                        type: string
                    required:
                    - apiVersion
                    - definitionHash
                    - propertiesHash
                    type: object
                  definitionChanged:
                    description: definitionChanged is the same for the definition.
                    type: boolean
                  dispatched:
                    description: |-
                      dispatched is true if the Component was delivered by the hub, directly or as a part of another one, when the change
                      started. State from before that is ignored.
                    type: boolean
                  generation:
                    description: generation of the Component that started the change,
                      or the latest one with the same content while the change runs.
                    format: int64
                    type: integer
                  id:
                    description: id identifies the change among all changes of the
                      Component.
                    type: string
                  paramsChanged:
                    description: paramsChanged is true if the parameters differ from
                      those of the last completed change, or of any change started
                      since.
                    type: boolean
                  target:
                    description: target has the inputs of this change.
                    properties:
                      apiVersion:
                        description: apiVersion is the definition's API line.
                        type: string
                      compressedProperties:
                        description: |-
                          compressedProperties replaces properties if they are large: the same JSON, compressed with gzip. Properties that are too
                          large even for that are not stored.
                        format: byte
                        type: string
                      contentHash:
                        description: contentHash is a hash of spec.content. A change
                          of it counts as a change of the parameters.
                        type: string
                      definitionHash:
                        description: definitionHash is a hash of the definition's
                          content.
                        type: string
                      properties:
                        description: properties as the user wrote them, with unresolved
                          from* references.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      propertiesHash:
                        description: propertiesHash is a keyed hash of the resolved
                          properties. The key prevents guessing short Secrets.
                        type: string
                      traitsHash:
                        description: traitsHash is a keyed hash of the traits, with
                          their definitions and resolved properties.
                        type: string
                    required:
                    - apiVersion
                    - definitionHash
                    - propertiesHash
                    type: object
                  traitsChanged:
                    description: traitsChanged is the same for the traits, with their
                      definitions and properties.
                    type: boolean
                  type:
                    description: type is create until a change completes, and upgrade
                      from then on.
                    enum:
                    - create
                    - upgrade
                    type: string
                required:
                - completed
                - generation
                - id
                - target
                - type
                type: object
              observedGeneration:
                description: observedGeneration is the generation that this status
                  refers to.
                format: int64
                type: integer
              retainedObjects:
                description: retainedObjects describes the objects that the condition
                  Retained is about, at most 64.
                items:
                  type: string
                maxItems: 64
                type: array
                x-kubernetes-list-type: atomic
              skippedConditions:
                description: skippedConditions are the types of the conditions that
                  were not evaluated, because another one is not True.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              workflow:
                description: workflow has the keys that set-workflow-state steps set.
                  Definitions read them as context.workflow.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              workflowRequest:
                description: workflowRequest is the last value of the annotation core.wheelwright.dev/workflow-request
                  that the agent handled.
                type: string
              workflowRun:
                description: workflowRun is the state of each step of the latest workflow.
                  It is internal to the agent.
                type: object
                x-kubernetes-preserve-unknown-fields: true
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: a Component's name is also a label value and must have at most
            63 characters
          rule: size(self.metadata.name) <= 63
    served: true
    storage: true
    subresources:
      status: {}
