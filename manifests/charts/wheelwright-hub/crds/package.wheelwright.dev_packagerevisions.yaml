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
