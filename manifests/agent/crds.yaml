# Generated from charts/wheelwright-agent by 'make generate'.
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    addon.open-cluster-management.io/deletion-orphan: ""
    controller-gen.kubebuilder.io/version: v0.18.0
  name: componentdefinitions.core.wheelwright.dev
spec:
  group: core.wheelwright.dev
  names:
    categories:
    - wheelwright
    kind: ComponentDefinition
    listKind: ComponentDefinitionList
    plural: componentdefinitions
    shortNames:
    - compdef
    singular: componentdefinition
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.apiVersion
      name: Line
      type: string
    - jsonPath: .spec.version
      name: Version
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          ComponentDefinition describes a type of component in CUE: its parameters, the objects that it renders, when it is healthy, and
          the values that it exports.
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
            description: ComponentDefinitionSpec is the desired content of a ComponentDefinition.
            properties:
              apiVersion:
                default: v1
                description: apiVersion is the definition's API line. Parameters are
                  compatible within a line; an incompatible change needs a new line.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: apiVersion is the definition's API line, such as v1 or
                    v2beta1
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
                - message: each key of files must be the name of a CUE file, such
                    as template.cue
                  rule: self.all(name, name.matches('^[A-Za-z0-9][A-Za-z0-9_-]*[.]cue$'))
              version:
                description: 'version of this content for users, such as 1.4.2. It
                  has no effect: contents are compared by their hash.'
                maxLength: 64
                type: string
            required:
            - files
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources: {}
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.18.0
  name: encryptedsecrets.core.wheelwright.dev
spec:
  group: core.wheelwright.dev
  names:
    categories:
    - wheelwright
    kind: EncryptedSecret
    listKind: EncryptedSecretList
    plural: encryptedsecrets
    singular: encryptedsecret
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          EncryptedSecret delivers a Secret of the hub to a cluster. The agent decrypts it into the Secret of the same name and namespace,
          and deletes that Secret with it. Only the hub can create valid EncryptedSecrets.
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
            description: EncryptedSecretSpec is a Secret of the hub, encrypted for
              one cluster.
            properties:
              ciphertext:
                description: ciphertext is the encrypted type and data of the Secret.
                  It is present only inside signed.
                format: byte
                type: string
              copies:
                description: copies are the further namespaces that get the Secret.
                items:
                  description: SecretCopy is a copy of a delivered Secret in another
                    namespace.
                  properties:
                    namespace:
                      maxLength: 63
                      type: string
                    restartWorkloads:
                      description: restartWorkloads is true if one of these Applications
                        asks for it.
                      type: boolean
                    serviceAccountNames:
                      description: serviceAccountNames are the accounts, in the EncryptedSecret's
                        namespace, of the Applications that ask for the copy.
                      items:
                        maxLength: 253
                        type: string
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                  required:
                  - namespace
                  - serviceAccountNames
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              recipient:
                description: recipient is the public key of the agent that can decrypt
                  the Secret.
                maxLength: 1024
                type: string
              restartWorkloads:
                description: restartWorkloads is true if one of these Applications
                  asks for it.
                type: boolean
              revision:
                description: revision is generated by the hub for each delivered content,
                  and repeated in status.health.
                maxLength: 63
                pattern: ^[a-z0-9]+$
                type: string
              serviceAccountNames:
                description: |-
                  serviceAccountNames are the accounts of the Applications that list the Secret. The agent writes it as the first one that is
                  allowed to. An empty name stands for the agent's own permissions.
                items:
                  maxLength: 253
                  type: string
                minItems: 1
                type: array
                x-kubernetes-list-type: atomic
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
              source:
                description: source identifies the version of the Secret on the hub
                  by its UID and resourceVersion.
                maxLength: 253
                type: string
            required:
            - recipient
            - revision
            - serviceAccountNames
            - source
            type: object
          status:
            description: EncryptedSecretStatus is the observed state of an EncryptedSecret.
            properties:
              conditions:
                description: conditions has Ready, which is True if the Secret is
                  written. Components that list the Secret wait for it.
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
              copies:
                description: copies are the further namespaces that may have a copy.
                  The agent records each one before it writes there.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: set
              health:
                description: 'health has the revision that was processed last, and
                  whether the Secret matches it: at most one entry.'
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.18.0
  name: resourcetrackers.core.wheelwright.dev
