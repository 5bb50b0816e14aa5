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
