# Generated from charts/wheelwright-hub by 'make generate'.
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
      expression: "request.userInfo.username != 'system:serviceaccount:wheelwright-system:wheelwright-hub'"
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
    - expression: >-
        size(variables.entries) <= 0 ||
        authorizer.group(variables.resources[0] == 'spaces' ? 'change.wheelwright.dev' : 'core.wheelwright.dev').resource(variables.resources[0])
        .namespace(variables.entries[0].namespace).name(variables.entries[0].name).check('depend').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.dependsOn would block the removal of ' + string(variables.entries[0].namespace) + '/' + string(variables.entries[0].name) +
        ', which requires the verb depend on ' + string(variables.resources[0]) + ' there: ask for it, or set blocksRemoval: false'
    - expression: >-
        size(variables.entries) <= 1 ||
        authorizer.group(variables.resources[1] == 'spaces' ? 'change.wheelwright.dev' : 'core.wheelwright.dev').resource(variables.resources[1])
        .namespace(variables.entries[1].namespace).name(variables.entries[1].name).check('depend').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.dependsOn would block the removal of ' + string(variables.entries[1].namespace) + '/' + string(variables.entries[1].name) +
        ', which requires the verb depend on ' + string(variables.resources[1]) + ' there: ask for it, or set blocksRemoval: false'
    - expression: >-
        size(variables.entries) <= 2 ||
        authorizer.group(variables.resources[2] == 'spaces' ? 'change.wheelwright.dev' : 'core.wheelwright.dev').resource(variables.resources[2])
        .namespace(variables.entries[2].namespace).name(variables.entries[2].name).check('depend').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.dependsOn would block the removal of ' + string(variables.entries[2].namespace) + '/' + string(variables.entries[2].name) +
        ', which requires the verb depend on ' + string(variables.resources[2]) + ' there: ask for it, or set blocksRemoval: false'
    - expression: >-
        size(variables.entries) <= 3 ||
        authorizer.group(variables.resources[3] == 'spaces' ? 'change.wheelwright.dev' : 'core.wheelwright.dev').resource(variables.resources[3])
        .namespace(variables.entries[3].namespace).name(variables.entries[3].name).check('depend').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.dependsOn would block the removal of ' + string(variables.entries[3].namespace) + '/' + string(variables.entries[3].name) +
        ', which requires the verb depend on ' + string(variables.resources[3]) + ' there: ask for it, or set blocksRemoval: false'
    - expression: >-
        size(variables.entries) <= 4 ||
        authorizer.group(variables.resources[4] == 'spaces' ? 'change.wheelwright.dev' : 'core.wheelwright.dev').resource(variables.resources[4])
        .namespace(variables.entries[4].namespace).name(variables.entries[4].name).check('depend').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.dependsOn would block the removal of ' + string(variables.entries[4].namespace) + '/' + string(variables.entries[4].name) +
        ', which requires the verb depend on ' + string(variables.resources[4]) + ' there: ask for it, or set blocksRemoval: false'
    - expression: >-
        size(variables.entries) <= 5 ||
        authorizer.group(variables.resources[5] == 'spaces' ? 'change.wheelwright.dev' : 'core.wheelwright.dev').resource(variables.resources[5])
        .namespace(variables.entries[5].namespace).name(variables.entries[5].name).check('depend').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.dependsOn would block the removal of ' + string(variables.entries[5].namespace) + '/' + string(variables.entries[5].name) +
        ', which requires the verb depend on ' + string(variables.resources[5]) + ' there: ask for it, or set blocksRemoval: false'
    - expression: >-
        size(variables.entries) <= 6 ||
        authorizer.group(variables.resources[6] == 'spaces' ? 'change.wheelwright.dev' : 'core.wheelwright.dev').resource(variables.resources[6])
        .namespace(variables.entries[6].namespace).name(variables.entries[6].name).check('depend').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.dependsOn would block the removal of ' + string(variables.entries[6].namespace) + '/' + string(variables.entries[6].name) +
        ', which requires the verb depend on ' + string(variables.resources[6]) + ' there: ask for it, or set blocksRemoval: false'
    - expression: >-
        size(variables.entries) <= 7 ||
        authorizer.group(variables.resources[7] == 'spaces' ? 'change.wheelwright.dev' : 'core.wheelwright.dev').resource(variables.resources[7])
        .namespace(variables.entries[7].namespace).name(variables.entries[7].name).check('depend').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.dependsOn would block the removal of ' + string(variables.entries[7].namespace) + '/' + string(variables.entries[7].name) +
        ', which requires the verb depend on ' + string(variables.resources[7]) + ' there: ask for it, or set blocksRemoval: false'
    - expression: >-
        size(variables.entries) <= 8 ||
        authorizer.group(variables.resources[8] == 'spaces' ? 'change.wheelwright.dev' : 'core.wheelwright.dev').resource(variables.resources[8])
        .namespace(variables.entries[8].namespace).name(variables.entries[8].name).check('depend').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.dependsOn would block the removal of ' + string(variables.entries[8].namespace) + '/' + string(variables.entries[8].name) +
        ', which requires the verb depend on ' + string(variables.resources[8]) + ' there: ask for it, or set blocksRemoval: false'
    - expression: >-
        size(variables.entries) <= 9 ||
        authorizer.group(variables.resources[9] == 'spaces' ? 'change.wheelwright.dev' : 'core.wheelwright.dev').resource(variables.resources[9])
        .namespace(variables.entries[9].namespace).name(variables.entries[9].name).check('depend').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.dependsOn would block the removal of ' + string(variables.entries[9].namespace) + '/' + string(variables.entries[9].name) +
        ', which requires the verb depend on ' + string(variables.resources[9]) + ' there: ask for it, or set blocksRemoval: false'
    - expression: >-
        size(variables.entries) <= 10 ||
        authorizer.group(variables.resources[10] == 'spaces' ? 'change.wheelwright.dev' : 'core.wheelwright.dev').resource(variables.resources[10])
        .namespace(variables.entries[10].namespace).name(variables.entries[10].name).check('depend').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.dependsOn would block the removal of ' + string(variables.entries[10].namespace) + '/' + string(variables.entries[10].name) +
        ', which requires the verb depend on ' + string(variables.resources[10]) + ' there: ask for it, or set blocksRemoval: false'
    - expression: >-
        size(variables.entries) <= 11 ||
        authorizer.group(variables.resources[11] == 'spaces' ? 'change.wheelwright.dev' : 'core.wheelwright.dev').resource(variables.resources[11])
        .namespace(variables.entries[11].namespace).name(variables.entries[11].name).check('depend').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.dependsOn would block the removal of ' + string(variables.entries[11].namespace) + '/' + string(variables.entries[11].name) +
        ', which requires the verb depend on ' + string(variables.resources[11]) + ' there: ask for it, or set blocksRemoval: false'
    - expression: >-
        size(variables.entries) <= 12 ||
        authorizer.group(variables.resources[12] == 'spaces' ? 'change.wheelwright.dev' : 'core.wheelwright.dev').resource(variables.resources[12])
        .namespace(variables.entries[12].namespace).name(variables.entries[12].name).check('depend').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.dependsOn would block the removal of ' + string(variables.entries[12].namespace) + '/' + string(variables.entries[12].name) +
        ', which requires the verb depend on ' + string(variables.resources[12]) + ' there: ask for it, or set blocksRemoval: false'
    - expression: >-
        size(variables.entries) <= 13 ||
        authorizer.group(variables.resources[13] == 'spaces' ? 'change.wheelwright.dev' : 'core.wheelwright.dev').resource(variables.resources[13])
        .namespace(variables.entries[13].namespace).name(variables.entries[13].name).check('depend').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.dependsOn would block the removal of ' + string(variables.entries[13].namespace) + '/' + string(variables.entries[13].name) +
        ', which requires the verb depend on ' + string(variables.resources[13]) + ' there: ask for it, or set blocksRemoval: false'
    - expression: >-
        size(variables.entries) <= 14 ||
        authorizer.group(variables.resources[14] == 'spaces' ? 'change.wheelwright.dev' : 'core.wheelwright.dev').resource(variables.resources[14])
        .namespace(variables.entries[14].namespace).name(variables.entries[14].name).check('depend').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.dependsOn would block the removal of ' + string(variables.entries[14].namespace) + '/' + string(variables.entries[14].name) +
        ', which requires the verb depend on ' + string(variables.resources[14]) + ' there: ask for it, or set blocksRemoval: false'
    - expression: >-
        size(variables.entries) <= 15 ||
        authorizer.group(variables.resources[15] == 'spaces' ? 'change.wheelwright.dev' : 'core.wheelwright.dev').resource(variables.resources[15])
        .namespace(variables.entries[15].namespace).name(variables.entries[15].name).check('depend').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.dependsOn would block the removal of ' + string(variables.entries[15].namespace) + '/' + string(variables.entries[15].name) +
        ', which requires the verb depend on ' + string(variables.resources[15]) + ' there: ask for it, or set blocksRemoval: false'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wheelwright-dependencies
spec:
  policyName: wheelwright-dependencies
  validationActions: [Deny]
