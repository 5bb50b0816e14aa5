# A schemaless ValdRelease CRD, for clusters that do not run Vald. Vald's operator installs its own CRD,
# with the full schema.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: valdreleases.vald.vdaas.org
spec:
  group: vald.vdaas.org
  scope: Namespaced
  names:
    kind: ValdRelease
    listKind: ValdReleaseList
    plural: valdreleases
    singular: valdrelease
    shortNames: [vr, vrs]
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              x-kubernetes-preserve-unknown-fields: true
            status:
              type: object
              x-kubernetes-preserve-unknown-fields: true
      subresources:
        status: {}
