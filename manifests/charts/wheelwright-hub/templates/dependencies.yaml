# A dependent keeps its dependency on a cluster. In another namespace, that requires the verb depend on the dependency.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: wheelwright-dependencies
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
    - name: has-dependencies
      expression: "has(dyn(object.spec).dependsOn)"
    # The hub copies the entries of Spaces, and refuses such entries in packages.
    - name: not-the-hub
      expression: "request.userInfo.username != 'system:serviceaccount:{{ .Release.Namespace }}:wheelwright-hub'"
  variables:
    - name: before
      expression: "request.operation == 'UPDATE' && has(dyn(oldObject.spec).dependsOn) ? dyn(oldObject.spec).dependsOn : dyn([])"
    - name: entries
      expression: >-
        dyn(object.spec).dependsOn.filter(entry, has(entry.namespace) && entry.namespace != request.namespace &&
        (!has(entry.blocksRemoval) || entry.blocksRemoval) && !(entry in variables.before))
    - name: resources
      expression: "variables.entries.map(entry, (has(entry.kind) ? entry.kind : request.kind.kind) == 'Space' ? 'spaces' : 'applications')"
  # One validation for each entry: the cost limit of an expression allows only two authorization checks.
  validations:
    - expression: "size(variables.entries) <= 16"
      reason: Forbidden
      message: "one edit can add at most 16 dependencies that block a removal in another namespace"
    {{- range until 16 }}
    - expression: >-
        size(variables.entries) <= {{ . }} ||
        authorizer.group(variables.resources[{{ . }}] == 'spaces' ? 'change.wheelwright.dev' : 'core.wheelwright.dev').resource(variables.resources[{{ . }}])
        .namespace(variables.entries[{{ . }}].namespace).name(variables.entries[{{ . }}].name).check('depend').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.dependsOn would block the removal of ' + string(variables.entries[{{ . }}].namespace) + '/' + string(variables.entries[{{ . }}].name) +
        ', which requires the verb depend on ' + string(variables.resources[{{ . }}]) + ' there: ask for it, or set blocksRemoval: false'
    {{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wheelwright-dependencies
spec:
  policyName: wheelwright-dependencies
  validationActions: [Deny]