spec:
  group: core.wheelwright.dev
  names:
    categories:
    - wheelwright
    kind: ResourceTracker
    listKind: ResourceTrackerList
    plural: resourcetrackers
    shortNames:
    - rt
    singular: resourcetracker
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.component.namespace
      name: Namespace
      type: string
    - jsonPath: .spec.component.name
      name: Component
      type: string
    - jsonPath: .spec.count
      name: Resources
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: ResourceTracker lists the objects that a Component owns on its
          cluster, in all namespaces and cluster-scoped.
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
            description: ResourceTrackerSpec lists the objects of one Component.
            properties:
              checkpoint:
                description: checkpoint lets a Component that has lost its status
                  continue without running its workflow again.
                properties:
                  componentUID:
                    description: componentUID is the UID of the Component when the
                      checkpoint was written. The hashes in lifecycle depend on it.
                    type: string
                  identity:
                    description: identity of the Component.
                    properties:
                      dispatched:
                        description: dispatched is true if the hub delivered the Component,
                          directly or as a part of another one.
                        type: boolean
                      serviceAccountName:
                        description: serviceAccountName is the account that the Component
                          acts as. It is empty for the agent's own permissions.
                        type: string
                      type:
                        description: type is the name of the Component's definition,
                          without an API line.
                        type: string
                    required:
                    - type
                    type: object
                  lifecycle:
                    description: lifecycle is the last change that started. It is
                      absent if the agent reset the status on purpose.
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
                        description: current has the inputs of the last completed
                          change. It is absent on create.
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
                            description: contentHash is a hash of spec.content. A
                              change of it counts as a change of the parameters.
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
                            description: traitsHash is a keyed hash of the traits,
                              with their definitions and resolved properties.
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
                        description: generation of the Component that started the
                          change, or the latest one with the same content while the
                          change runs.
                        format: int64
                        type: integer
                      id:
                        description: id identifies the change among all changes of
                          the Component.
                        type: string
                      paramsChanged:
                        description: paramsChanged is true if the parameters differ
                          from those of the last completed change, or of any change
                          started since.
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
                            description: contentHash is a hash of spec.content. A
                              change of it counts as a change of the parameters.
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
                            description: traitsHash is a keyed hash of the traits,
                              with their definitions and resolved properties.
                            type: string
                        required:
                        - apiVersion
                        - definitionHash
                        - propertiesHash
                        type: object
                      traitsChanged:
                        description: traitsChanged is the same for the traits, with
                          their definitions and properties.
                        type: boolean
                      type:
                        description: type is create until a change completes, and
                          upgrade from then on.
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
                  workflow:
                    description: workflow is the Component's status.workflow.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  workflowRun:
                    description: workflowRun is the Component's status.workflowRun,
                      once the change has completed.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                required:
                - componentUID
                - identity
                type: object
              component:
                description: component that owns the objects.
                properties:
                  name:
                    type: string
                  namespace:
                    type: string
                  uid:
                    description: |-
                      UID is a type that holds unique ID values, including UUIDs.  Because we
                      don't ONLY use UUIDs, this is an alias to string.  Being a type captures
                      intent and helps make sure that UIDs and names do not get conflated.
                    type: string
                required:
                - name
                - namespace
                - uid
                type: object
              compressed:
                description: 'compressed replaces resources if there are many: the
                  same list as JSON, compressed with gzip.'
                format: byte
                type: string
              count:
                description: count is the number of resources.
                format: int32
                type: integer
              jobs:
                description: jobs keep a Job that is gone from running again, and
                  keep its result.
                items:
                  description: JobRun is the latest run of a Job among the outputs
                    or in a Helm release of a Component. It outlives the Job.
                  properties:
                    name:
                      type: string
                    namespace:
                      type: string
                    result:
                      description: result is empty until the Job has ended.
                      enum:
                      - Complete
                      - Failed
                      type: string
                    retry:
                      description: retry is true if a user has asked for a failed
                        Job to run again.
                      type: boolean
                    status:
                      description: status is the Job's status when it ended.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    uid:
                      description: uid of the Job. It is empty if the agent has not
                        seen the Job.
                      type: string
                    version:
                      description: version is a hash of the Job's spec. A Job runs
                        once for each version.
                      type: string
                  required:
                  - name
                  - namespace
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              part:
                description: part is deprecated. Earlier agents split a long list
                  over several ResourceTrackers, and this is the index of one.
                format: int32
                maximum: 999
                minimum: 0
                type: integer
              parts:
                description: parts is deprecated. It is the number of ResourceTrackers
                  of a split list, which the agent merges into the first one.
                format: int32
                maximum: 1000
                minimum: 0
                type: integer
              renderHash:
                description: renderHash is the hash of the rendered outputs that were
                  recorded. It shows whether the list is current.
                type: string
              resources:
                description: resources are added before the objects are applied, and
                  removed after the objects are deleted.
                items:
                  description: TrackedResource refers to an object that a Component
                    owns or is about to own.
                  properties:
                    after:
                      description: after is true for an object that a trait of phase
                        post added. The object is kept while the Component is not
                        healthy.
                      type: boolean
                    applied:
                      description: applied is true for an object that is applied only
                        once, and has been. It is never applied again, even if it
                        is deleted.
                      type: boolean
                    formerSpecHashes:
                      description: |-
                        formerSpecHashes has the hashes of up to four previously rendered specs, latest first, separated by commas. Until the new
                        spec is applied, the Component has one of them.
                      type: string
                    group:
                      type: string
                    kind:
                      minLength: 1
                      type: string
                    name:
                      minLength: 1
                      type: string
                    namespace:
                      type: string
                    retain:
                      description: retain is true for an object that is released instead
                        of deleted when it is no longer rendered.
                      type: boolean
                    specHash:
                      description: |-
                        specHash is the hash of the rendered spec, if the object is a child Component. A child with another spec was changed by
                        others, and does not get the permissions of its parent.
                      type: string
                    step:
                      description: |-
                        step is the ID of the workflow step that applied the object. The object is kept as long as the last successful lifecycle
                        change has that step.
                      type: string
                    version:
                      minLength: 1
                      type: string
                    wave:
                      description: |-
                        wave is the order in which objects were recorded. Objects of later waves are deleted first within a rank, because they can
                        depend on the live state of earlier ones.
                      format: int32
                      type: integer
                  required:
                  - kind
                  - name
                  - version
                  type: object
                type: array
                x-kubernetes-list-type: atomic
            required:
            - component
            type: object
            x-kubernetes-validations:
            - message: resources and compressed are mutually exclusive
              rule: '!has(self.compressed) || !has(self.resources)'
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    addon.open-cluster-management.io/deletion-orphan: ""
    controller-gen.kubebuilder.io/version: v0.18.0
  name: traitdefinitions.core.wheelwright.dev
