# Generated from charts/wheelwright-hub by 'make generate'.
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.18.0
  name: changeorders.change.wheelwright.dev
spec:
  group: change.wheelwright.dev
  names:
    categories:
    - wheelwright
    kind: ChangeOrder
    listKind: ChangeOrderList
    plural: changeorders
    shortNames:
    - chorder
    singular: changeorder
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.space
      name: Space
      type: string
    - jsonPath: .status.revisionNumber
      name: Revision
      type: integer
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.next
      name: Next
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: ChangeOrder promotes a change from the base of a component to
          its variants, in the stages of a ChangeWorkflow.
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
            description: ChangeOrderSpec describes a change and how far it may go.
            properties:
              author:
                description: author is the user who creates the order. The author's
                  approvals do not count.
                maxLength: 253
                minLength: 1
                type: string
              automatic:
                description: 'automatic is set on the orders that the hub creates:
                  for a new revision, or to roll back a stage. Only the hub sets it.'
                type: boolean
              decisions:
                description: decisions by users, oldest first.
                items:
                  description: Decision is a user's action on an order. It cannot
                    be changed or removed.
                  properties:
                    by:
                      description: by is the user who decided.
                      maxLength: 253
                      minLength: 1
                      type: string
                    contents:
                      description: contents is the reviewed status.contents.
                      maxLength: 253
                      type: string
                    number:
                      description: number identifies the decision.
                      format: int32
                      maximum: 1000000
                      minimum: 1
                      type: integer
                    reason:
                      maxLength: 1000
                      minLength: 1
                      type: string
                    stage:
                      maxLength: 63
                      type: string
                    type:
                      description: DecisionType is the type of a Decision.
                      enum:
                      - Approve
                      - Reject
                      - Force
                      - Retry
                      - Abort
                      type: string
                  required:
                  - by
                  - number
                  - type
                  type: object
                  x-kubernetes-validations:
                  - message: 'a decision cannot be changed: add another one'
                    rule: self == oldSelf
                  - message: name the stage that the decision is about
                    rule: self.type in ['Retry', 'Abort'] || has(self.stage)
                  - message: a reason is required
                    rule: self.type in ['Retry', 'Approve'] || has(self.reason)
                  - message: 'name what is approved: status.contents of the ChangeOrder'
                    rule: '!(self.type in [''Approve'', ''Force'']) || has(self.contents)'
                maxItems: 200
                type: array
                x-kubernetes-list-map-keys:
                - number
                x-kubernetes-list-type: map
                x-kubernetes-validations:
                - message: a decision cannot be removed
                  rule: oldSelf.all(o, self.exists(n, n.number == o.number))
              description:
                description: description of the change.
                maxLength: 1000
                type: string
              fast:
                description: fast skips the soaks of an order that reverts another
                  one.
                type: boolean
              forcedStages:
                description: |-
                  forcedStages lets the order change Spaces of these stages by another workflow than the one that their base enforces. The author needs
                  the verb force on each. It cannot change.
                items:
                  maxLength: 63
                  type: string
                maxItems: 64
                type: array
                x-kubernetes-list-type: set
              inScopeSpaces:
                description: inScopeSpaces limits the order to these Spaces. Defaults
                  to all variants of the component.
                items:
                  maxLength: 45
                  type: string
                maxItems: 5000
                type: array
                x-kubernetes-list-type: set
              packageRevision:
                description: packageRevision is the published PackageRevision of the
                  Space's package that has the change. Defaults to the newest one
                  when the order is created.
                maxLength: 253
                type: string
              paused:
                description: paused stops the promotion, and the rollout to clusters
                  that lack the change.
                type: boolean
              promoteTo:
                description: promoteTo is the last stage that the change may enter.
                  It enters each stage as soon as that is possible.
                maxLength: 63
                type: string
              promotedBy:
                description: promotedBy is the user who set promoteTo.
                maxLength: 253
                type: string
              reverts:
                description: reverts is the ChangeOrder whose change is rolled back,
                  in the reverse order of stages.
                maxLength: 50
                type: string
              space:
                description: 'space that the change was made in: the base of its component.'
                maxLength: 45
                minLength: 1
                type: string
              workflow:
                description: workflow that the change follows. It is pinned when the
                  order is created.
                properties:
                  name:
                    description: name of the document. It can be omitted if the package
                      has only one.
                    maxLength: 253
                    type: string
                  space:
                    description: space that has the workflow, in spec.workflow or
                      else as a document in its package.
                    maxLength: 45
                    minLength: 1
                    type: string
                required:
                - space
                type: object
            required:
            - author
            - space
            - workflow
            type: object
            x-kubernetes-validations:
            - message: 'the revision and scope of a ChangeOrder cannot change: create
                another one'
              rule: self.space == oldSelf.space && self.workflow == oldSelf.workflow
                && self.author == oldSelf.author && has(self.packageRevision) == has(oldSelf.packageRevision)
                && (!has(self.packageRevision) || self.packageRevision == oldSelf.packageRevision)
                && has(self.reverts) == has(oldSelf.reverts) && (!has(self.reverts)
                || self.reverts == oldSelf.reverts) && self.?fast.orValue(false) ==
                oldSelf.?fast.orValue(false) && has(self.inScopeSpaces) == has(oldSelf.inScopeSpaces)
                && (!has(self.inScopeSpaces) || self.inScopeSpaces == oldSelf.inScopeSpaces)
            - message: 'fast is only for an order that reverts another one: leave
                it out'
              rule: '!self.?fast.orValue(false) || has(self.reverts)'
            - message: promotedBy must name who promotes the change
              rule: '!has(self.promoteTo) || has(self.promotedBy)'
            - message: a decision cannot be removed
              rule: '!has(oldSelf.decisions) || has(self.decisions)'
          status:
            default:
              observedGeneration: -1
            description: ChangeOrderStatus is the observed state of a ChangeOrder.
            properties:
              conditions:
                description: conditions has Ready, which is True when the order is
                  complete. Its message explains what the order waits for.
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
              contents:
                type: string
              decisions:
                description: decisions is how many were recorded.
                format: int32
                type: integer
              endTime:
                description: endTime is when the order ended.
                format: date-time
                type: string
              held:
                description: held lists Spaces that block the order, at most 50.
                items:
                  description: HeldSpace is a Space that blocks an order.
                  properties:
                    message:
                      type: string
                    packageRevision:
                      description: packageRevision to inspect, if the change could
                        not be merged.
                      type: string
                    reason:
                      type: string
                    space:
                      type: string
                    stage:
                      type: string
                  required:
                  - message
                  - reason
                  - space
                  - stage
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              measurements:
                description: measurements of the checks at the gate that the order
                  is at, and of checks that failed.
                items:
                  description: Measurement summarizes the results of one check for
                    one Space.
                  properties:
                    check:
                      description: check is the name of the check.
                      type: string
                    failed:
                      description: failed is how many measurements were outside the
                        thresholds.
                      format: int32
                      type: integer
                    inconclusive:
                      description: inconclusive is how many measurements gave no data,
                        NaN or an error.
                      format: int32
                      type: integer
                    message:
                      description: message says why the last measurement did not pass.
                      type: string
                    passed:
                      description: passed is how many measurements were within the
                        thresholds.
                      format: int32
                      type: integer
                    query:
                      description: query as it is sent to the server.
                      type: string
                    required:
                      description: 'required is how many measurements must pass: the
                        soak divided by the interval.'
                      format: int32
                      type: integer
                    result:
                      description: result is Running, Passed, Failed, or Inconclusive
                        if the last measurement was.
                      type: string
                    retries:
                      description: retries is how often the order had been retried
                        by the last measurement. Another retry starts a failed check
                        again.
                      format: int32
                      type: integer
                    revision:
                      description: revision of the Space's package that is measured.
                        Another revision is measured from the start.
                      format: int64
                      type: integer
                    since:
                      description: since is when the soak began. It begins again after
                        a loss of health, except for the Space's healthGaps.
                      format: date-time
                      type: string
                    space:
                      description: space that is measured.
                      type: string
                    time:
                      description: time of the last measurement.
                      format: date-time
                      type: string
                    values:
                      description: values of the last 10 measurements, oldest first,
                        with "none" for an inconclusive one. Of several series, the
                        one that is closest to failing counts.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                  required:
                  - check
                  - required
                  - result
                  - revision
                  - since
                  - space
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              next:
                description: next is the stage that the change enters next, or is
                  entering.
                type: string
              nextTime:
                description: nextTime is when the order continues, if it waits for
                  a time.
                format: date-time
                type: string
              observedGeneration:
                format: int64
                type: integer
              packageRevision:
                description: packageRevision is the PackageRevision being promoted,
                  revisionNumber its number, and contents the name of its files.
                type: string
              packageRevisionUID:
                description: packageRevisionUID is the UID of that PackageRevision.
                  Its name and number can be reused.
                type: string
              phase:
                description: ChangeOrderPhase is the phase of an order.
                type: string
              revisionNumber:
                format: int64
                type: integer
              stages:
                description: stages in the order in which they get the change.
                items:
                  description: StageStatus is a stage's state.
                  properties:
                    begun:
                      description: begun is when promotion to the stage's first Space
                        started.
                      format: date-time
                      type: string
                    clusters:
                      description: clusters of these Spaces. Any without the change
                        count as waiting.
                      properties:
                        desired:
                          description: desired is how many clusters are selected.
                          format: int32
                          type: integer
                        failed:
                          format: int32
                          type: integer
                        healthy:
                          format: int32
                          type: integer
                        offline:
                          description: offline clusters are unreachable. They get
                            the release when they return.
                          format: int32
                          type: integer
                        progressing:
                          format: int32
                          type: integer
                        waiting:
                          description: waiting clusters keep their previous content.
                          format: int32
                          type: integer
                      type: object
                    failed:
                      format: int32
                      type: integer
                    healthy:
                      format: int32
                      type: integer
                    joined:
                      description: joined lists Spaces added to the stage later, and
                        left those removed.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    left:
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    members:
                      description: |-
                        members counts the stage's current Spaces. Of those, taken have the change, released deliver it, healthy are
                        verified healthy with it, and failed are unhealthy or cannot merge it.
                      format: int32
                      type: integer
                    message:
                      description: message says why the stage cannot begin, or cannot
                        continue. It is empty if nothing blocks it.
                      type: string
                    name:
                      type: string
                    released:
                      format: int32
                      type: integer
                    spaces:
                      description: spaces that the stage had when the order was created.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    taken:
                      format: int32
                      type: integer
                  required:
                  - name
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              waitingFor:
                description: 'waitingFor is what a waiting order waits for: Prerequisites,
                  Soak, Checks, Approval, Promotion, Window or Queue. It is empty
                  for anything else.'
                type: string
              warnings:
                description: 'warnings are about the plan: Spaces in no stage, stages
                  without Spaces, gates that can never open.'
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              workflow:
                description: workflow that is followed.
                properties:
                  contents:
                    description: contents is the name of the PackageRevisionResources
                      that it was read from.
                    type: string
                  final:
                    description: WorkflowFinal defines when a change is complete.
                    properties:
                      checks:
                        description: checks are Prometheus queries about the Spaces
                          of the last stage, which must stay within thresholds during
                          the soak.
                        items:
                          description: Check is a Prometheus query that must stay
                            within thresholds during a soak. It is measured for each
                            Space that soaks.
                          properties:
                            failureLimit:
                              description: failureLimit is how many measurements may
                                be outside the thresholds. Defaults to 0.
                              format: int32
                              maximum: 1000
                              minimum: 0
                              type: integer
                            interval:
                              description: interval between measurements, and before
                                the first one. Defaults to 1m, or to the soak if that
                                is shorter.
                              pattern: ^([0-9]{1,5}(\.[0-9]{1,9})?(ms|s|m|h)){1,3}$
                              type: string
                            max:
                              description: max is the highest value that passes.
                              type: number
                            min:
                              description: min is the lowest value that passes. Set
                                min, max or both.
                              type: number
                            name:
                              description: name identifies the check in statuses and
                                records.
                              maxLength: 63
                              type: string
                            query:
                              description: |-
                                query is an instant query in PromQL that returns a scalar or a vector. Inside double-quoted strings, {{ space }}, {{ namespace }} and
                                {{ labels.KEY }} are replaced by the name, the target namespace and a label of the Space. {{ interval }} is the interval, for use as a range.
                              maxLength: 2000
                              type: string
                            server:
                              description: server is the name of one of the hub's
                                Prometheus servers. It can be omitted if the hub has
                                only one.
                              maxLength: 63
                              type: string
                          required:
                          - name
                          - query
                          type: object
                        maxItems: 10
                        type: array
                        x-kubernetes-list-type: atomic
                      prerequisites:
                        description: prerequisites of the Spaces in the last stage.
                        items:
                          description: |-
                            Prerequisite is a condition that every Space of a stage must meet before the next stage starts. Having the change is
                            always required.
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      soak:
                        description: soak is how long the Spaces of the last stage
                          must have been healthy.
                        pattern: ^([0-9]{1,5}(\.[0-9]{1,9})?(ms|s|m|h)){1,3}$
                        type: string
                    type: object
                  hash:
                    description: hash of the spec.
                    type: string
                  name:
                    type: string
                  stages:
                    items:
                      description: WorkflowStage is a set of Spaces that get a change
                        at the same time.
                      properties:
                        approvals:
                          description: approvals is how many users must approve the
                            stage.
                          format: int32
                          type: integer
                        checks:
                          description: |-
                            checks are Prometheus queries about the previous stage's Spaces, which must stay within thresholds during the
                            soak.
                          items:
                            description: Check is a Prometheus query that must stay
                              within thresholds during a soak. It is measured for
                              each Space that soaks.
                            properties:
                              failureLimit:
                                description: failureLimit is how many measurements
                                  may be outside the thresholds. Defaults to 0.
                                format: int32
                                maximum: 1000
                                minimum: 0
                                type: integer
                              interval:
                                description: interval between measurements, and before
                                  the first one. Defaults to 1m, or to the soak if
                                  that is shorter.
                                pattern: ^([0-9]{1,5}(\.[0-9]{1,9})?(ms|s|m|h)){1,3}$
                                type: string
                              max:
                                description: max is the highest value that passes.
                                type: number
                              min:
                                description: min is the lowest value that passes.
                                  Set min, max or both.
                                type: number
                              name:
                                description: name identifies the check in statuses
                                  and records.
                                maxLength: 63
                                type: string
                              query:
                                description: |-
                                  query is an instant query in PromQL that returns a scalar or a vector. Inside double-quoted strings, {{ space }}, {{ namespace }} and
                                  {{ labels.KEY }} are replaced by the name, the target namespace and a label of the Space. {{ interval }} is the interval, for use as a range.
                                maxLength: 2000
                                type: string
                              server:
                                description: server is the name of one of the hub's
                                  Prometheus servers. It can be omitted if the hub
                                  has only one.
                                maxLength: 63
                                type: string
                            required:
                            - name
                            - query
                            type: object
                          maxItems: 10
                          type: array
                          x-kubernetes-list-type: atomic
                        maxConcurrency:
                          anyOf:
                          - type: integer
                          - type: string
                          description: maxConcurrency is how many Spaces of the stage
                            can be in progress at a time, as a number or a percentage.
                            Defaults to all.
                          x-kubernetes-int-or-string: true
                        maxFailures:
                          anyOf:
                          - type: integer
                          - type: string
                          description: |-
                            maxFailures is how many Spaces of the stage can fail, as a number or a percentage. If more are not healthy with the change, no others begin. The
                            next stage begins without those that fail. Defaults to 0.
                          x-kubernetes-int-or-string: true
                        name:
                          type: string
                        offline:
                          description: offline is Hold or Owe. Defaults to Hold.
                          type: string
                        onFailure:
                          description: |-
                            onFailure is Stop or Rollback. Defaults to Stop. Rollback applies if the stage's Spaces are unhealthy with the
                            change or fail a check, and to the previous stage if one of this stage's checks fails. The stage must then be
                            healthy before the order continues.
                          type: string
                        overrides:
                          description: overrides are added to those of the base in
                            that variant.
                          items:
                            description: Override changes components on some clusters.
                              Without clusters and clusterSelector, it applies to
                              all selected clusters.
                            properties:
                              clusterSelector:
                                description: clusterSelector selects ManagedClusters
                                  by label.
                                properties:
                                  matchExpressions:
                                    description: matchExpressions is a list of label
                                      selector requirements. The requirements are
                                      ANDed.
                                    items:
                                      description: |-
                                        A label selector requirement is a selector that contains values, a key, and an operator that
                                        relates the key and values.
                                      properties:
                                        key:
                                          description: key is the label key that the
                                            selector applies to.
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
                                  It does not add them to the placement.
                                items:
                                  maxLength: 63
                                  minLength: 1
                                  type: string
                                maxItems: 5000
                                minItems: 1
                                type: array
                                x-kubernetes-list-type: set
                              components:
                                description: components to change. In a Space, the
                                  component of a package that is a Helm chart is named
                                  chart.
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
                                      description: patch is a JSON patch (RFC 6902)
                                        of the properties. It is applied after the
                                        merge, and can change single list entries.
                                      items:
                                        description: PatchOperation is one operation
                                          of a JSON patch (RFC 6902).
                                        properties:
                                          from:
                                            description: from is the source of move
                                              and copy, as a JSON pointer.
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
                                            description: value for add, replace and
                                              test. It can be a from* directive.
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
                                        description: TraitOverride changes, adds or
                                          removes one trait of a component.
                                        properties:
                                          disabled:
                                            description: disabled removes the trait
                                              on these clusters. A later override
                                              can set it to false.
                                            type: boolean
                                          patch:
                                            description: patch is a JSON patch (RFC
                                              6902) of the trait's properties. It
                                              is applied after the merge.
                                            items:
                                              description: PatchOperation is one operation
                                                of a JSON patch (RFC 6902).
                                              properties:
                                                from:
                                                  description: from is the source
                                                    of move and copy, as a JSON pointer.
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
                                                  description: path is a JSON pointer,
                                                    such as /env/0/value.
                                                  maxLength: 1024
                                                  pattern: ^/
                                                  type: string
                                                value:
                                                  description: value for add, replace
                                                    and test. It can be a from* directive.
                                                  x-kubernetes-preserve-unknown-fields: true
                                              required:
                                              - op
                                              - path
                                              type: object
                                            maxItems: 64
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          properties:
                                            description: properties are merged into
                                              those of the trait as in RFC 7396.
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
                                description: objects changes the plain Kubernetes
                                  objects of a Space's package, by kind and name.
                                items:
                                  description: ObjectOverride changes one plain Kubernetes
                                    object of a package.
                                  properties:
                                    disabled:
                                      description: disabled removes the object from
                                        these clusters. A later override can set it
                                        to false.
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
                                      description: namespace as it is written in the
                                        object. Without it, all objects of that kind
                                        and name are changed.
                                      maxLength: 63
                                      type: string
                                    patch:
                                      description: patch is a JSON patch (RFC 6902)
                                        of the object. It is applied after the merge.
                                      items:
                                        description: PatchOperation is one operation
                                          of a JSON patch (RFC 6902).
                                        properties:
                                          from:
                                            description: from is the source of move
                                              and copy, as a JSON pointer.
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
                                            description: value for add, replace and
                                              test. It can be a from* directive.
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
                            - message: an override takes clusters or clusterSelector,
                                not both
                              rule: '!has(self.clusters) || !has(self.clusterSelector)'
                            - message: an override needs components or objects
                              rule: has(self.components) || has(self.objects)
                          maxItems: 128
                          type: array
                          x-kubernetes-list-type: atomic
                        path:
                          description: path is the spec.path of that variant.
                          maxLength: 1024
                          pattern: ^[^/]
                          type: string
                        prerequisites:
                          description: prerequisites that the previous stage's Spaces
                            must meet.
                          items:
                            description: |-
                              Prerequisite is a condition that every Space of a stage must meet before the next stage starts. Having the change is
                              always required.
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        soak:
                          description: soak is how long the previous stage's Spaces
                            must have been healthy.
                          type: string
                        target:
                          description: |-
                            target has the hub create and own the stage's only Space, a variant named BASE-STAGE, which delivers to these clusters. Only the
                            spec.workflow of a base can set it.
                          properties:
                            clusterSelector:
                              description: clusterSelector selects ManagedClusters
                                by label.
                              properties:
                                matchExpressions:
                                  description: matchExpressions is a list of label
                                    selector requirements. The requirements are ANDed.
                                  items:
                                    description: |-
                                      A label selector requirement is a selector that contains values, a key, and an operator that
                                      relates the key and values.
                                    properties:
                                      key:
                                        description: key is the label key that the
                                          selector applies to.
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
                            placementRef:
                              description: placementRef refers to an OCM Placement
                                in the target namespace.
                              properties:
                                name:
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                              required:
                              - name
                              type: object
                            rolloutStrategy:
                              description: rolloutStrategy is as in a Space's target.
                                It is validated when the hub writes the variant.
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-validations:
                          - message: target takes exactly one of clusters, clusterSelector
                              or placementRef
                            rule: 'has(self.clusters) ? !has(self.clusterSelector)
                              && !has(self.placementRef) : has(self.clusterSelector)
                              != has(self.placementRef)'
                        valuesFiles:
                          description: valuesFiles are the spec.valuesFiles of that
                            variant.
                          items:
                            maxLength: 1024
                            pattern: ^[^/]
                            type: string
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: atomic
                        whereSpace:
                          description: whereSpace selects the Spaces, such as Labels.Stage
                            = 'Production'. It is required unless the stage has a
                            target.
                          type: string
                      required:
                      - name
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - contents
                - hash
                - name
                - stages
                type: object
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: the name of a ChangeOrder must have at most 50 characters, because
            it prefixes the names of generated objects
          rule: size(self.metadata.name) <= 50
    selectableFields:
    - jsonPath: .status.phase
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
  name: changerecords.change.wheelwright.dev
