{{- $hub := printf "system:serviceaccount:%s:wheelwright-hub" .Release.Namespace -}}
# For the ServiceAccount of a Space with target.hub. The chart binds it to nobody, and lets the hub impersonate nobody: see docs/fleet.md.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wheelwright-fleet-applier
rules:
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, create, update, delete]
  - apiGroups: [cluster.open-cluster-management.io]
    resources: [managedclustersetbindings, placements]
    verbs: [get, create, update, delete]
  - apiGroups: [package.wheelwright.dev]
    resources: [repositories]
    verbs: [get, create, update, delete]
  - apiGroups: [core.wheelwright.dev]
    resources: [componentdefinitions, traitdefinitions, workflowstepdefinitions]
    verbs: [get, create, update, delete]
  - apiGroups: [change.wheelwright.dev]
    resources: [spaces, changewindows]
    verbs: [get, create, update, delete]
  # The account never uses the following directly. Admission requires them of whoever writes bindings and Spaces.
  - apiGroups: [cluster.open-cluster-management.io]
    resources: [managedclustersets/bind]
    verbs: [create]
  - apiGroups: [core.wheelwright.dev]
    resources: [applications]
    verbs: [create, depend]
  - apiGroups: [change.wheelwright.dev]
    resources: [spaces]
    verbs: [depend]
  - apiGroups: [vald.vdaas.org]
    resources: [valdoperatorreleases]
    verbs: [create]
  - apiGroups: [package.wheelwright.dev]
    resources: [packagerevisions/approval]
    verbs: [update]
  - apiGroups: [change.wheelwright.dev]
    resources: [stages]
    verbs: [approve]
---
# Whoever writes a Space with target.hub decides what its ServiceAccount does, so they must be allowed to act as that account.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: wheelwright-hub-targets
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [change.wheelwright.dev]
        apiVersions: ["*"]
        resources: [spaces]
        operations: [CREATE, UPDATE]
  matchConditions:
    - name: targets-the-hub
      expression: "object.spec.?target.?hub.orValue(false) || (request.operation == 'UPDATE' && oldObject.spec.?target.?hub.orValue(false))"
  variables:
    - name: spec
      expression: "dyn(object.spec)"
    - name: unsupported
      expression: >-
        variables.spec.filter(field, !(field in ['package', 'git', 'proposedBy', 'target', 'serviceAccountName', 'confirmedRemovals']) &&
        !(field == 'deletionProtection' && variables.spec.deletionProtection == true))
    # Anyone who can edit the Space can have it fetch.
    - name: harmless
      expression: "['change.wheelwright.dev/fetch']"
    - name: before
      expression: "request.operation == 'UPDATE' ? oldObject.metadata.?annotations.orValue({}) : {}"
    - name: after
      expression: "object.metadata.?annotations.orValue({})"
    - name: edits
      expression: >-
        request.operation == 'CREATE' || object.spec != oldObject.spec || object.metadata.?labels.orValue({}) != oldObject.metadata.?labels.orValue({}) ||
        variables.after.exists(a, !(a in variables.harmless) && variables.after[?a] != variables.before[?a]) ||
        variables.before.exists(a, !(a in variables.harmless) && !(a in variables.after))
    - name: account
      expression: "object.spec.?serviceAccountName.orValue('')"
    - name: former
      expression: "request.operation == 'UPDATE' ? oldObject.spec.?serviceAccountName.orValue('') : ''"
    - name: prefix
      expression: "'system:serviceaccount:' + request.namespace + ':'"
  validations:
    - expression: "request.operation == 'CREATE' || object.spec.?target.?hub.orValue(false) == oldObject.spec.?target.?hub.orValue(false)"
      message: "spec.target.hub cannot change: create another Space"
    - expression: "has(object.spec.git) && variables.account != ''"
      message: "spec.target.hub needs spec.git and spec.serviceAccountName"
    - expression: "variables.account.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$')"
      message: "spec.serviceAccountName must be the name of a ServiceAccount in the namespace of the Space"
    - expression: "size(variables.unsupported) == 0"
      messageExpression: "'a Space with spec.target.hub cannot have spec.' + string(variables.unsupported[0])"
    - expression: >-
        !variables.edits || request.userInfo.username == variables.prefix + variables.account || (request.userInfo.username != '{{ $hub }}' &&
        authorizer.group('').resource('serviceaccounts').namespace(request.namespace).name(variables.account).check('impersonate').allowed())
      reason: Forbidden
      messageExpression: >-
        request.userInfo.username + ' cannot write a Space that applies to the hub: that requires the permission to impersonate ServiceAccount ' + variables.account
    - expression: >-
        variables.former == '' || variables.former == variables.account || request.userInfo.username == variables.prefix + variables.former ||
        authorizer.group('').resource('serviceaccounts').namespace(request.namespace).name(variables.former).check('impersonate').allowed()
      reason: Forbidden
      messageExpression: >-
        request.userInfo.username + ' cannot replace the account of this Space: that requires the permission to impersonate ServiceAccount ' + variables.former
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wheelwright-hub-targets
spec:
  policyName: wheelwright-hub-targets
  validationActions: [Deny]
---
# The same holds for whoever approves, rejects or deletes the revisions of its package.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: wheelwright-hub-target-revisions
spec:
  paramKind:
    apiVersion: change.wheelwright.dev/v1alpha1
    kind: Space
  matchConstraints:
    resourceRules:
      - apiGroups: [package.wheelwright.dev]
        apiVersions: ["*"]
        resources: [packagerevisions]
        operations: [CREATE, UPDATE, DELETE]
  matchConditions:
    - name: not-the-hub
      expression: "request.userInfo.username != '{{ $hub }}'"
    # The garbage collector and the deletion of namespaces.
    - name: not-kubernetes
      expression: "!(request.userInfo.username in ['system:kube-controller-manager', 'system:serviceaccount:kube-system:generic-garbage-collector', 'system:serviceaccount:kube-system:namespace-controller'])"
  variables:
    - name: revision
      expression: "request.operation == 'DELETE' ? oldObject : object"
    - name: applies
      expression: >-
        params.spec.?target.?hub.orValue(false) && params.spec['package'].repository == variables.revision.spec.repository &&
        params.spec['package'].name == variables.revision.spec.packageName
  validations:
    - expression: >-
        !variables.applies ||
        authorizer.group('').resource('serviceaccounts').namespace(request.namespace).name(params.spec.serviceAccountName).check('impersonate').allowed()
      reason: Forbidden
      messageExpression: >-
        request.userInfo.username + ' cannot write this package, which Space ' + string(params.metadata.name) +
        ' applies to the hub: that requires the permission to impersonate ServiceAccount ' + string(params.spec.serviceAccountName)
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wheelwright-hub-target-revisions
spec:
  policyName: wheelwright-hub-target-revisions
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
  validationActions: [Deny]