spec:
  group: core.wheelwright.dev
  names:
    categories:
    - wheelwright
    kind: TraitDefinition
    listKind: TraitDefinitionList
    plural: traitdefinitions
    shortNames:
    - traitdef
    singular: traitdefinition
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.phase
      name: Phase
      type: string
    - jsonPath: .spec.apiVersion
      name: Line
      type: string
    - jsonPath: .spec.version
      name: Version
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: 'TraitDefinition describes a trait in CUE: its parameters, and
          what it modifies in a component or adds to it.'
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
            description: TraitDefinitionSpec is the desired content of a TraitDefinition.
            properties:
              apiVersion:
                default: v1
                description: apiVersion is the definition's API line. Parameters are
                  compatible within a line; an incompatible change needs a new line.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: apiVersion is the definition's API line, such as v1 or
                    v2beta1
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
                - message: each key of files must be the name of a CUE file, such
                    as template.cue
                  rule: self.all(name, name.matches('^[A-Za-z0-9][A-Za-z0-9_-]*[.]cue$'))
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
              version:
                description: 'version of this content for users, such as 1.4.2. It
                  has no effect: contents are compared by their hash.'
                maxLength: 64
                type: string
            required:
            - files
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.18.0
  name: workflowruns.core.wheelwright.dev
spec:
  group: core.wheelwright.dev
  names:
    categories:
    - wheelwright
    kind: WorkflowRun
    listKind: WorkflowRunList
    plural: workflowruns
    shortNames:
    - wrun
    singular: workflowrun
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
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
        description: WorkflowRun runs a list of workflow steps once on its cluster,
          with the permissions of a ServiceAccount.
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
            description: spec is immutable, like the template of a Job.
            properties:
              serviceAccountName:
                description: |-
                  serviceAccountName is the ServiceAccount in the WorkflowRun's namespace whose permissions the steps have. Defaults to the
                  account default. A WorkflowRun never has the agent's permissions, even if the hub delivered it.
                maxLength: 253
                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                type: string
              steps:
                description: steps run once, in this order.
                items:
                  description: WorkflowStep is a step of a WorkflowRun.
                  properties:
                    dependsOn:
                      description: dependsOn lists steps that must have succeeded.
                      items:
                        maxLength: 128
                        type: string
                      maxItems: 100
                      type: array
                      x-kubernetes-list-type: atomic
                    if:
                      description: |-
                        if is "always", or a CUE expression over context, status, inputs and parameter. By default, the step runs unless an earlier
                        step failed.
                      maxLength: 4096
                      type: string
                    inputs:
                      description: inputs pass outputs of earlier steps to this one.
                      items:
                        description: WorkflowStepInput passes an output of an earlier
                          step to a step.
                        properties:
                          from:
                            description: from is the name of an output, optionally
                              followed by a path in it, or context.<path>.
                            maxLength: 1024
                            minLength: 1
                            type: string
                          parameterKey:
                            description: parameterKey is the path in the step's properties
                              that gets the value. Without it, only the step's if
                              can read the value.
                            maxLength: 1024
                            type: string
                        required:
                        - from
                        type: object
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: atomic
                    mode:
                      description: |-
                        mode of a step-group: DAG runs its subSteps in parallel, as their dependsOn and inputs allow, and StepByStep runs them in
                        sequence. Default DAG.
                      enum:
                      - DAG
                      - StepByStep
                      type: string
                    name:
                      description: name of the step, unique in the WorkflowRun. Defaults
                        to the type, with a number if the type repeats.
                      maxLength: 128
                      type: string
                    outputs:
                      description: outputs name values of this step for later ones.
                      items:
                        description: WorkflowStepOutput names a value of a finished
                          step, for the inputs of later steps.
                        properties:
                          name:
                            description: name that inputs refer to.
                            maxLength: 253
                            minLength: 1
                            type: string
                          valueFrom:
                            description: valueFrom is a path in the step's result,
                              or a CUE expression over it.
                            maxLength: 4096
                            minLength: 1
                            type: string
                        required:
                        - name
                        - valueFrom
                        type: object
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: atomic
                    properties:
                      description: properties are the step's parameters.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    retries:
                      description: retries is the number of retries after a failure
                        that can be temporary. Default 10. For run-job, it is the
                        number of additional Jobs if one fails, and defaults to 0.
                      format: int32
                      maximum: 1000000
                      minimum: 0
                      type: integer
                    subSteps:
                      description: subSteps are the steps of a step-group.
                      items:
                        description: WorkflowSubStep is a step of a WorkflowRun that
                          has no steps of its own.
                        properties:
                          dependsOn:
                            description: dependsOn lists steps that must have succeeded.
                            items:
                              maxLength: 128
                              type: string
                            maxItems: 100
                            type: array
                            x-kubernetes-list-type: atomic
                          if:
                            description: |-
                              if is "always", or a CUE expression over context, status, inputs and parameter. By default, the step runs unless an earlier
                              step failed.
                            maxLength: 4096
                            type: string
                          inputs:
                            description: inputs pass outputs of earlier steps to this
                              one.
                            items:
                              description: WorkflowStepInput passes an output of an
                                earlier step to a step.
                              properties:
                                from:
                                  description: from is the name of an output, optionally
                                    followed by a path in it, or context.<path>.
                                  maxLength: 1024
                                  minLength: 1
                                  type: string
                                parameterKey:
                                  description: parameterKey is the path in the step's
                                    properties that gets the value. Without it, only
                                    the step's if can read the value.
                                  maxLength: 1024
                                  type: string
                              required:
                              - from
                              type: object
                            maxItems: 64
                            type: array
                            x-kubernetes-list-type: atomic
                          name:
                            description: name of the step, unique in the WorkflowRun.
                              Defaults to the type, with a number if the type repeats.
                            maxLength: 128
                            type: string
                          outputs:
                            description: outputs name values of this step for later
                              ones.
                            items:
                              description: WorkflowStepOutput names a value of a finished
                                step, for the inputs of later steps.
                              properties:
                                name:
                                  description: name that inputs refer to.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                valueFrom:
                                  description: valueFrom is a path in the step's result,
                                    or a CUE expression over it.
                                  maxLength: 4096
                                  minLength: 1
                                  type: string
                              required:
                              - name
                              - valueFrom
                              type: object
                            maxItems: 64
                            type: array
                            x-kubernetes-list-type: atomic
                          properties:
                            description: properties are the step's parameters.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          retries:
                            description: retries is the number of retries after a
                              failure that can be temporary. Default 10. For run-job,
                              it is the number of additional Jobs if one fails, and
                              defaults to 0.
                            format: int32
                            maximum: 1000000
                            minimum: 0
                            type: integer
                          timeout:
                            description: timeout is a duration from the start of the
                              step, such as 10m. It includes time spent suspended.
                            maxLength: 32
                            pattern: ^([0-9]+([.][0-9]+)?(ms|s|m|h))+$
                            type: string
                          type:
                            description: type is a built-in step, such as run-job,
                              or the name of a WorkflowStepDefinition on this cluster.
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - type
                        type: object
                      maxItems: 100
                      type: array
                      x-kubernetes-list-type: atomic
                    timeout:
                      description: timeout is a duration from the start of the step,
                        such as 10m. It includes time spent suspended.
                      maxLength: 32
                      pattern: ^([0-9]+([.][0-9]+)?(ms|s|m|h))+$
                      type: string
                    type:
                      description: type is a built-in step, such as run-job, or the
                        name of a WorkflowStepDefinition on this cluster.
                      maxLength: 253
                      minLength: 1
                      type: string
                  required:
                  - type
                  type: object
                maxItems: 100
                minItems: 1
                type: array
                x-kubernetes-list-type: atomic
            required:
            - steps
            type: object
            x-kubernetes-validations:
            - message: 'field is immutable: create another WorkflowRun to run other
                steps'
              rule: self == oldSelf
          status:
            default:
              observedGeneration: -1
            description: WorkflowRunStatus is the observed state of a WorkflowRun.
            properties:
              conditions:
                description: |-
                  conditions has Ready, which is True when the workflow has succeeded, and Stalled, which is True when it has failed or was
                  terminated.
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
                  refers to. It is -1 until an agent has seen the WorkflowRun.
                format: int64
                type: integer
              run:
                description: run has the phase of the workflow (running, suspended,
                  succeeded, failed or terminated), and the state of each step.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              workflowRequest:
                description: workflowRequest is the last value of the annotation core.wheelwright.dev/workflow-request
                  that the agent handled.
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: a WorkflowRun's name is also a label value and must have at most
            63 characters
          rule: size(self.metadata.name) <= 63
    served: true
    storage: true
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    addon.open-cluster-management.io/deletion-orphan: ""
    controller-gen.kubebuilder.io/version: v0.18.0
  name: workflowstepdefinitions.core.wheelwright.dev
spec:
  group: core.wheelwright.dev
  names:
    categories:
    - wheelwright
    kind: WorkflowStepDefinition
    listKind: WorkflowStepDefinitionList
    plural: workflowstepdefinitions
    shortNames:
    - stepdef
    singular: workflowstepdefinition
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.apiVersion
      name: Line
      type: string
    - jsonPath: .spec.version
      name: Version
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: 'WorkflowStepDefinition describes a type of workflow step in
          CUE: its parameters and its actions.'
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
            description: WorkflowStepDefinitionSpec is the desired content of a WorkflowStepDefinition.
            properties:
              apiVersion:
                default: v1
                description: apiVersion is the definition's API line. Parameters are
                  compatible within a line; an incompatible change needs a new line.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: apiVersion is the definition's API line, such as v1 or
                    v2beta1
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
                - message: each key of files must be the name of a CUE file, such
                    as template.cue
                  rule: self.all(name, name.matches('^[A-Za-z0-9][A-Za-z0-9_-]*[.]cue$'))
              version:
                description: 'version of this content for users, such as 1.4.2. It
                  has no effect: contents are compared by their hash.'
                maxLength: 64
                type: string
            required:
            - files
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources: {}
