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
