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
