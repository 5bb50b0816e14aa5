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