spec:
  group: change.wheelwright.dev
  names:
    categories:
    - wheelwright
    kind: ChangeRecord
    listKind: ChangeRecordList
    plural: changerecords
    singular: changerecord
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.order
      name: Order
      type: string
    - jsonPath: .spec.type
      name: Type
      type: string
    - jsonPath: .spec.stage
      name: Stage
      type: string
    - jsonPath: .spec.by
      name: By
      type: string
    - jsonPath: .spec.message
      name: Message
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: ChangeRecord is an entry in the log of a ChangeOrder. It never
          changes, and stays when the order is deleted.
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
            description: ChangeRecordSpec is an event of a ChangeOrder, or of a gated
              Space without an order.
            properties:
              by:
                description: by is the acting user.
                type: string
              contents:
                description: contents is the name of the order's files, and workflowHash
                  the hash of the workflow.
                type: string
              evidence:
                description: evidence is the state of the Spaces of the previous stage
                  at that moment.
                items:
                  description: RecordedSpace is a Space's state at the time of a record.
                  properties:
                    contents:
                      type: string
                    health:
                      description: health is Healthy, Unhealthy or Unknown.
                      type: string
                    message:
                      type: string
                    name:
                      type: string
                    revision:
                      description: revision of its package, and the name of the files.
                      format: int64
                      type: integer
                    since:
                      description: since is when the health began.
                      format: date-time
                      type: string
                  required:
                  - name
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              measurements:
                description: measurements of the supporting checks.
                items:
                  description: Measurement summarizes the results of one check for
                    one Space.
                  properties:
                    check:
                      description: check is the name of the check.
                      type: string
                    failed:
                      description: failed is how many measurements were outside the
                        thresholds.
                      format: int32
                      type: integer
                    inconclusive:
                      description: inconclusive is how many measurements gave no data,
                        NaN or an error.
                      format: int32
                      type: integer
                    message:
                      description: message says why the last measurement did not pass.
                      type: string
                    passed:
                      description: passed is how many measurements were within the
                        thresholds.
                      format: int32
                      type: integer
                    query:
                      description: query as it is sent to the server.
                      type: string
                    required:
                      description: 'required is how many measurements must pass: the
                        soak divided by the interval.'
                      format: int32
                      type: integer
                    result:
                      description: result is Running, Passed, Failed, or Inconclusive
                        if the last measurement was.
                      type: string
                    retries:
                      description: retries is how often the order had been retried
                        by the last measurement. Another retry starts a failed check
                        again.
                      format: int32
                      type: integer
                    revision:
                      description: revision of the Space's package that is measured.
                        Another revision is measured from the start.
                      format: int64
                      type: integer
                    since:
                      description: since is when the soak began. It begins again after
                        a loss of health, except for the Space's healthGaps.
                      format: date-time
                      type: string
                    space:
                      description: space that is measured.
                      type: string
                    time:
                      description: time of the last measurement.
                      format: date-time
                      type: string
                    values:
                      description: values of the last 10 measurements, oldest first,
                        with "none" for an inconclusive one. Of several series, the
                        one that is closest to failing counts.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                  required:
                  - check
                  - required
                  - result
                  - revision
                  - since
                  - space
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              message:
                type: string
              order:
                description: order is the name of the ChangeOrder, and orderUID its
                  UID. They are empty for a change without an order.
                type: string
              orderUID:
                type: string
              spaces:
                description: spaces that it affects.
                items:
                  description: RecordedSpace is a Space's state at the time of a record.
                  properties:
                    contents:
                      type: string
                    health:
                      description: health is Healthy, Unhealthy or Unknown.
                      type: string
                    message:
                      type: string
                    name:
                      type: string
                    revision:
                      description: revision of its package, and the name of the files.
                      format: int64
                      type: integer
                    since:
                      description: since is when the health began.
                      format: date-time
                      type: string
                  required:
                  - name
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              stage:
                type: string
              time:
                description: time when the hub recorded it.
                format: date-time
                type: string
              type:
                description: RecordType is the type of a ChangeRecord.
                type: string
              workflowHash:
                type: string
            required:
            - order
            - orderUID
            - time
            - type
            type: object
            x-kubernetes-validations:
            - message: a record never changes
              rule: self == oldSelf
        required:
        - spec
        type: object
    selectableFields:
    - jsonPath: .spec.order
    served: true
    storage: true
    subresources: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.18.0
  name: changewindows.change.wheelwright.dev
