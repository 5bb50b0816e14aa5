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
