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