spec:
  group: change.wheelwright.dev
  names:
    categories:
    - wheelwright
    kind: ChangeWindow
    listKind: ChangeWindowList
    plural: changewindows
    singular: changewindow
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.whereSpace
      name: Spaces
      type: string
    - jsonPath: .spec.until
      name: Until
      type: string
    - jsonPath: .spec.reason
      name: Reason
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: ChangeWindow limits when Spaces may change. One without hours
          stops all changes.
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
            description: ChangeWindowSpec sets when Spaces may change.
            properties:
              exceptions:
                description: exceptions are ChangeOrders that can proceed anyway,
                  such as a fix, as namespace/name.
                items:
                  maxLength: 120
                  pattern: ^[^/]+/[^/]+$
                  type: string
                maxItems: 100
                type: array
                x-kubernetes-list-type: set
              from:
                description: from and until limit a freeze. By default it starts immediately,
                  and lasts until the window is deleted.
                format: date-time
                type: string
                x-kubernetes-validations:
                - message: from must be a time such as 2026-01-31T09:30:00Z
                  rule: self > timestamp('1970-01-01T00:00:00Z')
              hours:
                description: hours in which the Spaces may change. Without them, the
                  Spaces may not change at all as long as the ChangeWindow exists.
                properties:
                  days:
                    description: days on which they begin. Defaults to all.
                    items:
                      description: Weekday is a three-letter English day name.
                      enum:
                      - Mon
                      - Tue
                      - Wed
                      - Thu
                      - Fri
                      - Sat
                      - Sun
                      type: string
                    type: array
                    x-kubernetes-list-type: set
                  from:
                    description: from and to are times of day, such as 09:00. If to
                      is not later than from, it is on the next day.
                    pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                    type: string
                  timeZone:
                    default: UTC
                    description: timeZone that the times are in, such as Europe/Zurich.
                    type: string
                  to:
                    pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                    type: string
                required:
                - from
                - to
                type: object
              reason:
                description: reason is shown to users whose changes are blocked.
                maxLength: 1000
                minLength: 1
                type: string
              until:
                format: date-time
                type: string
                x-kubernetes-validations:
                - message: until must be a time such as 2026-01-31T09:30:00Z
                  rule: self > timestamp('1970-01-01T00:00:00Z')
              whereSpace:
                description: whereSpace selects the Spaces, in all namespaces, as
                  in a ChangeWorkflow. Defaults to all of them.
                maxLength: 2000
                type: string
            required:
            - reason
            type: object
            x-kubernetes-validations:
            - message: set either hours, or from and until
              rule: '!has(self.hours) || !(has(self.from) || has(self.until))'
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
  name: spaces.change.wheelwright.dev
