# Generated from charts/wheelwright-hub by 'make generate'.
# Not bound by the chart: a RoleBinding lets the hub deliver the Secrets of one namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wheelwright-hub-secrets
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, watch]
---
# Whoever decides what runs with a Secret, and where, can read it. So that requires the permission to get it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: wheelwright-secrets
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [core.wheelwright.dev]
        apiVersions: ["*"]
        resources: [applications]
        operations: [CREATE, UPDATE]
      - apiGroups: [change.wheelwright.dev]
        apiVersions: ["*"]
        resources: [spaces]
        operations: [CREATE, UPDATE]
  matchConditions:
    - name: lists-secrets
      expression: "has(dyn(object.spec).secrets)"
    # The hub limits the Applications of a package to the Secrets of their Space, and the variants of stages to those of their base.
    - name: not-the-hub
      expression: "request.userInfo.username != 'system:serviceaccount:wheelwright-system:wheelwright-hub'"
  variables:
    - name: spec
      expression: "dyn(object.spec)"
    - name: before
      expression: "request.operation == 'UPDATE' ? dyn(oldObject.spec) : dyn({})"
    # Anyone who can edit the object can pause a rollout and confirm a removal.
    - name: harmless
      expression: "['paused', 'confirmedRemovals']"
    - name: unchanged
      expression: >-
        variables.spec.all(field, field in variables.harmless || (field in variables.before && variables.spec[field] == variables.before[field])) &&
        variables.before.all(field, field in variables.harmless || field in variables.spec)
    - name: names
      expression: "variables.unchanged ? [] : variables.spec.secrets.map(secret, secret.name)"
    - name: source
      expression: "has(variables.spec.targetNamespace) && variables.spec.targetNamespace != '' ? variables.spec.targetNamespace : request.namespace"
  # One validation for each of the 16 possible entries: the cost limit of an expression allows only two authorization checks.
  validations:
    - expression: >-
        size(variables.names) <= 0 ||
        authorizer.group('').resource('secrets').namespace(variables.source).name(variables.names[0]).check('get').allowed()
      reason: Forbidden
      messageExpression: "'changing this spec takes the permission to get Secret ' + string(variables.source) + '/' + string(variables.names[0]) + ', which spec.secrets lists'"
    - expression: >-
        size(variables.names) <= 1 ||
        authorizer.group('').resource('secrets').namespace(variables.source).name(variables.names[1]).check('get').allowed()
      reason: Forbidden
      messageExpression: "'changing this spec takes the permission to get Secret ' + string(variables.source) + '/' + string(variables.names[1]) + ', which spec.secrets lists'"
    - expression: >-
        size(variables.names) <= 2 ||
        authorizer.group('').resource('secrets').namespace(variables.source).name(variables.names[2]).check('get').allowed()
      reason: Forbidden
      messageExpression: "'changing this spec takes the permission to get Secret ' + string(variables.source) + '/' + string(variables.names[2]) + ', which spec.secrets lists'"
    - expression: >-
        size(variables.names) <= 3 ||
        authorizer.group('').resource('secrets').namespace(variables.source).name(variables.names[3]).check('get').allowed()
      reason: Forbidden
      messageExpression: "'changing this spec takes the permission to get Secret ' + string(variables.source) + '/' + string(variables.names[3]) + ', which spec.secrets lists'"
    - expression: >-
        size(variables.names) <= 4 ||
        authorizer.group('').resource('secrets').namespace(variables.source).name(variables.names[4]).check('get').allowed()
      reason: Forbidden
      messageExpression: "'changing this spec takes the permission to get Secret ' + string(variables.source) + '/' + string(variables.names[4]) + ', which spec.secrets lists'"
    - expression: >-
        size(variables.names) <= 5 ||
        authorizer.group('').resource('secrets').namespace(variables.source).name(variables.names[5]).check('get').allowed()
      reason: Forbidden
      messageExpression: "'changing this spec takes the permission to get Secret ' + string(variables.source) + '/' + string(variables.names[5]) + ', which spec.secrets lists'"
    - expression: >-
        size(variables.names) <= 6 ||
        authorizer.group('').resource('secrets').namespace(variables.source).name(variables.names[6]).check('get').allowed()
      reason: Forbidden
      messageExpression: "'changing this spec takes the permission to get Secret ' + string(variables.source) + '/' + string(variables.names[6]) + ', which spec.secrets lists'"
    - expression: >-
        size(variables.names) <= 7 ||
        authorizer.group('').resource('secrets').namespace(variables.source).name(variables.names[7]).check('get').allowed()
      reason: Forbidden
      messageExpression: "'changing this spec takes the permission to get Secret ' + string(variables.source) + '/' + string(variables.names[7]) + ', which spec.secrets lists'"
    - expression: >-
        size(variables.names) <= 8 ||
        authorizer.group('').resource('secrets').namespace(variables.source).name(variables.names[8]).check('get').allowed()
      reason: Forbidden
      messageExpression: "'changing this spec takes the permission to get Secret ' + string(variables.source) + '/' + string(variables.names[8]) + ', which spec.secrets lists'"
    - expression: >-
        size(variables.names) <= 9 ||
        authorizer.group('').resource('secrets').namespace(variables.source).name(variables.names[9]).check('get').allowed()
      reason: Forbidden
      messageExpression: "'changing this spec takes the permission to get Secret ' + string(variables.source) + '/' + string(variables.names[9]) + ', which spec.secrets lists'"
    - expression: >-
        size(variables.names) <= 10 ||
        authorizer.group('').resource('secrets').namespace(variables.source).name(variables.names[10]).check('get').allowed()
      reason: Forbidden
      messageExpression: "'changing this spec takes the permission to get Secret ' + string(variables.source) + '/' + string(variables.names[10]) + ', which spec.secrets lists'"
    - expression: >-
        size(variables.names) <= 11 ||
        authorizer.group('').resource('secrets').namespace(variables.source).name(variables.names[11]).check('get').allowed()
      reason: Forbidden
      messageExpression: "'changing this spec takes the permission to get Secret ' + string(variables.source) + '/' + string(variables.names[11]) + ', which spec.secrets lists'"
    - expression: >-
        size(variables.names) <= 12 ||
        authorizer.group('').resource('secrets').namespace(variables.source).name(variables.names[12]).check('get').allowed()
      reason: Forbidden
      messageExpression: "'changing this spec takes the permission to get Secret ' + string(variables.source) + '/' + string(variables.names[12]) + ', which spec.secrets lists'"
    - expression: >-
        size(variables.names) <= 13 ||
        authorizer.group('').resource('secrets').namespace(variables.source).name(variables.names[13]).check('get').allowed()
      reason: Forbidden
      messageExpression: "'changing this spec takes the permission to get Secret ' + string(variables.source) + '/' + string(variables.names[13]) + ', which spec.secrets lists'"
    - expression: >-
        size(variables.names) <= 14 ||
        authorizer.group('').resource('secrets').namespace(variables.source).name(variables.names[14]).check('get').allowed()
      reason: Forbidden
      messageExpression: "'changing this spec takes the permission to get Secret ' + string(variables.source) + '/' + string(variables.names[14]) + ', which spec.secrets lists'"
    - expression: >-
        size(variables.names) <= 15 ||
        authorizer.group('').resource('secrets').namespace(variables.source).name(variables.names[15]).check('get').allowed()
      reason: Forbidden
      messageExpression: "'changing this spec takes the permission to get Secret ' + string(variables.source) + '/' + string(variables.names[15]) + ', which spec.secrets lists'"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wheelwright-secrets
spec:
  policyName: wheelwright-secrets
  validationActions: [Deny]
