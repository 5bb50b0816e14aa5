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
      expression: "request.userInfo.username != 'system:serviceaccount:{{ .Release.Namespace }}:wheelwright-hub'"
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
    {{- range until 16 }}
    - expression: >-
        size(variables.names) <= {{ . }} ||
        authorizer.group('').resource('secrets').namespace(variables.source).name(variables.names[{{ . }}]).check('get').allowed()
      reason: Forbidden
      messageExpression: "'changing this spec takes the permission to get Secret ' + string(variables.source) + '/' + string(variables.names[{{ . }}]) + ', which spec.secrets lists'"
    {{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wheelwright-secrets
spec:
  policyName: wheelwright-secrets
  validationActions: [Deny]