spec:
  group: change.wheelwright.dev
  names:
    categories:
    - wheelwright
    kind: Space
    listKind: SpaceList
    plural: spaces
    singular: space
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.upstream
      name: Upstream
      type: string
    - jsonPath: .status.release.revision
      name: Revision
      type: integer
    - jsonPath: .status.conditions[?(@.type=="Synced")].status
      name: Synced
      type: string
    - jsonPath: .status.conditions[?(@.type=="Healthy")].status
      name: Healthy
      type: string
    - jsonPath: .status.clusters.desired
      name: Clusters
      type: integer
    - jsonPath: .status.conditions[?(@.type=="SourceReady")].reason
      name: Source
      type: string
    - jsonPath: .status.versions[0].charts[0].version
      name: Chart
      priority: 1
      type: string
    - jsonPath: .status.versions[0].commit
      name: Commit
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: Space is one variant of a component, such as the one for production,
          and the clusters that it is delivered to.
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
            description: SpaceSpec describes a variant of a component, and where it
              is delivered to.
            properties:
              automaticOrders:
                description: automaticOrders creates a ChangeOrder for each new revision
                  of a base Space.
                properties:
                  author:
                    description: |-
                      author must be the user who sets or changes automaticOrders, which requires the permission to promote. That user is the author of the
                      orders, and cannot approve them.
                    maxLength: 253
                    minLength: 1
                    type: string
                  promoteTo:
                    description: promoteTo is the last stage that a change enters
                      automatically.
                    maxLength: 63
                    minLength: 1
                    type: string
                  workflow:
                    description: workflow that the orders follow. Defaults to the
                      Space's own.
                    properties:
                      name:
                        description: name of the document. It can be omitted if the
                          package has only one.
                        maxLength: 253
                        type: string
                      space:
                        description: space that has the workflow, in spec.workflow
                          or else as a document in its package.
                        maxLength: 45
                        minLength: 1
                        type: string
                    required:
                    - space
                    type: object
                required:
                - author
                - promoteTo
                type: object
              cloneUpstream:
                description: |-
                  cloneUpstream has the hub publish a clone of the upstream's package if this Space's package has no revision yet. Setting it needs the
                  permission to approve packages.
                type: boolean
              confirmedRemovals:
                description: |-
                  confirmedRemovals allows the removal from clusters that wait for confirmation. Copy the entries from status.pendingRemovals. They have no
                  effect on later removals.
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
              deletionProtection:
                description: deletionProtection is the default for released Applications.
                  Defaults to the hub's setting.
                type: boolean
              dependsOn:
                description: |-
                  dependsOn lists base Spaces and Applications that must be healthy on a cluster, at their newest revision, before this Space installs
                  or upgrades anything there. They leave a cluster after it. Variants inherit the entries of their upstreams.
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
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              enforceWorkflow:
                description: |-
                  enforceWorkflow lets the stages of spec.workflow that have a gate change only through orders that pass it, or by users who may
                  approve or force the stage. Only a base can set it. Defaults to the hub's setting.
                type: boolean
              git:
                description: |-
                  git is a directory that the package follows: each commit that changes its content becomes a published revision. Setting it needs the
                  permission to approve packages.
                properties:
                  branch:
                    description: branch to follow. Defaults to the default branch
                      of the repository.
                    maxLength: 255
                    type: string
                  build:
                    description: build changes the objects if the directory is a kustomization
                      or has manifests.
                    properties:
                      exclude:
                        description: exclude selects objects that are not delivered.
                        items:
                          description: ObjectSelector selects the objects that match
                            all of its fields.
                          minProperties: 1
                          properties:
                            group:
                              description: group is the API group of the objects.
                                By default, all groups match.
                              maxLength: 253
                              type: string
                            kind:
                              description: kind of the objects.
                              maxLength: 63
                              type: string
                            labelSelector:
                              description: labelSelector is a selector such as app=web.
                              maxLength: 1024
                              type: string
                            name:
                              description: name of the object.
                              maxLength: 253
                              type: string
                            namespace:
                              description: namespace as it is written in the objects.
                              maxLength: 63
                              type: string
                          type: object
                        maxItems: 128
                        type: array
                        x-kubernetes-list-type: atomic
                      kustomize:
                        description: |-
                          kustomize is merged into the directory's kustomization, which may then use any file of the repository. A directory without one gets one
                          that lists its manifests and the kustomizations below it.
                        properties:
                          commonAnnotations:
                            additionalProperties:
                              type: string
                            description: commonAnnotations are added to all objects
                              and their pod templates.
                            type: object
                          components:
                            description: components are added to those of the kustomization.
                            items:
                              maxLength: 1024
                              type: string
                            maxItems: 32
                            type: array
                            x-kubernetes-list-type: atomic
                          images:
                            description: images replace the kustomization's entries
                              of the same name, or are added.
                            items:
                              description: KustomizeImage is an entry in the images
                                of a kustomization.
                              properties:
                                digest:
                                  description: digest replaces the tag, unless newTag
                                    is set too.
                                  type: string
                                name:
                                  description: name of the image, without a tag.
                                  type: string
                                newName:
                                  description: newName replaces the name.
                                  type: string
                                newTag:
                                  description: newTag replaces the tag.
                                  type: string
                              required:
                              - name
                              type: object
                            maxItems: 64
                            type: array
                            x-kubernetes-list-type: atomic
                          labels:
                            description: labels are added to all objects.
                            items:
                              description: KustomizeLabels is an entry in the labels
                                of a kustomization.
                              properties:
                                includeSelectors:
                                  description: includeSelectors also adds them to
                                    selectors and pod templates.
                                  type: boolean
                                includeTemplates:
                                  description: includeTemplates also adds them to
                                    pod templates.
                                  type: boolean
                                pairs:
                                  additionalProperties:
                                    type: string
                                  description: pairs are the labels.
                                  type: object
                              required:
                              - pairs
                              type: object
                            maxItems: 8
                            type: array
                            x-kubernetes-list-type: atomic
                          namePrefix:
                            description: namePrefix overrides the kustomization's.
                            maxLength: 200
                            type: string
                          nameSuffix:
                            description: nameSuffix overrides the kustomization's.
                            maxLength: 200
                            type: string
                          namespace:
                            description: namespace is set on all objects.
                            maxLength: 63
                            type: string
                          patches:
                            description: patches are applied after those of the kustomization.
                            items:
                              description: KustomizePatch is an entry in the patches
                                of a kustomization.
                              properties:
                                options:
                                  description: options of a strategic merge patch.
                                  properties:
                                    allowKindChange:
                                      description: allowKindChange gives the target
                                        the kind in the patch.
                                      type: boolean
                                    allowNameChange:
                                      description: allowNameChange gives the target
                                        the name in the patch.
                                      type: boolean
                                  type: object
                                patch:
                                  description: patch is a strategic merge patch or
                                    a JSON 6902 patch, as YAML or JSON.
                                  maxLength: 65536
                                  minLength: 1
                                  type: string
                                target:
                                  description: target selects the objects to patch.
                                    A strategic merge patch without a target applies
                                    to the object that it names.
                                  properties:
                                    annotationSelector:
                                      description: annotationSelector is a selector
                                        of the same form, for annotations.
                                      type: string
                                    group:
                                      description: group of the objects, such as apps.
                                      type: string
                                    kind:
                                      description: kind of the objects.
                                      type: string
                                    labelSelector:
                                      description: labelSelector is a selector such
                                        as app=web.
                                      type: string
                                    name:
                                      description: name of the objects.
                                      type: string
                                    namespace:
                                      description: namespace of the objects. An object
                                        that names none is in the release's target
                                        namespace.
                                      type: string
                                    version:
                                      description: version of the objects, such as
                                        v1.
                                      type: string
                                  type: object
                              required:
                              - patch
                              type: object
                            maxItems: 64
                            type: array
                            x-kubernetes-list-type: atomic
                          replicas:
                            description: replicas take precedence over those of the
                              kustomization.
                            items:
                              description: KustomizeReplicas is an entry in the replicas
                                of a kustomization.
                              properties:
                                count:
                                  description: count of its replicas.
                                  format: int64
                                  minimum: 0
                                  type: integer
                                name:
                                  description: name of the workload.
                                  type: string
                              required:
                              - count
                              - name
                              type: object
                            maxItems: 64
                            type: array
                            x-kubernetes-list-type: atomic
                          resources:
                            description: resources replace those of the kustomization.
                              An entry can be a pattern such as *.yaml or **/prod-*.yaml.
                            items:
                              maxLength: 1024
                              type: string
                            maxItems: 256
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                      variables:
                        additionalProperties:
                          type: string
                        description: |-
                          variables replace ${NAME} in the objects. ${NAME:=default} has a default, and $$ stands for $. Other references stay as they are. The
                          values are stored unencrypted, and can have 4096 bytes each.
                        maxProperties: 256
                        type: object
                    type: object
                  commitStatus:
                    description: commitStatus has the hub set one status for each
                      stage on the commits that change the Space's content.
                    properties:
                      apiURL:
                        description: |-
                          apiURL is the root of the API, such as https://example.com/gitlab/api/v4. Defaults to the provider's usual address on the host of the
                          repository. An address on another host needs a secretRef of its own.
                        maxLength: 1024
                        pattern: ^https?://[^/@?#\s]+(/[^?#\s]*)?$
                        type: string
                      name:
                        description: name of the status, followed by /STAGE for a
                          stage. Defaults to wheelwright/NAMESPACE/SPACE. Set it if
                          several hubs follow the repository.
                        maxLength: 128
                        pattern: ^[A-Za-z0-9]([A-Za-z0-9._/-]*[A-Za-z0-9])?$
                        type: string
                      provider:
                        description: provider is GitHub, GitLab or Gitea, also for
                          a self-hosted server.
                        enum:
                        - GitHub
                        - GitLab
                        - Gitea
                        type: string
                      secretRef:
                        description: secretRef names a Secret with a token or a GitHub
                          App that may set statuses. Defaults to spec.git.secretRef.
                        properties:
                          name:
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - provider
                    type: object
                  dependencies:
                    description: dependencies configures how the hub downloads chart
                      dependencies, remote kustomize bases and the charts of kustomizations.
                    properties:
                      credentials:
                        description: credentials are matched by address. The longest
                          matching url wins.
                        items:
                          description: DependencyCredentials are the credentials for
                            the dependencies at or below an address.
                          properties:
                            secretRef:
                              description: secretRef names a Secret in the Space's
                                namespace, with the same keys as for a Repository.
                              properties:
                                name:
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                              required:
                              - name
                              type: object
                            url:
                              description: url is a scheme, a host and optionally
                                a path, such as https://github.com/example, oci://registry.example.com
                                or ssh://git.example.com.
                              maxLength: 1024
                              pattern: ^(https?|oci|ssh)://[^/@?#\s]+(/[^?#\s]*)?$
                              type: string
                          required:
                          - secretRef
                          - url
                          type: object
                        maxItems: 16
                        type: array
                        x-kubernetes-list-map-keys:
                        - url
                        x-kubernetes-list-type: map
                      repositories:
                        additionalProperties:
                          type: string
                        description: repositories has the URL of each chart repository
                          that a Chart.yaml refers to as @name or alias:name, by name.
                        maxProperties: 32
                        type: object
                    type: object
                  directory:
                    description: directory to deliver. Defaults to the root. A kustomization
                      may refer to other directories of the same repository.
                    maxLength: 1024
                    type: string
                  helm:
                    description: helm configures the release if the directory is a
                      Helm chart, or names a remote chart.
                    properties:
                      chart:
                        description: |-
                          chart is a name in repository, or an oci://host/path/name reference. With it, the directory holds only values files, and
                          without a directory, the hub reads only those that are named.
                        maxLength: 1024
                        pattern: ^[^./]
                        type: string
                      createNamespace:
                        description: createNamespace creates targetNamespace if it
                          is missing. It is never deleted.
                        type: boolean
                      integerValues:
                        description: integerValues are JSON pointers of the numbers
                          that the chart gets as integers, as with helm --set. It
                          gets all others as floats.
                        items:
                          maxLength: 1024
                          pattern: ^/
                          type: string
                        maxItems: 256
                        type: array
                        x-kubernetes-list-type: atomic
                      patches:
                        description: patches change the objects and hooks that the
                          chart renders.
                        items:
                          description: HelmPatch changes the objects and hooks that
                            a chart renders. It has the format of an entry in the
                            patches of a kustomization.
                          properties:
                            optional:
                              description: optional allows the patch to match nothing,
                                which is otherwise an error.
                              type: boolean
                            options:
                              description: options of a strategic merge patch.
                              properties:
                                allowKindChange:
                                  description: allowKindChange gives the target the
                                    kind in the patch.
                                  type: boolean
                                allowNameChange:
                                  description: allowNameChange gives the target the
                                    name in the patch.
                                  type: boolean
                              type: object
                            patch:
                              description: patch is a strategic merge patch or a JSON
                                6902 patch, as YAML or JSON.
                              maxLength: 65536
                              minLength: 1
                              type: string
                            target:
                              description: target selects the objects to patch. A
                                strategic merge patch without a target applies to
                                the object that it names.
                              properties:
                                annotationSelector:
                                  description: annotationSelector is a selector of
                                    the same form, for annotations.
                                  type: string
                                group:
                                  description: group of the objects, such as apps.
                                  type: string
                                kind:
                                  description: kind of the objects.
                                  type: string
                                labelSelector:
                                  description: labelSelector is a selector such as
                                    app=web.
                                  type: string
                                name:
                                  description: name of the objects.
                                  type: string
                                namespace:
                                  description: namespace of the objects. An object
                                    that names none is in the release's target namespace.
                                  type: string
                                version:
                                  description: version of the objects, such as v1.
                                  type: string
                              type: object
                          required:
                          - patch
                          type: object
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                      releaseName:
                        description: releaseName defaults to the name of the Space.
                        maxLength: 53
                        type: string
                      repository:
                        description: repository is the URL of the chart repository.
                        maxLength: 1024
                        type: string
                      takeOver:
                        description: takeOver adopts an existing Helm release of that
                          name.
                        type: boolean
                      targetNamespace:
                        description: |-
                          targetNamespace is the namespace on the clusters that the chart is installed into. Defaults to the namespace of the Application, which
                          keeps the records of the release in any case.
                        maxLength: 63
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        type: string
                      test:
                        description: test runs the chart's tests once for each revision
                          of the release, which is healthy only after they have passed.
                        type: boolean
                      testTimeout:
                        description: testTimeout is the time limit for all tests together.
                          Defaults to 5m.
                        maxLength: 32
                        type: string
                        x-kubernetes-validations:
                        - message: testTimeout must be a duration from 1s to 1h, such
                            as 10m
                          rule: duration(self) >= duration('1s') && duration(self)
                            <= duration('1h')
                      values:
                        description: values take precedence over valuesFiles.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      valuesFiles:
                        description: valuesFiles are files of the same commit, relative
                          to the root of the repository. Later files take precedence.
                        items:
                          maxLength: 1024
                          type: string
                        maxItems: 16
                        type: array
                        x-kubernetes-list-type: atomic
                      version:
                        description: version of the chart, or a range such as 1.x.
                          The hub checks a range at every poll, and publishes a revision
                          for each new match.
                        maxLength: 255
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: chart needs version
                      rule: '!has(self.chart) || has(self.version)'
                    - message: version needs chart
                      rule: '!has(self.version) || has(self.chart)'
                    - message: repository needs chart
                      rule: '!has(self.repository) || has(self.chart)'
                    - message: chart needs repository, or must be an oci:// reference
                      rule: '!has(self.chart) || has(self.repository) || self.chart.startsWith(''oci://'')'
                  poll:
                    description: poll is the interval between checks for new commits.
                      Defaults to 1m.
                    maxLength: 32
                    type: string
                    x-kubernetes-validations:
                    - message: poll must be a duration of at least 1s, such as 30s
                        or 5m
                      rule: duration(self) >= duration('1s')
                  repo:
                    description: repo is the address of the repository, such as https://github.com/example/shop.git
                      or git@github.com:example/shop.git.
                    maxLength: 1024
                    minLength: 1
                    type: string
                  revisionHistoryLimit:
                    description: |-
                      revisionHistoryLimit is how many published revisions are kept, of this Space and of each of its variants. Older ones that the hub made
                      are deleted once no release, variant or open ChangeOrder needs them. Defaults to 20.
                    format: int32
                    maximum: 1000
                    minimum: 2
                    type: integer
                  secretRef:
                    description: secretRef names a Secret with credentials, with the
                      same keys as for a Repository. Read access is enough.
                    properties:
                      name:
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  semver:
                    description: |-
                      semver follows the highest tag in a range, such as ">=1.2.0 <2.0.0" or "1.x", instead of a branch. Tags have the form 1.2.3 or v1.2.3.
                      Prereleases match only a range that names one, such as ">=1.0.0-0".
                    maxLength: 255
                    type: string
                  tagPrefix:
                    description: tagPrefix comes before the version in each tag, such
                      as "shop/" for shop/v1.2.3.
                    maxLength: 255
                    type: string
                required:
                - repo
                type: object
                x-kubernetes-validations:
                - message: set either branch or semver, not both
                  rule: '!has(self.branch) || !has(self.semver)'
                - message: tagPrefix needs semver
                  rule: '!has(self.tagPrefix) || has(self.semver)'
                - message: 'build does not apply to charts: use helm.values and helm.patches'
                  rule: '!has(self.build) || !has(self.helm)'
              healthRules:
                description: healthRules are added to every component that is released,
                  after its own.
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
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
              ignoreFields:
                description: ignoreFields lists fields that others own. It is added
                  to every component that is released, including that of the plain
                  objects.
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
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
              overrides:
                description: |-
                  overrides change the released components and plain objects, on all or some clusters of the target. They apply in this order,
                  after those of an Application in the package.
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
                maxItems: 128
                type: array
                x-kubernetes-list-type: atomic
              package:
                description: package with the configuration of the variant. Its newest
                  published revision is released.
                properties:
                  name:
                    description: name is the packageName of its revisions.
                    maxLength: 120
                    minLength: 1
                    type: string
                  repository:
                    description: repository is the name of the Repository.
                    maxLength: 63
                    minLength: 1
                    type: string
                required:
                - name
                - repository
                type: object
                x-kubernetes-validations:
                - message: 'the package of a Space cannot change: create another Space'
                  rule: self == oldSelf
              path:
                description: |-
                  path is the directory to deliver, such as overlays/prod, relative to the directory of the base. Setting it needs the permission to
                  approve packages.
                maxLength: 1024
                pattern: ^[^/]
                type: string
              paused:
                description: |-
                  paused holds this Space and its variants: they release no revision and no edit, and their rollouts and removals stop. Revisions
                  are still published. Under an enforced workflow, changing it needs no approver.
                type: boolean
              proposedBy:
                description: |-
                  proposedBy is the user who sets git or cloneUpstream, and counts as the proposer of the resulting revisions. It is required if the
                  Repository's approvalPolicy is SecondPerson.
                maxLength: 253
                type: string
              removalLimit:
                anyOf:
                - type: integer
                - type: string
                description: removalLimit is the default for released Applications.
                x-kubernetes-int-or-string: true
                x-kubernetes-validations:
                - message: removalLimit must be a number of clusters, or a percentage
                    such as 10%
                  rule: 'type(self) == int ? self >= 0 && self <= 2147483647 : self.matches(''^(100|[1-9]?[0-9])%$'')'
              secrets:
                description: |-
                  secrets of the target namespace on the hub that the package can use. Released Applications that list none get all of them, and
                  others can list only these. To change the spec, you must be allowed to get each of them.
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
                  serviceAccountName is set on the released Applications. With target.hub, it is the account in this namespace that applies
                  the objects, and you must be allowed to impersonate it.
                maxLength: 253
                type: string
              target:
                description: target selects the clusters that the package is delivered
                  to, as in an Application. A package without a target is not delivered.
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
              targetNamespace:
                description: |-
                  targetNamespace is the namespace, on the hub and on the clusters, that the package is delivered to. It must exist on the hub. Defaults to
                  the namespace of the Space.
                maxLength: 63
                type: string
              upstream:
                description: upstream is the Space that this one takes changes from.
                  A Space without one is the base of its component.
                maxLength: 45
                type: string
              valuesFiles:
                description: |-
                  valuesFiles are values for the package's Helm chart, relative to the directory of the base. Later files take precedence. A name can have
                  ${name} and ${labels.KEY}, which stand for values of each cluster, and the prefix optional: if the file need not exist. Setting it needs
                  the permission to approve packages.
                items:
                  maxLength: 1024
                  pattern: ^[^/]
                  type: string
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              workflow:
                description: workflow is the ChangeWorkflow of orders that name this
                  Space in spec.workflow. Changing it requires the permission to approve
                  packages.
                properties:
                  final:
                    description: final defines when a change is complete.
                    properties:
                      checks:
                        description: checks are Prometheus queries about the Spaces
                          of the last stage, which must stay within thresholds during
                          the soak.
                        items:
                          description: Check is a Prometheus query that must stay
                            within thresholds during a soak. It is measured for each
                            Space that soaks.
                          properties:
                            failureLimit:
                              description: failureLimit is how many measurements may
                                be outside the thresholds. Defaults to 0.
                              format: int32
                              maximum: 1000
                              minimum: 0
                              type: integer
                            interval:
                              description: interval between measurements, and before
                                the first one. Defaults to 1m, or to the soak if that
                                is shorter.
                              pattern: ^([0-9]{1,5}(\.[0-9]{1,9})?(ms|s|m|h)){1,3}$
                              type: string
                            max:
                              description: max is the highest value that passes.
                              type: number
                            min:
                              description: min is the lowest value that passes. Set
                                min, max or both.
                              type: number
                            name:
                              description: name identifies the check in statuses and
                                records.
                              maxLength: 63
                              type: string
                            query:
                              description: |-
                                query is an instant query in PromQL that returns a scalar or a vector. Inside double-quoted strings, {{ space }}, {{ namespace }} and
                                {{ labels.KEY }} are replaced by the name, the target namespace and a label of the Space. {{ interval }} is the interval, for use as a range.
                              maxLength: 2000
                              type: string
                            server:
                              description: server is the name of one of the hub's
                                Prometheus servers. It can be omitted if the hub has
                                only one.
                              maxLength: 63
                              type: string
                          required:
                          - name
                          - query
                          type: object
                        maxItems: 10
                        type: array
                        x-kubernetes-list-type: atomic
                      prerequisites:
                        description: prerequisites of the Spaces in the last stage.
                        items:
                          description: |-
                            Prerequisite is a condition that every Space of a stage must meet before the next stage starts. Having the change is
                            always required.
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      soak:
                        description: soak is how long the Spaces of the last stage
                          must have been healthy.
                        pattern: ^([0-9]{1,5}(\.[0-9]{1,9})?(ms|s|m|h)){1,3}$
                        type: string
                    type: object
                  stages:
                    description: stages that a change moves through, in order.
                    items:
                      description: WorkflowStage is a set of Spaces that get a change
                        at the same time.
                      properties:
                        approvals:
                          description: approvals is how many users must approve the
                            stage.
                          format: int32
                          type: integer
                        checks:
                          description: |-
                            checks are Prometheus queries about the previous stage's Spaces, which must stay within thresholds during the
                            soak.
                          items:
                            description: Check is a Prometheus query that must stay
                              within thresholds during a soak. It is measured for
                              each Space that soaks.
                            properties:
                              failureLimit:
                                description: failureLimit is how many measurements
                                  may be outside the thresholds. Defaults to 0.
                                format: int32
                                maximum: 1000
                                minimum: 0
                                type: integer
                              interval:
                                description: interval between measurements, and before
                                  the first one. Defaults to 1m, or to the soak if
                                  that is shorter.
                                pattern: ^([0-9]{1,5}(\.[0-9]{1,9})?(ms|s|m|h)){1,3}$
                                type: string
                              max:
                                description: max is the highest value that passes.
                                type: number
                              min:
                                description: min is the lowest value that passes.
                                  Set min, max or both.
                                type: number
                              name:
                                description: name identifies the check in statuses
                                  and records.
                                maxLength: 63
                                type: string
                              query:
                                description: |-
                                  query is an instant query in PromQL that returns a scalar or a vector. Inside double-quoted strings, {{ space }}, {{ namespace }} and
                                  {{ labels.KEY }} are replaced by the name, the target namespace and a label of the Space. {{ interval }} is the interval, for use as a range.
                                maxLength: 2000
                                type: string
                              server:
                                description: server is the name of one of the hub's
                                  Prometheus servers. It can be omitted if the hub
                                  has only one.
                                maxLength: 63
                                type: string
                            required:
                            - name
                            - query
                            type: object
                          maxItems: 10
                          type: array
                          x-kubernetes-list-type: atomic
                        maxConcurrency:
                          anyOf:
                          - type: integer
                          - type: string
                          description: maxConcurrency is how many Spaces of the stage
                            can be in progress at a time, as a number or a percentage.
                            Defaults to all.
                          x-kubernetes-int-or-string: true
                        maxFailures:
                          anyOf:
                          - type: integer
                          - type: string
                          description: |-
                            maxFailures is how many Spaces of the stage can fail, as a number or a percentage. If more are not healthy with the change, no others begin. The
                            next stage begins without those that fail. Defaults to 0.
                          x-kubernetes-int-or-string: true
                        name:
                          type: string
                        offline:
                          description: offline is Hold or Owe. Defaults to Hold.
                          type: string
                        onFailure:
                          description: |-
                            onFailure is Stop or Rollback. Defaults to Stop. Rollback applies if the stage's Spaces are unhealthy with the
                            change or fail a check, and to the previous stage if one of this stage's checks fails. The stage must then be
                            healthy before the order continues.
                          type: string
                        overrides:
                          description: overrides are added to those of the base in
                            that variant.
                          items:
                            description: Override changes components on some clusters.
                              Without clusters and clusterSelector, it applies to
                              all selected clusters.
                            properties:
                              clusterSelector:
                                description: clusterSelector selects ManagedClusters
                                  by label.
                                properties:
                                  matchExpressions:
                                    description: matchExpressions is a list of label
                                      selector requirements. The requirements are
                                      ANDed.
                                    items:
                                      description: |-
                                        A label selector requirement is a selector that contains values, a key, and an operator that
                                        relates the key and values.
                                      properties:
                                        key:
                                          description: key is the label key that the
                                            selector applies to.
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
                                  It does not add them to the placement.
                                items:
                                  maxLength: 63
                                  minLength: 1
                                  type: string
                                maxItems: 5000
                                minItems: 1
                                type: array
                                x-kubernetes-list-type: set
                              components:
                                description: components to change. In a Space, the
                                  component of a package that is a Helm chart is named
                                  chart.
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
                                      description: patch is a JSON patch (RFC 6902)
                                        of the properties. It is applied after the
                                        merge, and can change single list entries.
                                      items:
                                        description: PatchOperation is one operation
                                          of a JSON patch (RFC 6902).
                                        properties:
                                          from:
                                            description: from is the source of move
                                              and copy, as a JSON pointer.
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
                                            description: value for add, replace and
                                              test. It can be a from* directive.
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
                                        description: TraitOverride changes, adds or
                                          removes one trait of a component.
                                        properties:
                                          disabled:
                                            description: disabled removes the trait
                                              on these clusters. A later override
                                              can set it to false.
                                            type: boolean
                                          patch:
                                            description: patch is a JSON patch (RFC
                                              6902) of the trait's properties. It
                                              is applied after the merge.
                                            items:
                                              description: PatchOperation is one operation
                                                of a JSON patch (RFC 6902).
                                              properties:
                                                from:
                                                  description: from is the source
                                                    of move and copy, as a JSON pointer.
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
                                                  description: path is a JSON pointer,
                                                    such as /env/0/value.
                                                  maxLength: 1024
                                                  pattern: ^/
                                                  type: string
                                                value:
                                                  description: value for add, replace
                                                    and test. It can be a from* directive.
                                                  x-kubernetes-preserve-unknown-fields: true
                                              required:
                                              - op
                                              - path
                                              type: object
                                            maxItems: 64
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          properties:
                                            description: properties are merged into
                                              those of the trait as in RFC 7396.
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
                                description: objects changes the plain Kubernetes
                                  objects of a Space's package, by kind and name.
                                items:
                                  description: ObjectOverride changes one plain Kubernetes
                                    object of a package.
                                  properties:
                                    disabled:
                                      description: disabled removes the object from
                                        these clusters. A later override can set it
                                        to false.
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
                                      description: namespace as it is written in the
                                        object. Without it, all objects of that kind
                                        and name are changed.
                                      maxLength: 63
                                      type: string
                                    patch:
                                      description: patch is a JSON patch (RFC 6902)
                                        of the object. It is applied after the merge.
                                      items:
                                        description: PatchOperation is one operation
                                          of a JSON patch (RFC 6902).
                                        properties:
                                          from:
                                            description: from is the source of move
                                              and copy, as a JSON pointer.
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
                                            description: value for add, replace and
                                              test. It can be a from* directive.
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
                            - message: an override takes clusters or clusterSelector,
                                not both
                              rule: '!has(self.clusters) || !has(self.clusterSelector)'
                            - message: an override needs components or objects
                              rule: has(self.components) || has(self.objects)
                          maxItems: 128
                          type: array
                          x-kubernetes-list-type: atomic
                        path:
                          description: path is the spec.path of that variant.
                          maxLength: 1024
                          pattern: ^[^/]
                          type: string
                        prerequisites:
                          description: prerequisites that the previous stage's Spaces
                            must meet.
                          items:
                            description: |-
                              Prerequisite is a condition that every Space of a stage must meet before the next stage starts. Having the change is
                              always required.
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        soak:
                          description: soak is how long the previous stage's Spaces
                            must have been healthy.
                          type: string
                        target:
                          description: |-
                            target has the hub create and own the stage's only Space, a variant named BASE-STAGE, which delivers to these clusters. Only the
                            spec.workflow of a base can set it.
                          properties:
                            clusterSelector:
                              description: clusterSelector selects ManagedClusters
                                by label.
                              properties:
                                matchExpressions:
                                  description: matchExpressions is a list of label
                                    selector requirements. The requirements are ANDed.
                                  items:
                                    description: |-
                                      A label selector requirement is a selector that contains values, a key, and an operator that
                                      relates the key and values.
                                    properties:
                                      key:
                                        description: key is the label key that the
                                          selector applies to.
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
                            placementRef:
                              description: placementRef refers to an OCM Placement
                                in the target namespace.
                              properties:
                                name:
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                              required:
                              - name
                              type: object
                            rolloutStrategy:
                              description: rolloutStrategy is as in a Space's target.
                                It is validated when the hub writes the variant.
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-validations:
                          - message: target takes exactly one of clusters, clusterSelector
                              or placementRef
                            rule: 'has(self.clusters) ? !has(self.clusterSelector)
                              && !has(self.placementRef) : has(self.clusterSelector)
                              != has(self.placementRef)'
                        valuesFiles:
                          description: valuesFiles are the spec.valuesFiles of that
                            variant.
                          items:
                            maxLength: 1024
                            pattern: ^[^/]
                            type: string
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: atomic
                        whereSpace:
                          description: whereSpace selects the Spaces, such as Labels.Stage
                            = 'Production'. It is required unless the stage has a
                            target.
                          type: string
                      required:
                      - name
                      type: object
                    maxItems: 32
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: atomic
                    x-kubernetes-validations:
                    - message: soak must be a duration such as 30s or 5m
                      rule: self.all(s, !has(s.soak) || duration(s.soak) >= duration('0s'))
                    - message: approvals must be between 0 and 50
                      rule: self.all(s, !has(s.approvals) || (s.approvals >= 0 &&
                        s.approvals <= 50))
                    - message: maxConcurrency must be a positive number or a percentage
                      rule: self.all(s, !has(s.maxConcurrency) || type(s.maxConcurrency)
                        != int || (s.maxConcurrency > 0 && s.maxConcurrency <= 2147483647))
                    - message: maxFailures must be a number or a percentage
                      rule: self.all(s, !has(s.maxFailures) || type(s.maxFailures)
                        != int || (s.maxFailures >= 0 && s.maxFailures <= 2147483647))
                required:
                - stages
                type: object
            required:
            - package
            type: object
            x-kubernetes-validations:
            - message: a Space takes its changes from either git or upstream, not
                both
              rule: '!has(self.git) || !has(self.upstream)'
            - message: cloneUpstream needs upstream
              rule: '!has(self.cloneUpstream) || !self.cloneUpstream || has(self.upstream)'
            - message: dependsOn orders deliveries to clusters, so a Space that targets
                the hub cannot have it
              rule: '!has(self.dependsOn) || !self.?target.?hub.orValue(false)'
            - message: 'a Space that targets the hub cannot have git.build: use a
                kustomization'
              rule: '!self.?git.?build.hasValue() || !self.?target.?hub.orValue(false)'
          status:
            default:
              observedGeneration: -1
            description: SpaceStatus is the observed state of a Space.
            properties:
              automaticOrders:
                description: automaticOrders is the state of spec.automaticOrders.
                properties:
                  comparison:
                    description: comparison shows if the newest revision undoes the
                      change of the running order.
                    properties:
                      orderUID:
                        description: orderUID is the UID of the order. It is empty
                          if no order of an earlier revision runs.
                        type: string
                      packageRevisionUID:
                        description: packageRevisionUID is the UID of the newest revision.
                        type: string
                      undone:
                        description: undone says what the revision undoes, if anything.
                        type: string
                      withdrawn:
                        description: withdrawn is true if the order must end for that
                          reason.
                        type: boolean
                    required:
                    - packageRevisionUID
                    type: object
                  contents:
                    description: contents is the hash of that revision's files.
                    type: string
                  failedContents:
                    description: |-
                      failedContents are the hashes of the contents that were aborted or rolled back since an order last completed, at most 20. They get no further
                      automatic order.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  message:
                    description: message says why the newest revision has no order,
                      if it has none.
                    type: string
                  order:
                    description: order is the name of the ChangeOrder for the newest
                      revision that has had one.
                    type: string
                  packageRevisionUID:
                    description: packageRevisionUID is the UID of that revision.
                    type: string
                  pending:
                    description: pending is the PackageRevision that gets the next
                      order.
                    type: string
                  uncloned:
                    description: uncloned names a variant that the hub has yet to
                      create or clone. No order is created until it has.
                    type: string
                type: object
              cannotApply:
                description: cannotApply is true while a cluster reports that it cannot
                  apply the release.
                type: boolean
              closedWindows:
                description: closedWindows hold the Space until they open, even if
                  its labels change. The hub sets them under an enforced workflow.
                items:
                  description: ClosedWindow is a ChangeWindow that selected a Space
                    while it was closed.
                  properties:
                    name:
                      type: string
                    whereSpace:
                      description: whereSpace is its selector at that time. An edit
                        reevaluates the selection.
                      type: string
                  required:
                  - name
                  - whereSpace
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              clusters:
                description: clusters of the target.
                properties:
                  desired:
                    description: desired is how many clusters are selected.
                    format: int32
                    type: integer
                  failed:
                    format: int32
                    type: integer
                  healthy:
                    format: int32
                    type: integer
                  offline:
                    description: offline clusters are unreachable. They get the release
                      when they return.
                    format: int32
                    type: integer
                  progressing:
                    format: int32
                    type: integer
                  waiting:
                    description: waiting clusters keep their previous content.
                    format: int32
                    type: integer
                type: object
              commitStatus:
                description: commitStatus records the statuses of spec.git.commitStatus.
                  The condition CommitStatusSent reports failures to send them.
                properties:
                  commits:
                    description: commits are the recent commits that changed the Space's
                      content, oldest first.
                    items:
                      description: ReportedCommit is a commit and its statuses.
                      properties:
                        id:
                          description: id is the full hash of the commit.
                          type: string
                        packageRevision:
                          description: packageRevision has the commit's content. It
                            is empty if the commit could not be read as a package.
                          type: string
                        ref:
                          description: ref is the branch or tag that was followed.
                          type: string
                        statuses:
                          description: statuses has one entry for each stage.
                          items:
                            description: CommitStatus is the status of a commit in
                              one stage.
                            properties:
                              description:
                                description: description is the text that the git
                                  host shows.
                                type: string
                              refusal:
                                description: refusal is the git host's answer if it
                                  has refused this status as invalid. It is sent again
                                  when it or the Space's spec changes.
                                type: string
                              sentTime:
                                description: sentTime is when the git host accepted
                                  this state and description. It is absent until then.
                                format: date-time
                                type: string
                              stage:
                                description: stage is empty for the target of the
                                  Space itself.
                                type: string
                              state:
                                description: state is Pending, Success, Failure or
                                  Canceled.
                                type: string
                            required:
                            - description
                            - state
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                      required:
                      - id
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  name:
                    description: name of the statuses, without the stage.
                    type: string
                  repo:
                    description: repo is the repository of the commits.
                    type: string
                  retryTime:
                    description: retryTime is when the hub sends again after a failure
                      or a rate limit.
                    format: date-time
                    type: string
                required:
                - name
                - repo
                type: object
              conditions:
                description: |-
                  conditions are Ready, and Removing while clusters are about to lose workloads. The release is Synced if it is on
                  all clusters, Succeeded if it has been healthy on all of them, and Healthy if it is now; see lastTransitionTime
                  for since when. SourceReady is present with spec.git or spec.cloneUpstream, and VariantsReady if stages have
                  targets.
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
              dependsOn:
                description: dependsOn are the dependencies of the release, including
                  the inherited ones.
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
                type: array
                x-kubernetes-list-type: atomic
              driftPause:
                description: driftPause is set while clusters do not repair the drift
                  of its Applications.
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
              git:
                description: git is the last commit that was read, if the Space follows
                  git.
                properties:
                  commit:
                    description: commit that ref pointed to.
                    type: string
                  dependencies:
                    description: dependencies are the downloads that completed the
                      last valid commit, with what each version, range, tag or branch
                      resolved to.
                    items:
                      description: Dependency records one download that completed
                        a package.
                      properties:
                        digest:
                          description: digest of the chart's archive, or of the file.
                          type: string
                        followed:
                          description: followed is true for a range or a branch. The
                            hub checks it at every poll, and publishes a revision
                            when it resolves differently.
                          type: boolean
                        name:
                          description: name of the chart.
                          type: string
                        requested:
                          description: requested is the version or range of a chart,
                            or the git ref.
                          type: string
                        resolved:
                          description: resolved is the version of the chart, or the
                            commit.
                          type: string
                        type:
                          description: type is Chart, Git or File.
                          type: string
                        url:
                          description: url of the chart repository, the registry,
                            the git repository or the file.
                          type: string
                      required:
                      - type
                      - url
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  failedCommit:
                    description: failedCommit is a newer commit whose files or dependencies
                      cannot be downloaded. The hub keeps trying.
                    type: string
                  lastHandledFetch:
                    description: lastHandledFetch is the value of the annotation change.wheelwright.dev/fetch
                      at the last fetch.
                    type: string
                  packageRevision:
                    description: |-
                      packageRevision has the content of that commit. It comes from an earlier commit if the content is the same, and is empty if the
                      commit cannot be read as a package.
                    type: string
                  parts:
                    description: parts is a hash of the paths and values files that
                      the commit was read for.
                    type: string
                  ref:
                    description: ref is the branch or tag, such as refs/heads/main.
                    type: string
                  skipped:
                    description: |-
                      skipped lists the files of that commit's directory that are left out of the package, with one entry for each reason. The revision's
                      status.notDelivered lists those that are in the package and are not delivered.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              healthGaps:
                description: healthGaps is set if the release has lost its health
                  briefly, such as during a scale-up.
                properties:
                  healthySince:
                    description: healthySince is when the release became healthy,
                      before the first gap.
                    format: date-time
                    type: string
                  offline:
                    description: offline is true if some clusters were offline before
                      the gaps.
                    type: boolean
                  seconds:
                    description: seconds is the total length of the gaps that have
                      ended. It does not count toward a soak.
                    format: int64
                    type: integer
                required:
                - healthySince
                type: object
              hub:
                description: hub is what a Space with target.hub has applied.
                properties:
                  lastHandledFetch:
                    description: lastHandledFetch is the status.git.lastHandledFetch
                      that the conditions have caught up with.
                    type: string
                  objects:
                    description: objects of the release, in the order in which they
                      are applied.
                    items:
                      description: HubObject names an object on the hub.
                      properties:
                        kind:
                          type: string
                        name:
                          type: string
                        namespace:
                          type: string
                      required:
                      - kind
                      - name
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              lastPushTime:
                description: lastPushTime is when a webhook last announced a push.
                  It is set on only one of the Spaces that follow the repository,
                  and all of them fetch.
                format: date-time
                type: string
              objects:
                description: objects of the release.
                items:
                  description: ReleasedObject is an object on the hub that a release
                    consists of.
                  properties:
                    generation:
                      description: generation of the object after the hub's last write.
                      format: int64
                      type: integer
                    kind:
                      type: string
                    name:
                      type: string
                    paused:
                      description: paused means that the package itself has the annotation
                        that pauses a ValdOperatorRelease.
                      type: boolean
                    uid:
                      description: |-
                        UID is a type that holds unique ID values, including UUIDs.  Because we
                        don't ONLY use UUIDs, this is an alias to string.  Being a type captures
                        intent and helps make sure that UIDs and names do not get conflated.
                      type: string
                  required:
                  - generation
                  - kind
                  - name
                  - uid
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              observedGeneration:
                format: int64
                type: integer
              pause:
                description: pause is set while spec.paused of this Space or of an
                  upstream holds it.
                properties:
                  since:
                    description: since is when the hub began to hold the Space.
                    format: date-time
                    type: string
                  space:
                    description: space has spec.paused. It is this Space, or the nearest
                      upstream that has it.
                    type: string
                required:
                - since
                - space
                type: object
              pendingRemovals:
                description: pendingRemovals are those of its Applications, or the
                  objects on the hub whose deletion waits for confirmation.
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
                type: array
                x-kubernetes-list-type: atomic
              pendingRevision:
                description: pendingRevision is the number of the newest published
                  revision, if that is not released. The condition Ready says why.
                format: int64
                type: integer
              protection:
                description: protection is set if the spec.workflow of the Space's
                  base has a stage with a gate.
                properties:
                  base:
                    description: base is the Space that declares the workflow.
                    type: string
                  enforced:
                    description: enforced is the base's spec.enforceWorkflow, or else
                      the hub's default.
                    type: boolean
                  gated:
                    description: gated is true if a stage with a gate selects this
                      Space, or one that takes its changes from this variant.
                    type: boolean
                  recorded:
                    description: recorded is the state up to which the hub has written
                      ChangeRecords.
                    properties:
                      changedAt:
                        description: changedAt is the value of the annotation change.wheelwright.dev/changed-at.
                        type: string
                      edits:
                        description: edits is how many were recorded.
                        format: int64
                        type: integer
                      fields:
                        additionalProperties:
                          type: string
                        description: fields has a hash of each protected field that
                          is set.
                        type: object
                      revision:
                        description: revision is the newest published revision.
                        format: int64
                        type: integer
                    type: object
                  stage:
                    description: stage that selects the Space.
                    type: string
                  stages:
                    description: |-
                      stages whose approvers can make protected edits: the stages that make the Space gated. For the base and for other variants, they are
                      all stages that have a gate.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  trustedRevision:
                    description: trustedRevision is the revision that the Space had
                      when it became protected. Later ones must pass the gate, or
                      be forced.
                    format: int64
                    type: integer
                required:
                - base
                - stages
                type: object
              release:
                description: release that is delivered.
                properties:
                  contents:
                    description: contents is the name of the PackageRevisionResources
                      with its files, which never change.
                    type: string
                  generation:
                    description: generation of the Space at release time.
                    format: int64
                    type: integer
                  hash:
                    description: hash identifies what the selected clusters get.
                    type: string
                  ordered:
                    description: ordered is true if sync waves, hooks and the order
                      of charts apply to it. It is false for a revision that an older
                      hub released.
                    type: boolean
                  packageRevision:
                    description: packageRevision is its name.
                    type: string
                  paused:
                    description: paused is true while the rollout to more clusters
                      is on hold.
                    type: boolean
                  restores:
                    description: restores is the number of the earlier revision whose
                      files it has, if wheel rollout undo published it.
                    format: int64
                    type: integer
                  revision:
                    description: revision is its number.
                    format: int64
                    type: integer
                  rolledBack:
                    description: rolledBack is true if a ChangeOrder published it
                      to roll a change back.
                    type: boolean
                  time:
                    description: time when the delivery began.
                    format: date-time
                    type: string
                  uid:
                    description: uid of the PackageRevision. Its name and number can
                      be reused.
                    type: string
                  unchangedSince:
                    description: unchangedSince is the number of an earlier revision,
                      since which every release has had this hash.
                    format: int64
                    type: integer
                required:
                - contents
                - generation
                - packageRevision
                - revision
                - time
                type: object
              unhealthyApplication:
                description: unhealthyApplication is the Application of the release
                  that the condition Ready is about, if it is about one.
                type: string
              versions:
                description: |-
                  versions has the chart versions, commit and images of the release, followed by those of earlier releases that clusters may still
                  run. It has at most 8 entries.
                items:
                  description: ReleaseVersion describes a release by its charts, commit
                    and images. It is only informational.
                  properties:
                    applications:
                      additionalProperties:
                        format: int64
                        type: integer
                      description: applications has the revision that each of its
                        Applications had with it, by name.
                      type: object
                    baseRevision:
                      description: |-
                        baseRevision is the revision of the base Space that it derives from, which is the number that wheel deploy printed. It is absent
                        if that revision cannot be found.
                      format: int64
                      type: integer
                    charts:
                      description: charts that its components install, at most 16.
                      items:
                        description: ChartVersion identifies a Helm chart.
                        properties:
                          appVersion:
                            description: appVersion is the version of the application
                              that the chart installs.
                            type: string
                          name:
                            description: name of the chart.
                            type: string
                          version:
                            description: version of the chart.
                            type: string
                        required:
                        - name
                        type: object
                      type: array
                      x-kubernetes-list-type: atomic
                    commit:
                      description: commit is the git commit that introduced its content.
                      type: string
                    hash:
                      description: hash of the release.
                      type: string
                    images:
                      description: images of its containers on the clusters that were
                        selected when it was released, at most 32.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    incomplete:
                      description: incomplete says why charts or images may be missing
                        from these lists.
                      type: string
                    ref:
                      description: ref is the branch or tag of that commit, such as
                        refs/heads/main.
                      type: string
                    revision:
                      description: revision is the number of the released revision
                        in the Space's own package.
                      format: int64
                      type: integer
                    uid:
                      description: uid of that PackageRevision.
                      type: string
                  required:
                  - revision
                  type: object
                type: array
                x-kubernetes-list-type: atomic
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: the name of a Space must have at most 45 characters, because it
            prefixes the names of its Applications
          rule: size(self.metadata.name) <= 45
        - message: a Space cannot take changes from itself
          rule: '!has(self.spec.upstream) || self.spec.upstream != self.metadata.name'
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.18.0
  name: packagerevisionresources.package.wheelwright.dev
