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
