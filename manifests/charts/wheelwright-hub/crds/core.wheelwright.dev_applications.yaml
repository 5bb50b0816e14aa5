---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.18.0
  name: applications.core.wheelwright.dev
spec:
  group: core.wheelwright.dev
  names:
    categories:
    - wheelwright
    kind: Application
    listKind: ApplicationList
    plural: applications
    shortNames:
    - wapp
    singular: application
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.counts.healthy
      name: Healthy
      type: integer
    - jsonPath: .status.counts.desired
      name: Desired
      type: integer
    - jsonPath: .status.rollout.updated
      name: Updated
      type: integer
    - jsonPath: .status.counts.clusters
      name: Clusters
      type: integer
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: Application is a set of components and the clusters to deliver
          them to.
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
            description: ApplicationSpec is the desired state of an Application.
            properties:
              components:
                description: components to deliver. A component that is removed from
                  the list is deleted from its clusters.
                items:
                  description: ApplicationComponent is one component of an Application.
                  properties:
                    content:
                      description: content refers to manifests or a chart from a package.
                        The hub sets it when a Space releases the package.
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
                    dependsOn:
                      description: |-
                        dependsOn lists components of this Application that must be healthy, on the same cluster and at their current revision,
                        before this one is delivered or updated there.
                      items:
                        description: Dependency refers to a component that must be
                          healthy first.
                        properties:
                          name:
                            description: name of a component in the same Application
                              or, on a spoke, of a Component in the same namespace.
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
                    fullName:
                      description: |-
                        fullName is the name of the Component on the spoke. Defaults to <application>-<name>. To rename a component without any change
                        on its clusters, set it to the name that the Component has there.
                      maxLength: 63
                      type: string
                      x-kubernetes-validations:
                      - message: fullName must consist of lower-case letters, digits,
                          '-' and '.', and start and end with a letter or digit
                        rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    healthRules:
                      description: healthRules assess the component's objects, instead
                        of the built-in rules. The first rule for a kind applies.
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
                            description: group is the API group of the objects, such
                              as cert-manager.io. It is empty for the core group.
                            maxLength: 253
                            pattern: ^[-a-z0-9.]*$
                            type: string
                          ignore:
                            description: 'ignore exempts the objects from the assessment:
                              they are healthy if they exist.'
                            type: boolean
                          inProgress:
                            description: inProgress is true if the object is still
                              being reconciled.
                            maxLength: 4096
                            type: string
                          kind:
                            description: kind of the objects, such as Certificate.
                              If it is empty, the rule applies to the kinds of the
                              group that have no rule.
                            maxLength: 63
                            type: string
                        type: object
                        x-kubernetes-validations:
                        - message: 'a health rule needs either current, or ignore:
                            true without expressions'
                          rule: 'has(self.ignore) && self.ignore ? !has(self.current)
                            && !has(self.inProgress) && !has(self.failed) : has(self.current)'
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: atomic
                    ignoreFields:
                      description: |-
                        ignoreFields lists fields of the component's objects that others own. The replicas of a workload that a
                        HorizontalPodAutoscaler targets need no entry.
                      items:
                        description: IgnoreRule lists fields that others own. They
                          are set when an object is created, and keep their live value
                          afterwards.
                        properties:
                          group:
                            description: group is the API group of the objects, such
                              as apps. By default, the rule applies to all groups.
                            maxLength: 253
                            pattern: ^[-a-z0-9.]*$
                            type: string
                          kind:
                            description: kind of the objects, such as Deployment.
                              By default, the rule applies to all kinds.
                            maxLength: 63
                            type: string
                          name:
                            description: name of the object. By default, the rule
                              applies to all names.
                            maxLength: 253
                            type: string
                          namespace:
                            description: namespace of the objects. By default, the
                              rule applies to all namespaces.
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
                    name:
                      description: name of the component, unique in the Application.
                        On a spoke, the Component is named <application>-<name>, unless
                        fullName is set.
                      maxLength: 61
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: a component's name must consist of lower-case letters,
                          digits and '-', and start and end with a letter or digit
                        rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                    progressDeadlineSeconds:
                      description: |-
                        progressDeadlineSeconds is the time for the component to become healthy on a cluster, before it counts as failed there. Default
                        600. A progressDeadline of the rolloutStrategy wins.
                      format: int32
                      maximum: 604800
                      minimum: 1
                      type: integer
                    properties:
                      description: properties are the parameters that the definition
                        declares.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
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
                            description: type is the name of the TraitDefinition,
                              such as gateway, or its API line and name, such as v1/gateway.
                            maxLength: 253
                            type: string
                            x-kubernetes-validations:
                            - message: type must be the name of a TraitDefinition,
                                such as gateway, or its API line and name, such as
                                v1/gateway
                              rule: self.matches('^(v[1-9][0-9]*((alpha|beta)[1-9][0-9]*)?/)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                        required:
                        - type
                        type: object
                      maxItems: 32
                      type: array
                      x-kubernetes-list-type: atomic
                    type:
                      description: type is the name of the ComponentDefinition, such
                        as webservice, or its API line and name, such as v1/webservice.
                      maxLength: 253
                      type: string
                      x-kubernetes-validations:
                      - message: type must be the name of a ComponentDefinition, such
                          as webservice, or its API line and name, such as v1/webservice
                        rule: self.matches('^(v[1-9][0-9]*((alpha|beta)[1-9][0-9]*)?/)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                  required:
                  - name
                  - type
                  type: object
                maxItems: 100
                minItems: 1
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              confirmedRemovals:
                description: |-
                  confirmedRemovals allows the removal from clusters that wait for confirmation. Copy the entry from status.pendingRemoval. It
                  has no effect on later removals.
                items:
                  description: ClusterRemoval is a removal from more clusters than
                    the removalLimit allows, or the deletion of an object on the hub.
                  properties:
                    clusters:
                      description: clusters that lose what was delivered to them.
                      items:
                        maxLength: 63
                        type: string
                      type: array
                      x-kubernetes-list-type: set
                    id:
                      description: id identifies the removal. The hub never uses an
                        id twice.
                      maxLength: 63
                      minLength: 1
                      type: string
                    object:
                      description: object that a Space with target.hub is about to
                        delete, as KIND/NAME or KIND/NAMESPACE/NAME.
                      maxLength: 400
                      type: string
                  required:
                  - id
                  type: object
                maxItems: 256
                type: array
                x-kubernetes-list-map-keys:
                - id
                x-kubernetes-list-type: map
              definitionRevision:
                description: |-
                  definitionRevision is the revision of this Application whose definitions its components use. By default, a component keeps
                  its definitions, and gets the hub's current ones when it is new, or when its type, properties or traits change.
                format: int64
                minimum: 1
                type: integer
              definitions:
                description: definitions that only this Application uses. They take
                  precedence over the hub's definitions of the same name.
                properties:
                  components:
                    description: components are ComponentDefinitions.
                    items:
                      description: OwnDefinition is a ComponentDefinition in an Application.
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
                          description: name of the ComponentDefinition.
                          maxLength: 253
                          minLength: 1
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
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  traits:
                    description: traits are TraitDefinitions.
                    items:
                      description: OwnTraitDefinition is a TraitDefinition in an Application.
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
                          description: name of the TraitDefinition.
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
                        version:
                          description: 'version of this content for users, such as
                            1.4.2. It has no effect: contents are compared by their
                            hash.'
                          maxLength: 64
                          type: string
                      required:
                      - files
                      - name
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                type: object
              deletionProtection:
                description: |-
                  deletionProtection retains bound PersistentVolumeClaims and PersistentVolumes that would be deleted, unless they are annotated
                  otherwise, and applies the hub's removalLimit. Defaults to the hub's setting.
                type: boolean
              dependsOn:
                description: |-
                  dependsOn lists Applications and Spaces that must be healthy on a cluster, at their newest revision, before this Application is
                  installed or upgraded there. They leave a cluster after it.
                items:
                  description: ApplicationDependency refers to an Application or a
                    Space that must be healthy on a cluster first.
                  properties:
                    blocksRemoval:
                      description: |-
                        blocksRemoval keeps the dependency on a cluster until the dependent has left it. Defaults to true. In another namespace, this
                        requires the verb depend on the dependency.
                      type: boolean
                    kind:
                      description: kind is Application or Space. Defaults to the kind
                        of the object that has this entry.
                      enum:
                      - Application
                      - Space
                      type: string
                    name:
                      description: name of the Application, or of the base Space.
                        On each cluster, a Space stands for its variants that target
                        the cluster.
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      type: string
                    namespace:
                      description: namespace on the hub. Defaults to the dependent's
                        namespace.
                      maxLength: 63
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                    optional:
                      description: optional ignores the dependency on clusters that
                        it does not select, and while it does not exist.
                      type: boolean
                  required:
                  - name
                  type: object
                maxItems: 128
                type: array
                x-kubernetes-list-type: atomic
              onFailure:
                description: |-
                  onFailure is what happens when a revision fails on more clusters than maxFailures of the rollout strategy allows. With Stop,
                  the default, the clusters stay as they are. With Rollback, the changed clusters return to the last revision that was healthy
                  everywhere, until the next change. The spec is not modified.
                enum:
                - Stop
                - Rollback
                type: string
              overrides:
                description: overrides change components on some clusters. They apply
                  in this order, so later entries win.
                items:
                  description: Override changes components on some clusters. Without
                    clusters and clusterSelector, it applies to all selected clusters.
                  properties:
                    clusterSelector:
                      description: clusterSelector selects ManagedClusters by label.
                      properties:
                        matchExpressions:
                          description: matchExpressions is a list of label selector
                            requirements. The requirements are ANDed.
                          items:
                            description: |-
                              A label selector requirement is a selector that contains values, a key, and an operator that
                              relates the key and values.
                            properties:
                              key:
                                description: key is the label key that the selector
                                  applies to.
                                type: string
                              operator:
                                description: |-
                                  operator represents a key's relationship to a set of values.
                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                type: string
                              values:
                                description: |-
                                  values is an array of string values. If the operator is In or NotIn,
                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                  the values array must be empty. This array is replaced during a strategic
                                  merge patch.
                                items:
                                  type: string
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - key
                            - operator
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                        matchLabels:
                          additionalProperties:
                            type: string
                          description: |-
                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                          type: object
                      type: object
                      x-kubernetes-map-type: atomic
                    clusters:
                      description: clusters lists ManagedClusters by name. It does
                        not add them to the placement.
                      items:
                        maxLength: 63
                        minLength: 1
                        type: string
                      maxItems: 5000
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                    components:
                      description: components to change. In a Space, the component
                        of a package that is a Helm chart is named chart.
                      items:
                        description: ComponentOverride changes one component.
                        properties:
                          disabled:
                            description: |-
                              disabled removes the component from these clusters. Components that depend on it do not wait for it there. A later override
                              can set it to false.
                            type: boolean
                          name:
                            description: name of the component.
                            maxLength: 61
                            minLength: 1
                            type: string
                          patch:
                            description: patch is a JSON patch (RFC 6902) of the properties.
                              It is applied after the merge, and can change single
                              list entries.
                            items:
                              description: PatchOperation is one operation of a JSON
                                patch (RFC 6902).
                              properties:
                                from:
                                  description: from is the source of move and copy,
                                    as a JSON pointer.
                                  maxLength: 1024
                                  pattern: ^/
                                  type: string
                                op:
                                  description: op is the operation.
                                  enum:
                                  - add
                                  - remove
                                  - replace
                                  - move
                                  - copy
                                  - test
                                  type: string
                                path:
                                  description: path is a JSON pointer, such as /env/0/value.
                                  maxLength: 1024
                                  pattern: ^/
                                  type: string
                                value:
                                  description: value for add, replace and test. It
                                    can be a from* directive.
                                  x-kubernetes-preserve-unknown-fields: true
                              required:
                              - op
                              - path
                              type: object
                            maxItems: 64
                            type: array
                            x-kubernetes-list-type: atomic
                          properties:
                            description: |-
                              properties are merged into those of the component as in RFC 7396: maps are merged, null removes a key, and any other value,
                              including a list or a from* directive, replaces the previous one. In the values of a helm component, null removes the chart's default too.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          traits:
                            description: |-
                              traits change the component's traits of the same type, or are appended. The second entry of a type changes the second trait
                              of that type.
                            items:
                              description: TraitOverride changes, adds or removes
                                one trait of a component.
                              properties:
                                disabled:
                                  description: disabled removes the trait on these
                                    clusters. A later override can set it to false.
                                  type: boolean
                                patch:
                                  description: patch is a JSON patch (RFC 6902) of
                                    the trait's properties. It is applied after the
                                    merge.
                                  items:
                                    description: PatchOperation is one operation of
                                      a JSON patch (RFC 6902).
                                    properties:
                                      from:
                                        description: from is the source of move and
                                          copy, as a JSON pointer.
                                        maxLength: 1024
                                        pattern: ^/
                                        type: string
                                      op:
                                        description: op is the operation.
                                        enum:
                                        - add
                                        - remove
                                        - replace
                                        - move
                                        - copy
                                        - test
                                        type: string
                                      path:
                                        description: path is a JSON pointer, such
                                          as /env/0/value.
                                        maxLength: 1024
                                        pattern: ^/
                                        type: string
                                      value:
                                        description: value for add, replace and test.
                                          It can be a from* directive.
                                        x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - op
                                    - path
                                    type: object
                                  maxItems: 64
                                  type: array
                                  x-kubernetes-list-type: atomic
                                properties:
                                  description: properties are merged into those of
                                    the trait as in RFC 7396.
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type:
                                  description: type of the trait.
                                  maxLength: 253
                                  pattern: ^(v[1-9][0-9]*((alpha|beta)[1-9][0-9]*)?/)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                  type: string
                              required:
                              - type
                              type: object
                            maxItems: 32
                            type: array
                            x-kubernetes-list-type: atomic
                        required:
                        - name
                        type: object
                      maxItems: 100
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                    objects:
                      description: objects changes the plain Kubernetes objects of
                        a Space's package, by kind and name.
                      items:
                        description: ObjectOverride changes one plain Kubernetes object
                          of a package.
                        properties:
                          disabled:
                            description: disabled removes the object from these clusters.
                              A later override can set it to false.
                            type: boolean
                          kind:
                            description: kind of the object.
                            maxLength: 63
                            minLength: 1
                            type: string
                          merge:
                            description: |-
                              merge is merged into the object as in RFC 7396. A list, such as containers, replaces the previous one: use patch to change
                              one entry.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          name:
                            description: name of the object.
                            maxLength: 253
                            minLength: 1
                            type: string
                          namespace:
                            description: namespace as it is written in the object.
                              Without it, all objects of that kind and name are changed.
                            maxLength: 63
                            type: string
                          patch:
                            description: patch is a JSON patch (RFC 6902) of the object.
                              It is applied after the merge.
                            items:
                              description: PatchOperation is one operation of a JSON
                                patch (RFC 6902).
                              properties:
                                from:
                                  description: from is the source of move and copy,
                                    as a JSON pointer.
                                  maxLength: 1024
                                  pattern: ^/
                                  type: string
                                op:
                                  description: op is the operation.
                                  enum:
                                  - add
                                  - remove
                                  - replace
                                  - move
                                  - copy
                                  - test
                                  type: string
                                path:
                                  description: path is a JSON pointer, such as /env/0/value.
                                  maxLength: 1024
                                  pattern: ^/
                                  type: string
                                value:
                                  description: value for add, replace and test. It
                                    can be a from* directive.
                                  x-kubernetes-preserve-unknown-fields: true
                              required:
                              - op
                              - path
                              type: object
                            maxItems: 64
                            type: array
                            x-kubernetes-list-type: atomic
                        required:
                        - kind
                        - name
                        type: object
                      maxItems: 100
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                    requiredValuesFile:
                      description: |-
                        requiredValuesFile is set by the hub on the overrides that it makes from an entry of a Space's valuesFiles that differs by cluster. A
                        cluster waits until one of the overrides with this value applies to it.
                      maxLength: 1024
                      type: string
                  type: object
                  x-kubernetes-validations:
                  - message: an override takes clusters or clusterSelector, not both
                    rule: '!has(self.clusters) || !has(self.clusterSelector)'
                  - message: an override needs components or objects
                    rule: has(self.components) || has(self.objects)
                maxItems: 2048
                type: array
                x-kubernetes-list-type: atomic
              parameters:
                description: parameters are values that several components can share.
                  Properties refer to them with fromParameter.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              paused:
                description: paused stops the delivery of new content to all clusters,
                  and the removal of content, until it is unset.
                type: boolean
              placement:
                description: placement selects the clusters.
                properties:
                  clusterSelector:
                    description: clusterSelector selects ManagedClusters by label.
                      An empty selector selects all clusters that are bound to the
                      namespace.
                    properties:
                      matchExpressions:
                        description: matchExpressions is a list of label selector
                          requirements. The requirements are ANDed.
                        items:
                          description: |-
                            A label selector requirement is a selector that contains values, a key, and an operator that
                            relates the key and values.
                          properties:
                            key:
                              description: key is the label key that the selector
                                applies to.
                              type: string
                            operator:
                              description: |-
                                operator represents a key's relationship to a set of values.
                                Valid operators are In, NotIn, Exists and DoesNotExist.
                              type: string
                            values:
                              description: |-
                                values is an array of string values. If the operator is In or NotIn,
                                the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                the values array must be empty. This array is replaced during a strategic
                                merge patch.
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          required:
                          - key
                          - operator
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      matchLabels:
                        additionalProperties:
                          type: string
                        description: |-
                          matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                          map is equivalent to an element of matchExpressions, whose key field is "key", the
                          operator is "In", and the values array contains only "value". The requirements are ANDed.
                        type: object
                    type: object
                    x-kubernetes-map-type: atomic
                  clusters:
                    description: clusters lists ManagedClusters by name.
                    items:
                      maxLength: 63
                      minLength: 1
                      type: string
                    maxItems: 5000
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                  hub:
                    description: |-
                      hub applies the objects to the hub itself, as the ServiceAccount in spec.serviceAccountName. Only the spec.target of a Space that
                      follows git can set it.
                    type: boolean
                  placementRef:
                    description: placementRef refers to an OCM Placement in the Application's
                      namespace, which selects the clusters.
                    properties:
                      name:
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  rolloutStrategy:
                    description: |-
                      rolloutStrategy is the order in which clusters get new content, with the semantics of OCM. By default, all clusters get it
                      at once.
                    properties:
                      all:
                        description: all defines required fields for RolloutStrategy
                          type All
                        properties:
                          maxFailures:
                            anyOf:
                            - type: integer
                            - type: string
                            default: 0
                            description: |-
                              MaxFailures is a percentage or number of clusters in the current rollout that can fail before
                              proceeding to the next rollout. Fail means the cluster has a failed status or timeout status
                              (does not reach successful status after ProgressDeadline).
                              Once the MaxFailures is breached, the rollout will stop.
                              MaxFailures is only considered for rollout types Progressive and ProgressivePerGroup. For
                              Progressive, this is considered over the total number of clusters. For ProgressivePerGroup,
                              this is considered according to the size of the current group. For both Progressive and
                              ProgressivePerGroup, the MaxFailures does not apply for MandatoryDecisionGroups, which tolerate
                              no failures.
                              Default is that no failures are tolerated.
                            pattern: ^((100|[0-9]{1,2})%|[0-9]+)$
                            x-kubernetes-int-or-string: true
                          minSuccessTime:
                            default: "0"
                            description: |-
                              MinSuccessTime is a "soak" time. In other words, the minimum amount of time the workload
                              applier controller will wait from the start of each rollout before proceeding (assuming a
                              successful state has been reached and MaxFailures wasn't breached).
                              MinSuccessTime is only considered for rollout types Progressive and ProgressivePerGroup.
                              The default value is 0 meaning the workload applier proceeds immediately after a successful
                              state is reached.
                              MinSuccessTime must be defined in [0-9h]|[0-9m]|[0-9s] format examples; 2h , 90m , 360s
                            type: string
                          progressDeadline:
                            default: None
                            description: |-
                              ProgressDeadline defines how long workload applier controller will wait for the workload to
                              reach a successful state in the cluster.
                              If the workload does not reach a successful state after ProgressDeadline, will stop waiting
                              and workload will be treated as "timeout" and be counted into MaxFailures. Once the MaxFailures
                              is breached, the rollout will stop.
                              ProgressDeadline default value is "None", meaning the workload applier will wait for a
                              successful state indefinitely.
                              ProgressDeadline must be defined in [0-9h]|[0-9m]|[0-9s] format examples; 2h , 90m , 360s
                            pattern: ^(([0-9])+[h|m|s])|None$
                            type: string
                        type: object
                      progressive:
                        description: progressive defines required fields for RolloutStrategy
                          type Progressive
                        properties:
                          mandatoryDecisionGroups:
                            description: |-
                              List of the decision groups names or indexes to apply the workload first and fail if workload
                              did not reach successful state.
                              GroupName or GroupIndex must match with the decisionGroups defined in the placement's
                              decisionStrategy
                            items:
                              description: |-
                                MandatoryDecisionGroup set the decision group name or group index.
                                GroupName is considered first to select the decisionGroups then GroupIndex.
                              properties:
                                groupIndex:
                                  description: |-
                                    groupIndex of the decision group should match the placementDecisions label value with label key
                                    cluster.open-cluster-management.io/decision-group-index
                                  format: int32
                                  type: integer
                                groupName:
                                  description: |-
                                    groupName of the decision group should match the placementDecisions label value with label key
                                    cluster.open-cluster-management.io/decision-group-name
                                  type: string
                              type: object
                            type: array
                          maxConcurrency:
                            anyOf:
                            - type: integer
                            - type: string
                            description: |-
                              maxConcurrency is the max number of clusters to deploy workload concurrently. The default value
                              for MaxConcurrency is determined from the clustersPerDecisionGroup defined in the
                              placement->DecisionStrategy.
                            pattern: ^((100|[0-9]{1,2})%|[0-9]+)$
                            x-kubernetes-int-or-string: true
                          maxFailures:
                            anyOf:
                            - type: integer
                            - type: string
                            default: 0
                            description: |-
                              MaxFailures is a percentage or number of clusters in the current rollout that can fail before
                              proceeding to the next rollout. Fail means the cluster has a failed status or timeout status
                              (does not reach successful status after ProgressDeadline).
                              Once the MaxFailures is breached, the rollout will stop.
                              MaxFailures is only considered for rollout types Progressive and ProgressivePerGroup. For
                              Progressive, this is considered over the total number of clusters. For ProgressivePerGroup,
                              this is considered according to the size of the current group. For both Progressive and
                              ProgressivePerGroup, the MaxFailures does not apply for MandatoryDecisionGroups, which tolerate
                              no failures.
                              Default is that no failures are tolerated.
                            pattern: ^((100|[0-9]{1,2})%|[0-9]+)$
                            x-kubernetes-int-or-string: true
                          minSuccessTime:
                            default: "0"
                            description: |-
                              MinSuccessTime is a "soak" time. In other words, the minimum amount of time the workload
                              applier controller will wait from the start of each rollout before proceeding (assuming a
                              successful state has been reached and MaxFailures wasn't breached).
                              MinSuccessTime is only considered for rollout types Progressive and ProgressivePerGroup.
                              The default value is 0 meaning the workload applier proceeds immediately after a successful
                              state is reached.
                              MinSuccessTime must be defined in [0-9h]|[0-9m]|[0-9s] format examples; 2h , 90m , 360s
                            type: string
                          progressDeadline:
                            default: None
                            description: |-
                              ProgressDeadline defines how long workload applier controller will wait for the workload to
                              reach a successful state in the cluster.
                              If the workload does not reach a successful state after ProgressDeadline, will stop waiting
                              and workload will be treated as "timeout" and be counted into MaxFailures. Once the MaxFailures
                              is breached, the rollout will stop.
                              ProgressDeadline default value is "None", meaning the workload applier will wait for a
                              successful state indefinitely.
                              ProgressDeadline must be defined in [0-9h]|[0-9m]|[0-9s] format examples; 2h , 90m , 360s
                            pattern: ^(([0-9])+[h|m|s])|None$
                            type: string
                        type: object
                      progressivePerGroup:
                        description: progressivePerGroup defines required fields for
                          RolloutStrategy type ProgressivePerGroup
                        properties:
                          mandatoryDecisionGroups:
                            description: |-
                              List of the decision groups names or indexes to apply the workload first and fail if workload
                              did not reach successful state.
                              GroupName or GroupIndex must match with the decisionGroups defined in the placement's
                              decisionStrategy
                            items:
                              description: |-
                                MandatoryDecisionGroup set the decision group name or group index.
                                GroupName is considered first to select the decisionGroups then GroupIndex.
                              properties:
                                groupIndex:
                                  description: |-
                                    groupIndex of the decision group should match the placementDecisions label value with label key
                                    cluster.open-cluster-management.io/decision-group-index
                                  format: int32
                                  type: integer
                                groupName:
                                  description: |-
                                    groupName of the decision group should match the placementDecisions label value with label key
                                    cluster.open-cluster-management.io/decision-group-name
                                  type: string
                              type: object
                            type: array
                          maxFailures:
                            anyOf:
                            - type: integer
                            - type: string
                            default: 0
                            description: |-
                              MaxFailures is a percentage or number of clusters in the current rollout that can fail before
                              proceeding to the next rollout. Fail means the cluster has a failed status or timeout status
                              (does not reach successful status after ProgressDeadline).
                              Once the MaxFailures is breached, the rollout will stop.
                              MaxFailures is only considered for rollout types Progressive and ProgressivePerGroup. For
                              Progressive, this is considered over the total number of clusters. For ProgressivePerGroup,
                              this is considered according to the size of the current group. For both Progressive and
                              ProgressivePerGroup, the MaxFailures does not apply for MandatoryDecisionGroups, which tolerate
                              no failures.
                              Default is that no failures are tolerated.
                            pattern: ^((100|[0-9]{1,2})%|[0-9]+)$
                            x-kubernetes-int-or-string: true
                          minSuccessTime:
                            default: "0"
                            description: |-
                              MinSuccessTime is a "soak" time. In other words, the minimum amount of time the workload
                              applier controller will wait from the start of each rollout before proceeding (assuming a
                              successful state has been reached and MaxFailures wasn't breached).
                              MinSuccessTime is only considered for rollout types Progressive and ProgressivePerGroup.
                              The default value is 0 meaning the workload applier proceeds immediately after a successful
                              state is reached.
                              MinSuccessTime must be defined in [0-9h]|[0-9m]|[0-9s] format examples; 2h , 90m , 360s
                            type: string
                          progressDeadline:
                            default: None
                            description: |-
                              ProgressDeadline defines how long workload applier controller will wait for the workload to
                              reach a successful state in the cluster.
                              If the workload does not reach a successful state after ProgressDeadline, will stop waiting
                              and workload will be treated as "timeout" and be counted into MaxFailures. Once the MaxFailures
                              is breached, the rollout will stop.
                              ProgressDeadline default value is "None", meaning the workload applier will wait for a
                              successful state indefinitely.
                              ProgressDeadline must be defined in [0-9h]|[0-9m]|[0-9s] format examples; 2h , 90m , 360s
                            pattern: ^(([0-9])+[h|m|s])|None$
                            type: string
                        type: object
                      type:
                        default: All
                        enum:
                        - All
                        - Progressive
                        - ProgressivePerGroup
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: 'rolloutStrategy has settings of another type: set
                        the type that they are for (by default, it is All)'
                      rule: (self.type == 'All' || !has(self.all)) && (self.type ==
                        'Progressive' || !has(self.progressive)) && (self.type ==
                        'ProgressivePerGroup' || !has(self.progressivePerGroup))
                    - message: minSuccessTime must be a time such as 90s, 30m or 2h
                      rule: '[self.?all.minSuccessTime, self.?progressive.minSuccessTime,
                        self.?progressivePerGroup.minSuccessTime].all(t, duration(t.orValue(''0''))
                        >= duration(''0''))'
                    - message: progressDeadline must be None, or a time such as 90s,
                        30m or 2h
                      rule: '[self.?all.progressDeadline, self.?progressive.progressDeadline,
                        self.?progressivePerGroup.progressDeadline].all(t, t.orValue(''None'')
                        == ''None'' || duration(t.value()) >= duration(''0''))'
                    - message: groupIndex must be below 2147483648
                      rule: '!has(self.progressive) || !has(self.progressive.mandatoryDecisionGroups)
                        || self.progressive.mandatoryDecisionGroups.all(g, !has(g.groupIndex)
                        || g.groupIndex / 2147483648 == 0)'
                    - message: groupIndex must be below 2147483648
                      rule: '!has(self.progressivePerGroup) || !has(self.progressivePerGroup.mandatoryDecisionGroups)
                        || self.progressivePerGroup.mandatoryDecisionGroups.all(g,
                        !has(g.groupIndex) || g.groupIndex / 2147483648 == 0)'
                    - message: maxConcurrency and maxFailures must be a percentage,
                        or a number from 0 to 2147483647
                      rule: '[self.?all.maxFailures, self.?progressive.maxFailures,
                        self.?progressive.maxConcurrency, self.?progressivePerGroup.maxFailures].all(n,
                        type(n.orValue(0)) == string || n.orValue(0) >= 0 && n.orValue(0)
                        <= 2147483647)'
                type: object
                x-kubernetes-validations:
                - message: 'an Application cannot be delivered to the hub: only a
                    Space can set hub, in spec.target'
                  rule: '!has(self.hub) || !self.hub'
                - message: placement takes exactly one of clusters, clusterSelector
                    or placementRef
                  rule: has(self.hub) || [has(self.clusters), has(self.clusterSelector),
                    has(self.placementRef)].filter(x, x).size() == 1
                - message: placement takes exactly one of clusters, clusterSelector
                    or placementRef
                  rule: '!has(self.hub) || self.hub || [has(self.clusters), has(self.clusterSelector),
                    has(self.placementRef)].filter(x, x).size() == 1'
                - message: hub cannot be combined with clusters, clusterSelector,
                    placementRef or rolloutStrategy
                  rule: '!has(self.hub) || !self.hub || !(has(self.clusters) || has(self.clusterSelector)
                    || has(self.placementRef) || has(self.rolloutStrategy))'
              refreshTime:
                description: refreshTime updates every component to the hub's current
                  definitions when you change it.
                format: date-time
                type: string
                x-kubernetes-validations:
                - message: refreshTime must be a time such as 2026-01-31T09:30:00Z
                  rule: self > timestamp('1970-01-01T00:00:00Z')
              removalLimit:
                anyOf:
                - type: integer
                - type: string
                description: |-
                  removalLimit is the number or percentage of clusters that an edit or a relabeling can empty without confirmation. Defaults
                  to the hub's limit with deletionProtection, and to no limit without it.
                x-kubernetes-int-or-string: true
                x-kubernetes-validations:
                - message: removalLimit must be a number of clusters, or a percentage
                    such as 10%
                  rule: 'type(self) == int ? self >= 0 && self <= 2147483647 : self.matches(''^(100|[1-9]?[0-9])%$'')'
              retirement:
                description: |-
                  retirement removes the Application from all clusters, in the order of its rollout strategy. A Space sets it on an Application
                  that it no longer releases, and deletes the Application afterwards.
                properties:
                  after:
                    description: after lists the Applications that stay. It leaves
                      no cluster that one of them selects before their rollout has
                      reached it.
                    items:
                      maxLength: 253
                      type: string
                    type: array
                    x-kubernetes-list-type: set
                  namespace:
                    description: namespace of these Applications. A different namespace
                      is allowed only if they belong to the same Space.
                    maxLength: 63
                    type: string
                  successors:
                    description: successors are those of them that may take over its
                      objects. It leaves a cluster as soon as they arrive there.
                    items:
                      maxLength: 253
                      type: string
                    type: array
                    x-kubernetes-list-type: set
                type: object
              revisionHistoryLimit:
                default: 10
                description: |-
                  revisionHistoryLimit is the number of old revisions to keep for rollbacks. The last revision that was healthy everywhere, and
                  those that clusters have a component of, are always kept.
                format: int32
                maximum: 100
                minimum: 0
                type: integer
              secrets:
                description: |-
                  secrets of the Application's namespace on the hub that are copied, encrypted, to the same namespace on its clusters. Components
                  wait for them. To change the spec, you must be allowed to get each of them.
                items:
                  description: SecretReference refers to a Secret on the hub that
                    is copied to the clusters.
                  properties:
                    name:
                      description: name of the Secret, on the hub and on the clusters.
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      type: string
                    namespaces:
                      description: |-
                        namespaces are further namespaces of the clusters that get a copy, which is written with the Application's permissions. They need
                        not exist on the hub. Components do not wait for these copies, so they can create the namespaces.
                      items:
                        maxLength: 63
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        type: string
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: set
                    restartWorkloads:
                      description: |-
                        restartWorkloads restarts the Deployments, StatefulSets and DaemonSets of the namespace that use the Secret in environment
                        variables or volumes, whenever its data changes. This happens on all clusters at once.
                      type: boolean
                  required:
                  - name
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              serviceAccountName:
                description: |-
                  serviceAccountName is the ServiceAccount, in the Application's namespace on each cluster, whose permissions the Components
                  have there. Defaults to the hub's default account. If the hub has none, the Components have the agent's permissions.
                maxLength: 253
                type: string
                x-kubernetes-validations:
                - message: serviceAccountName must be the name of a ServiceAccount
                  rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
            required:
            - components
            - placement
            type: object
            x-kubernetes-validations:
            - message: dependsOn must name components of this Application
              rule: self.components.all(c, !has(c.dependsOn) || c.dependsOn.all(d,
                self.components.exists(o, o.name == d.name)))
            - message: a component cannot depend on itself
              rule: self.components.all(c, !has(c.dependsOn) || !c.dependsOn.exists(d,
                d.name == c.name))
          status:
            default:
              observedGeneration: -1
            description: ApplicationStatus is the observed state of an Application.
            properties:
              acceptedGeneration:
                description: acceptedGeneration is the last generation that was valid,
                  and is being delivered.
                format: int64
                type: integer
              awaitingAction:
                description: |-
                  awaitingAction lists the clusters on which a Component does not continue until a user retries, resumes, skips or terminates its
                  workflow. It has at most 50 entries.
                items:
                  description: AwaitingClusters are the clusters on which one Component
                    waits for an action, for the same reason.
                  properties:
                    clusters:
                      description: clusters are their names, sorted, at most 50.
                      items:
                        type: string
                      maxItems: 50
                      type: array
                      x-kubernetes-list-type: atomic
                    count:
                      description: count is the number of clusters.
                      format: int32
                      type: integer
                    deleting:
                      description: deleting is true if the Component is being deleted
                        from them.
                      type: boolean
                    fullName:
                      description: fullName is the name of the Component on the clusters.
                      type: string
                    message:
                      description: message names the commands that end the wait.
                      type: string
                    reason:
                      description: reason is WorkflowFailed, WorkflowTerminated, JobFailed,
                        WorkflowSuspended, StatusLost, ConfirmationRequired or DeletionBlocked.
                      type: string
                  required:
                  - clusters
                  - count
                  - fullName
                  - message
                  - reason
                  type: object
                maxItems: 50
                type: array
                x-kubernetes-list-type: atomic
              conditions:
                description: conditions describe the progress of the Application,
                  and what it is waiting for.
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
              counts:
                description: counts pairs of a component and a cluster.
                properties:
                  clusters:
                    description: clusters that are selected.
                    format: int32
                    type: integer
                  desired:
                    description: desired is the total number of pairs.
                    format: int32
                    type: integer
                  dispatched:
                    description: dispatched pairs have a ManifestWork with the content
                      of this generation.
                    format: int32
                    type: integer
                  healthy:
                    description: healthy pairs are healthy at their current revision.
                    format: int32
                    type: integer
                  leaving:
                    description: leaving is the number of clusters that are no longer
                      selected, and whose content is about to be deleted.
                    format: int32
                    type: integer
                  owed:
                    description: 'owed is deprecated: use retained, which has the
                      same value.'
                    format: int32
                    type: integer
                  retained:
                    description: retained pairs are on clusters that left the placement
                      while unreachable. They are kept until the clusters return.
                    format: int32
                    type: integer
                  unhealthy:
                    description: unhealthy pairs are reported as unhealthy at their
                      current revision.
                    format: int32
                    type: integer
                  unknown:
                    description: unknown pairs are not dispatched or not processed
                      yet, or their health cannot be read.
                    format: int32
                    type: integer
                  waiting:
                    description: waiting pairs keep their previous content until the
                      rollout reaches the cluster.
                    format: int32
                    type: integer
                type: object
              definitionLocks:
                description: definitionLocks are the component definitions in use.
                items:
                  description: DefinitionLock is the content of a definition that
                    some components use. Later changes of the definition do not affect
                    them.
                  properties:
                    apiVersion:
                      description: apiVersion is the definition's API line.
                      type: string
                    components:
                      description: components of the Application that use the definition.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    hash:
                      description: hash of the locked content. The content is in the
                        ControllerRevision revisionName.
                      type: string
                    name:
                      description: name of the ComponentDefinition that the type refers
                        to.
                      type: string
                    own:
                      description: own is true if the content is from spec.definitions
                        of the Application.
                      type: boolean
                    revisionName:
                      description: revisionName is the name of the ControllerRevision
                        with the content, in the Application's namespace.
                      type: string
                    type:
                      description: type as the components refer to it.
                      type: string
                    version:
                      description: version that the definition's author assigned.
                      type: string
                  required:
                  - apiVersion
                  - hash
                  - name
                  - revisionName
                  - type
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              deliveries:
                description: deliveries summarizes each cluster's content. Like the
                  counts, it is updated at most once a second.
                properties:
                  clusters:
                    description: clusters that have any of its Components, sorted
                      by name.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  components:
                    description: components has one entry for each Component and the
                      revision that it was delivered for.
                    items:
                      description: DeliveredComponent is a Component that some clusters
                        have from the same revision.
                      properties:
                        clusterValues:
                          description: clusterValues is the number of the stored record
                            of the overrides and cluster values that it was built
                            with.
                          format: int64
                          type: integer
                        clusters:
                          description: clusters that have it, as indexes into deliveries.clusters,
                            such as 0-4,7.
                          type: string
                        defaultServiceAccountName:
                          description: defaultServiceAccountName is the hub's default
                            account, if it was delivered with one.
                          type: string
                        deleting:
                          description: deleting is true if it is being deleted from
                            them.
                          type: boolean
                        digest:
                          description: digest of its content on all of these clusters.
                            wheel diff uses it to verify content rebuilt from the
                            revision.
                          type: string
                        fullName:
                          description: fullName is the name of the Component on the
                            clusters.
                          type: string
                        healthy:
                          description: healthy are those of them that last reported
                            it healthy, in the same format. They may be unreachable
                            now.
                          type: string
                        lastWriteTime:
                          description: lastWriteTime is when the hub last wrote it
                            to any of these clusters.
                          format: date-time
                          type: string
                        revision:
                          description: revision of the Application that it was delivered
                            for. Later revisions may have the same content.
                          format: int64
                          type: integer
                      required:
                      - clusters
                      - digest
                      - fullName
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  tooLarge:
                    description: tooLarge is true if the other fields are omitted,
                      because they would exceed 128 KiB.
                    type: boolean
                type: object
              driftPause:
                description: driftPause is set while clusters do not repair the drift
                  of the Application's objects.
                properties:
                  by:
                    description: by is the user who made that request.
                    type: string
                  clusters:
                    description: clusters are their names, sorted, at most 50.
                    items:
                      type: string
                    maxItems: 50
                    type: array
                    x-kubernetes-list-type: atomic
                  count:
                    description: count is the number of clusters that have confirmed
                      the pause, or have yet to answer.
                    format: int32
                    type: integer
                  until:
                    description: until is when the last of them expires.
                    format: date-time
                    type: string
                required:
                - by
                - clusters
                - count
                - until
                type: object
              healthRuleLocks:
                description: healthRuleLocks are the hub's health rules that are delivered
                  with the components.
                items:
                  description: DefinitionLock is the content of a definition that
                    some components use. Later changes of the definition do not affect
                    them.
                  properties:
                    apiVersion:
                      description: apiVersion is the definition's API line.
                      type: string
                    components:
                      description: components of the Application that use the definition.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    hash:
                      description: hash of the locked content. The content is in the
                        ControllerRevision revisionName.
                      type: string
                    name:
                      description: name of the ComponentDefinition that the type refers
                        to.
                      type: string
                    own:
                      description: own is true if the content is from spec.definitions
                        of the Application.
                      type: boolean
                    revisionName:
                      description: revisionName is the name of the ControllerRevision
                        with the content, in the Application's namespace.
                      type: string
                    type:
                      description: type as the components refer to it.
                      type: string
                    version:
                      description: version that the definition's author assigned.
                      type: string
                  required:
                  - apiVersion
                  - hash
                  - name
                  - revisionName
                  - type
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              leaving:
                description: |-
                  leaving lists clusters that the placement no longer selects, at most 50. Their content is deleted unless the placement
                  selects them again. For the total, see counts.
                items:
                  description: LeavingCluster is a cluster that the placement no longer
                    selects, and that still has delivered content.
                  properties:
                    cluster:
                      type: string
                    message:
                      description: message describes why the cluster is not selected.
                      type: string
                    reason:
                      description: reason is what the removal waits for, or Deleting.
                      type: string
                    removalTime:
                      description: removalTime is the earliest time at which the content
                        is deleted there, unless the placement selects the cluster
                        again before.
                      format: date-time
                      type: string
                  required:
                  - cluster
                  - message
                  - removalTime
                  type: object
                maxItems: 50
                type: array
                x-kubernetes-list-map-keys:
                - cluster
                x-kubernetes-list-type: map
              newerDefinitions:
                description: newerDefinitions lists definitions on the hub that components
                  adopt when they change, or with spec.refreshTime.
                items:
                  description: NewerDefinition is a definition on the hub that is
                    newer than the one that components use.
                  properties:
                    components:
                      description: components that still use the older definition.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    kind:
                      description: kind is ComponentDefinition, TraitDefinition or
                        WorkflowStepDefinition, or HealthRules for the hub's health
                        rules.
                      type: string
                    name:
                      type: string
                    version:
                      description: version that the definition's author assigned.
                      type: string
                  required:
                  - components
                  - kind
                  - name
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              observedGeneration:
                description: observedGeneration is the generation that this status
                  refers to.
                format: int64
                type: integer
              offenders:
                description: 'offenders is deprecated: use unhealthyComponents, which
                  has the same entries.'
                items:
                  description: ComponentReading is the health of one component on
                    one cluster.
                  properties:
                    cannotApply:
                      description: cannotApply is true if the cause is that the agent
                        cannot render or apply this revision.
                      type: boolean
                    cause:
                      description: cause is the agent's explanation of why this revision
                        is not healthy. The hub asks only a few of the affected clusters.
                      maxLength: 1024
                      type: string
                    cluster:
                      type: string
                    component:
                      type: string
                    message:
                      description: message describes what the component is waiting
                        for.
                      type: string
                    reason:
                      description: reason for the state, in one word.
                      type: string
                    revision:
                      description: revision that the health refers to.
                      type: string
                    state:
                      description: state is Healthy, Unhealthy or Unknown.
                      type: string
                    wasHealthy:
                      description: wasHealthy is true if this revision has been healthy
                        on the cluster. Its progress deadline then counts from the
                        loss of health.
                      type: boolean
                  required:
                  - cluster
                  - component
                  - reason
                  - state
                  type: object
                maxItems: 50
                type: array
                x-kubernetes-list-type: atomic
              pendingRemoval:
                description: |-
                  pendingRemoval is set from when a removal exceeds the removalLimit until it is complete or reverted. It lists the clusters
                  that are not confirmed yet.
                properties:
                  clusters:
                    description: clusters that lose what was delivered to them.
                    items:
                      maxLength: 63
                      type: string
                    type: array
                    x-kubernetes-list-type: set
                  id:
                    description: id identifies the removal. The hub never uses an
                      id twice.
                    maxLength: 63
                    minLength: 1
                    type: string
                  object:
                    description: object that a Space with target.hub is about to delete,
                      as KIND/NAME or KIND/NAMESPACE/NAME.
                    maxLength: 400
                    type: string
                required:
                - id
                type: object
              refreshTime:
                description: refreshTime is the last spec.refreshTime that was applied.
                format: date-time
                type: string
              rollback:
                description: rollback is set while the clusters get an earlier revision,
                  because the latest one failed and onFailure is Rollback.
                properties:
                  failed:
                    description: failed is the number of clusters on which fromRevision
                      had failed.
                    format: int32
                    type: integer
                  fromRevision:
                    description: fromRevision is the revision that failed.
                    format: int64
                    type: integer
                  message:
                    description: message describes the failure.
                    type: string
                  time:
                    description: time when the rollback started.
                    format: date-time
                    type: string
                  toRevision:
                    description: toRevision is the revision that the clusters get
                      instead.
                    format: int64
                    type: integer
                required:
                - failed
                - fromRevision
                - time
                - toRevision
                type: object
              rollout:
                description: rollout is the progress of the clusters with the latest
                  revision.
                properties:
                  failed:
                    description: failed clusters did not become healthy at the revision
                      in time.
                    format: int32
                    type: integer
                  healthy:
                    description: healthy clusters are healthy at the revision.
                    format: int32
                    type: integer
                  nextTime:
                    description: nextTime is when the rollout continues, if it is
                      waiting for a time.
                    format: date-time
                    type: string
                  offline:
                    description: offline clusters are unavailable, or have no agent.
                    format: int32
                    type: integer
                  recovering:
                    description: |-
                      recovering clusters have lost their health at the revision, and are within the progress deadline. Soaks pause for them instead of
                      restarting. Clusters that lose their health too often, or whose agent does not detect crashes, are not counted.
                    format: int32
                    type: integer
                  revision:
                    description: 'revision that is being rolled out: the components
                      with their definitions.'
                    format: int64
                    type: integer
                  stableRevision:
                    description: |-
                      stableRevision is the latest revision that was healthy on every cluster. Clusters that join during a rollout get it until
                      it is their turn.
                    format: int64
                    type: integer
                  updated:
                    description: updated clusters have the revision, or are getting
                      it.
                    format: int32
                    type: integer
                  waiting:
                    description: waiting clusters have their previous content.
                    format: int32
                    type: integer
                required:
                - revision
                type: object
              stepLocks:
                description: stepLocks are the workflow step definitions that are
                  delivered with the components.
                items:
                  description: DefinitionLock is the content of a definition that
                    some components use. Later changes of the definition do not affect
                    them.
                  properties:
                    apiVersion:
                      description: apiVersion is the definition's API line.
                      type: string
                    components:
                      description: components of the Application that use the definition.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    hash:
                      description: hash of the locked content. The content is in the
                        ControllerRevision revisionName.
                      type: string
                    name:
                      description: name of the ComponentDefinition that the type refers
                        to.
                      type: string
                    own:
                      description: own is true if the content is from spec.definitions
                        of the Application.
                      type: boolean
                    revisionName:
                      description: revisionName is the name of the ControllerRevision
                        with the content, in the Application's namespace.
                      type: string
                    type:
                      description: type as the components refer to it.
                      type: string
                    version:
                      description: version that the definition's author assigned.
                      type: string
                  required:
                  - apiVersion
                  - hash
                  - name
                  - revisionName
                  - type
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              traitLocks:
                description: traitLocks are the trait definitions in use.
                items:
                  description: DefinitionLock is the content of a definition that
                    some components use. Later changes of the definition do not affect
                    them.
                  properties:
                    apiVersion:
                      description: apiVersion is the definition's API line.
                      type: string
                    components:
                      description: components of the Application that use the definition.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    hash:
                      description: hash of the locked content. The content is in the
                        ControllerRevision revisionName.
                      type: string
                    name:
                      description: name of the ComponentDefinition that the type refers
                        to.
                      type: string
                    own:
                      description: own is true if the content is from spec.definitions
                        of the Application.
                      type: boolean
                    revisionName:
                      description: revisionName is the name of the ControllerRevision
                        with the content, in the Application's namespace.
                      type: string
                    type:
                      description: type as the components refer to it.
                      type: string
                    version:
                      description: version that the definition's author assigned.
                      type: string
                  required:
                  - apiVersion
                  - hash
                  - name
                  - revisionName
                  - type
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              unhealthyComponents:
                description: unhealthyComponents lists pairs that are not healthy,
                  at most 50. For the total, see counts.
                items:
                  description: ComponentReading is the health of one component on
                    one cluster.
                  properties:
                    cannotApply:
                      description: cannotApply is true if the cause is that the agent
                        cannot render or apply this revision.
                      type: boolean
                    cause:
                      description: cause is the agent's explanation of why this revision
                        is not healthy. The hub asks only a few of the affected clusters.
                      maxLength: 1024
                      type: string
                    cluster:
                      type: string
                    component:
                      type: string
                    message:
                      description: message describes what the component is waiting
                        for.
                      type: string
                    reason:
                      description: reason for the state, in one word.
                      type: string
                    revision:
                      description: revision that the health refers to.
                      type: string
                    state:
                      description: state is Healthy, Unhealthy or Unknown.
                      type: string
                    wasHealthy:
                      description: wasHealthy is true if this revision has been healthy
                        on the cluster. Its progress deadline then counts from the
                        loss of health.
                      type: boolean
                  required:
                  - cluster
                  - component
                  - reason
                  - state
                  type: object
                maxItems: 50
                type: array
                x-kubernetes-list-type: atomic
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: '<application>-<component> names the Component on the spoke and
            must have at most 63 characters: shorten one of the names'
          rule: self.spec.components.all(c, has(c.fullName) || size(self.metadata.name)
            + size(c.name) <= 62)
    served: true
    storage: true
    subresources:
      status: {}