spec:
  group: package.wheelwright.dev
  names:
    categories:
    - wheelwright
    kind: PackageRevisionResources
    listKind: PackageRevisionResourcesList
    plural: packagerevisionresources
    singular: packagerevisionresources
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          PackageRevisionResources holds the files of a package revision. It never changes. To change a draft, create a PackageRevisionResources
          whose name begins with push-, and name it in spec.resources of the PackageRevision.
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
            description: PackageRevisionResourcesSpec is one state of a package's
              files.
            properties:
              archive:
                description: archive is the same map as gzipped JSON, in base64. Large
                  packages and those with binary files are a zstd-compressed tar archive
                  instead.
                maxLength: 1500000
                type: string
              chunks:
                description: chunks is set if the archive is too large for one object.
                  archive is then a placeholder that clients without chunk support
                  reject.
                properties:
                  digests:
                    description: digests are the SHA-256 digests of the chunks, in
                      order.
                    items:
                      maxLength: 64
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                  id:
                    description: id distinguishes these chunks from those of deleted
                      contents that had the same name.
                    maxLength: 64
                    type: string
                required:
                - digests
                type: object
              renderStatus:
                description: renderStatus is the result of rendering the files.
                properties:
                  error:
                    description: error is why the package could not be rendered.
                    type: string
                  result:
                    description: result of each function, up to the first one that
                      failed.
                    properties:
                      exitCode:
                        description: exitCode is 0 if every function succeeded.
                        format: int32
                        type: integer
                      items:
                        items:
                          description: FunctionResult is what one function reported.
                          properties:
                            exitCode:
                              format: int32
                              type: integer
                            image:
                              description: image of the function.
                              type: string
                            results:
                              items:
                                description: ResultItem is one finding of a function.
                                properties:
                                  field:
                                    description: ResultField is the field that a finding
                                      is about.
                                    properties:
                                      path:
                                        type: string
                                    required:
                                    - path
                                    type: object
                                  file:
                                    description: ResultFile is the file that a finding
                                      is about.
                                    properties:
                                      index:
                                        format: int32
                                        type: integer
                                      path:
                                        type: string
                                    required:
                                    - path
                                    type: object
                                  message:
                                    type: string
                                  resourceRef:
                                    description: ResourceRef names an object of the
                                      package.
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
                                  severity:
                                    description: severity is error, warning or info.
                                    type: string
                                required:
                                - message
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            stderr:
                              description: stderr is what the function wrote before
                                it failed.
                              type: string
                          required:
                          - image
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                type: object
              resources:
                additionalProperties:
                  type: string
                description: resources are the files by path, for contents that are
                  written by hand. Larger packages need archive.
                maxProperties: 2000
                type: object
            type: object
            x-kubernetes-validations:
            - message: 'contents never change: create another PackageRevisionResources
                and name it in spec.resources of the PackageRevision'
              rule: self == oldSelf
            - message: the files must be in exactly one of resources and archive
              rule: has(self.resources) != has(self.archive)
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
  name: packagerevisions.package.wheelwright.dev
spec:
  group: package.wheelwright.dev
  names:
    categories:
    - wheelwright
    kind: PackageRevision
    listKind: PackageRevisionList
    plural: packagerevisions
    shortNames:
    - pkgrev
    singular: packagerevision
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.packageName
      name: Package
      type: string
    - jsonPath: .spec.workspaceName
      name: Workspace
      type: string
    - jsonPath: .status.revision
      name: Revision
      type: integer
    - jsonPath: .status.lifecycle
      name: Lifecycle
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .spec.repository
      name: Repository
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: PackageRevision is one revision of a package of configuration.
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
            description: PackageRevisionSpec is the desired state of a PackageRevision.
            properties:
              approval:
                description: approval records the review. It is set together with
                  the lifecycle Published.
                properties:
                  by:
                    description: by is the approving user.
                    maxLength: 253
                    minLength: 1
                    type: string
                  forcedStages:
                    description: |-
                      forcedStages are the stages whose gates the user skips, which requires the verb force on each. They must include
                      status.protection.stages of the Spaces.
                    items:
                      maxLength: 63
                      type: string
                    maxItems: 64
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                  resources:
                    description: resources is the reviewed status.resources.
                    maxLength: 253
                    minLength: 1
                    type: string
                  spaces:
                    description: |-
                      spaces are the UIDs of the protected Spaces that may release the revision. The hub sets them when a ChangeOrder has passed their gate.
                      Users can set them only together with forcedStages.
                    items:
                      description: |-
                        UID is a type that holds unique ID values, including UUIDs.  Because we
                        don't ONLY use UUIDs, this is an alias to string.  Being a type captures
                        intent and helps make sure that UIDs and names do not get conflated.
                      type: string
                    maxItems: 5000
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - by
                - resources
                type: object
              commit:
                description: commit that the files were read from, if the package
                  follows git. Only the hub sets it.
                properties:
                  author:
                    description: author is the name and email address in the commit.
                      Git does not verify them.
                    type: string
                  contentHash:
                    description: contentHash identifies the files that were read,
                      before the package's functions ran.
                    type: string
                  id:
                    description: id is the full hash of the commit.
                    type: string
                  ref:
                    description: ref is the branch or tag that was followed, such
                      as refs/heads/main.
                    type: string
                  repo:
                    description: repo is the address of the repository.
                    type: string
                  subject:
                    description: subject is the first line of the commit message.
                    type: string
                  time:
                    description: time is the commit date.
                    format: date-time
                    type: string
                    x-kubernetes-validations:
                    - message: time must be a time such as 2026-01-31T09:30:00Z
                      rule: self >= timestamp('0001-01-01T00:00:00Z')
                required:
                - contentHash
                - id
                - ref
                - repo
                type: object
              lifecycle:
                default: Draft
                description: lifecycle is the desired state.
                enum:
                - Draft
                - Proposed
                - Published
                - DeletionProposed
                type: string
              onRenderFailure:
                default: Refuse
                description: onRenderFailure is what happens to pushed contents whose
                  functions fail.
                enum:
                - Refuse
                - Keep
                type: string
              packageName:
                description: packageName is the path of the package in the repository,
                  such as databases/postgres.
                maxLength: 120
                type: string
                x-kubernetes-validations:
                - message: packageName must consist of lower-case letters, digits
                    and '-', with '/' between folders
                  rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?(/[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
              proposedBy:
                description: proposedBy is the user who proposes the revision. It
                  is set together with the lifecycle Proposed.
                maxLength: 253
                type: string
              repository:
                description: repository is the name of the Repository, in the same
                  namespace.
                maxLength: 63
                minLength: 1
                type: string
              resources:
                description: resources is the name of a PackageRevisionResources whose
                  files replace those of the draft.
                maxLength: 253
                type: string
              tasks:
                description: |-
                  tasks build the contents, in order. The first one is init, clone, edit or upgrade. Tasks that have run are
                  immutable.
                items:
                  description: Task is one step in building a package revision. Tasks
                    run in order, each once. The first error stops the run.
                  properties:
                    clone:
                      description: clone copies a package, and records its upstream
                        for later upgrades.
                      properties:
                        upstreamRef:
                          description: upstreamRef is the package to copy.
                          properties:
                            git:
                              description: git is a folder in a git repository.
                              properties:
                                directory:
                                  description: directory of the package in the repository.
                                    Defaults to the whole repository.
                                  type: string
                                ref:
                                  description: ref is a branch, a tag or a commit.
                                  minLength: 1
                                  type: string
                                repo:
                                  description: repo is the address of the repository,
                                    such as https://github.com/example/blueprints.git.
                                  minLength: 1
                                  type: string
                                secretRef:
                                  description: 'secretRef refers to the credentials:
                                    username and password, bearerToken, or ssh-privatekey
                                    and known_hosts; optionally ca.crt.'
                                  properties:
                                    name:
                                      maxLength: 253
                                      minLength: 1
                                      type: string
                                  required:
                                  - name
                                  type: object
                              required:
                              - ref
                              - repo
                              type: object
                            upstreamRef:
                              description: upstreamRef is a published PackageRevision
                                in the same namespace.
                              properties:
                                name:
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                              required:
                              - name
                              type: object
                          type: object
                          x-kubernetes-validations:
                          - message: name exactly one of upstreamRef and git
                            rule: has(self.upstreamRef) != has(self.git)
                      required:
                      - upstreamRef
                      type: object
                    edit:
                      description: edit starts a new revision from another revision
                        of the same package.
                      properties:
                        sourceRef:
                          description: sourceRef is a published revision of the same
                            package.
                          properties:
                            name:
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - name
                          type: object
                      required:
                      - sourceRef
                      type: object
                    init:
                      description: init creates a package.
                      properties:
                        description:
                          description: description is one or two sentences on what
                            the package is for.
                          type: string
                        keywords:
                          description: keywords to find the package by.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        site:
                          description: site is the address of the package's web page.
                          type: string
                        subpackage:
                          description: subpackage is the folder of the new package
                            in the package revision. Defaults to the package revision
                            itself.
                          type: string
                      type: object
                    type:
                      description: TaskType is what a task does to the contents of
                        a package revision.
                      enum:
                      - init
                      - clone
                      - edit
                      - upgrade
                      - render
                      type: string
                    upgrade:
                      description: upgrade merges upstream changes into a revision.
                      properties:
                        conflict:
                          default: fail
                          description: |-
                            conflict is what to do if both sides changed the same value: fail lists the conflicts and changes nothing, ours keeps the
                            local values, theirs takes those of the new upstream.
                          enum:
                          - fail
                          - ours
                          - theirs
                          type: string
                        localPackageRevisionRef:
                          description: localPackageRevisionRef is the published revision
                            to upgrade.
                          properties:
                            name:
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - name
                          type: object
                        newUpstreamRef:
                          description: newUpstreamRef is the revision to upgrade to.
                          properties:
                            name:
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - name
                          type: object
                        oldUpstreamRef:
                          description: oldUpstreamRef is the revision that the local
                            one was cloned from or last upgraded to.
                          properties:
                            name:
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - name
                          type: object
                        resolve:
                          description: resolve sets per-conflict sides.
                          items:
                            description: ConflictResolution resolves a conflict.
                            properties:
                              file:
                                description: file and path as in the conflict.
                                type: string
                              path:
                                type: string
                              resource:
                                description: resource as in the conflict. It can be
                                  omitted if the file has one resource.
                                type: string
                              take:
                                allOf:
                                - enum:
                                  - fail
                                  - ours
                                  - theirs
                                - enum:
                                  - ours
                                  - theirs
                                description: take is ours for the local value, or
                                  theirs for the new upstream's.
                                type: string
                            required:
                            - file
                            - take
                            type: object
                          maxItems: 500
                          type: array
                          x-kubernetes-list-type: atomic
                        strategy:
                          description: |-
                            strategy selects how local and upstream changes are merged. Defaults to upstream.updateStrategy of the local
                            Kptfile, or else resource-merge.
                          enum:
                          - resource-merge
                          - fast-forward
                          - force-delete-replace
                          - copy-merge
                          type: string
                      required:
                      - localPackageRevisionRef
                      - newUpstreamRef
                      - oldUpstreamRef
                      type: object
                  required:
                  - type
                  type: object
                  x-kubernetes-validations:
                  - message: a task has exactly the field that its type names, and
                      a render task has none
                    rule: 'self.type == ''render'' ? [has(self.init), has(self.clone),
                      has(self.edit), has(self.upgrade)].filter(x, x).size() == 0
                      : (self.type == ''init'' ? has(self.init) : self.type == ''clone''
                      ? has(self.clone) : self.type == ''edit'' ? has(self.edit) :
                      has(self.upgrade)) && [has(self.init), has(self.clone), has(self.edit),
                      has(self.upgrade)].filter(x, x).size() == 1'
                maxItems: 100
                type: array
                x-kubernetes-list-type: atomic
              workspaceName:
                description: workspaceName distinguishes revisions of the same package
                  before they have a number.
                maxLength: 45
                type: string
                x-kubernetes-validations:
                - message: workspaceName must consist of lower-case letters, digits
                    and '-'
                  rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
            required:
            - packageName
            - repository
            - workspaceName
            type: object
            x-kubernetes-validations:
            - message: 'repository, packageName and workspaceName cannot change: create
                another PackageRevision'
              rule: self.repository == oldSelf.repository && self.packageName == oldSelf.packageName
                && self.workspaceName == oldSelf.workspaceName
          status:
            description: PackageRevisionStatus is the observed state of a PackageRevision.
            properties:
              conditions:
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
              conflictCount:
                description: conflictCount is how many conflicts the last upgrade
                  has.
                format: int32
                type: integer
              conflicts:
                description: conflicts of the last upgrade, at most 50.
                items:
                  description: Conflict is a value that the two sides of an upgrade
                    changed differently.
                  properties:
                    base:
                      description: |-
                        base, ours and theirs are the values in the old upstream, here and in the new upstream, as YAML. A value that does not exist is
                        empty.
                      type: string
                    file:
                      description: file of the package.
                      type: string
                    ours:
                      type: string
                    path:
                      description: |-
                        path of the field, such as spec.template.spec.containers[name=web].image. It is empty if the conflict is about the whole
                        resource.
                      type: string
                    resource:
                      description: resource is the kind and name of the object. It
                        is empty if the conflict is about a whole file.
                      type: string
                    theirs:
                      type: string
                  required:
                  - file
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              downstreams:
                description: |-
                  downstreams is how many revisions have this one as their upstream, or need it for a task that has not run yet. It cannot be
                  deleted as long as there are any.
                format: int32
                type: integer
              history:
                description: history lists the draft's current and earlier contents,
                  newest first.
                items:
                  description: Change is one version of a draft's contents.
                  properties:
                    cause:
                      description: cause is the type of the last task that made them,
                        or push.
                      type: string
                    resources:
                      description: resources is the name of the PackageRevisionResources.
                      type: string
                    time:
                      format: date-time
                      type: string
                  required:
                  - cause
                  - resources
                  - time
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              invalid:
                description: invalid names an object that an API server would reject,
                  with its file and line. The revision cannot be proposed while it
                  is set.
                type: string
              lifecycle:
                description: lifecycle is the current state.
                enum:
                - Draft
                - Proposed
                - Published
                - DeletionProposed
                type: string
              notDelivered:
                description: notDelivered lists the files that a Space does not deliver
                  to clusters, grouped by reason.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              observedGeneration:
                format: int64
                type: integer
              publishTimestamp:
                format: date-time
                type: string
              publishedBy:
                description: publishedBy is the user who approved the revision.
                type: string
              pushed:
                description: pushed is the last spec.resources that was applied.
                type: string
              renderStatus:
                description: renderStatus has the functions that failed. All results
                  are in the PackageRevisionResources.
                properties:
                  error:
                    description: error is why the package could not be rendered.
                    type: string
                  result:
                    description: result of each function, up to the first one that
                      failed.
                    properties:
                      exitCode:
                        description: exitCode is 0 if every function succeeded.
                        format: int32
                        type: integer
                      items:
                        items:
                          description: FunctionResult is what one function reported.
                          properties:
                            exitCode:
                              format: int32
                              type: integer
                            image:
                              description: image of the function.
                              type: string
                            results:
                              items:
                                description: ResultItem is one finding of a function.
                                properties:
                                  field:
                                    description: ResultField is the field that a finding
                                      is about.
                                    properties:
                                      path:
                                        type: string
                                    required:
                                    - path
                                    type: object
                                  file:
                                    description: ResultFile is the file that a finding
                                      is about.
                                    properties:
                                      index:
                                        format: int32
                                        type: integer
                                      path:
                                        type: string
                                    required:
                                    - path
                                    type: object
                                  message:
                                    type: string
                                  resourceRef:
                                    description: ResourceRef names an object of the
                                      package.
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
                                  severity:
                                    description: severity is error, warning or info.
                                    type: string
                                required:
                                - message
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            stderr:
                              description: stderr is what the function wrote before
                                it failed.
                              type: string
                          required:
                          - image
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                type: object
              resources:
                description: resources is the name of the PackageRevisionResources
                  with the contents.
                type: string
              revision:
                description: revision is the number of a published revision. A revision
                  gets it just before it is published.
                format: int64
                type: integer
              selfLock:
                description: selfLock is where the package was published.
                properties:
                  git:
                    description: GitLock is the commit that a package was read from
                      or written to.
                    properties:
                      commit:
                        type: string
                      directory:
                        type: string
                      ref:
                        type: string
                      repo:
                        type: string
                    required:
                    - commit
                    - directory
                    - ref
                    - repo
                    type: object
                  type:
                    description: type is git.
                    type: string
                required:
                - type
                type: object
              taskHash:
                description: taskHash covers the completed tasks.
                type: string
              tasks:
                description: tasks is how many have run.
                format: int32
                type: integer
              unmetGates:
                description: |-
                  unmetGates lists the readinessGates in the package's Kptfile whose conditions, in the status of the Kptfile, are not True. The revision
                  cannot be proposed as long as there are any.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              unusable:
                description: |-
                  unusable explains why the contents cannot be used, for example by the package's Space. The revision cannot be
                  proposed while it is set.
                type: string
              upstream:
                description: upstream is the PackageRevision that the package was
                  cloned from or last upgraded to.
                type: string
              upstreamLock:
                description: upstreamLock is its location in git.
                properties:
                  git:
                    description: GitLock is the commit that a package was read from
                      or written to.
                    properties:
                      commit:
                        type: string
                      directory:
                        type: string
                      ref:
                        type: string
                      repo:
                        type: string
                    required:
                    - commit
                    - directory
                    - ref
                    - repo
                    type: object
                  type:
                    description: type is git.
                    type: string
                required:
                - type
                type: object
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: the name must be <repository>.<packageName, with . for />.<workspaceName>
          rule: self.metadata.name == self.spec.repository + '.' + self.spec.packageName.replace('/',
            '.') + '.' + self.spec.workspaceName
    selectableFields:
    - jsonPath: .spec.repository
    - jsonPath: .spec.packageName
    - jsonPath: .status.lifecycle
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
  name: repositories.package.wheelwright.dev
spec:
  group: package.wheelwright.dev
  names:
    categories:
    - wheelwright
    kind: Repository
    listKind: RepositoryList
    plural: repositories
    singular: repository
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.type
      name: Type
      type: string
    - jsonPath: .status.packages
      name: Packages
      type: integer
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .spec.git.repo
      name: Address
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: Repository stores packages, on the hub or in git.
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
            default: {}
            description: RepositorySpec describes a repository of packages.
            properties:
              approvalPolicy:
                default: Anyone
                description: approvalPolicy restricts which users with the approve
                  permission may approve a revision.
                enum:
                - Anyone
                - SecondPerson
                type: string
              deployment:
                description: |-
                  deployment marks a repository whose packages are configured for use: a package that is cloned into it gets the context that its
                  functions read, such as its name.
                type: boolean
              description:
                description: description is one or two sentences on what the repository
                  is for.
                type: string
              git:
                description: git is required for the type git.
                properties:
                  branch:
                    default: main
                    description: branch that published revisions are committed to.
                    type: string
                  directory:
                    description: directory that the packages are in. Defaults to the
                      whole repository.
                    type: string
                  poll:
                    default: 1m
                    description: poll is how often to look for new revisions.
                    type: string
                    x-kubernetes-validations:
                    - message: poll must be a time such as 30s or 5m
                      rule: duration(self) >= duration('0')
                  repo:
                    description: repo is the address of the repository, such as https://github.com/example/blueprints.git.
                    minLength: 1
                    type: string
                  secretRef:
                    description: 'secretRef refers to the credentials: username and
                      password, bearerToken, or ssh-privatekey and known_hosts; optionally
                      ca.crt.'
                    properties:
                      name:
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                required:
                - repo
                type: object
              type:
                default: cluster
                description: type is git to read and write published revisions in
                  a git repository, or cluster to store them on the hub.
                enum:
                - cluster
                - git
                type: string
            type: object
            x-kubernetes-validations:
            - message: the field git must be set if and only if the type is git
              rule: (has(self.type) && self.type == 'git') == has(self.git)
            - message: 'type, git.repo and git.directory cannot change: create another
                Repository'
              rule: has(self.type) == has(oldSelf.type) && (!has(self.type) || self.type
                == oldSelf.type) && (!has(self.git) || !has(oldSelf.git) || self.git.repo
                == oldSelf.git.repo && has(self.git.directory) == has(oldSelf.git.directory)
                && (!has(self.git.directory) || self.git.directory == oldSelf.git.directory))
          status:
            default:
              observedGeneration: -1
            description: RepositoryStatus is the observed state of a Repository.
            properties:
              commit:
                description: commit of the branch that was read last.
                type: string
              conditions:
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
                format: int64
                type: integer
              packages:
                description: packages and revisions that are published here.
                format: int32
                type: integer
              revisions:
                format: int32
                type: integer
            type: object
        type: object
        x-kubernetes-validations:
        - message: the name of a Repository must have at most 63 characters and no
            dots, because it prefixes the names of its revisions
          rule: size(self.metadata.name) <= 63 && !self.metadata.name.contains('.')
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
