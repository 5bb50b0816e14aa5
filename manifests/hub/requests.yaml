# Generated from charts/wheelwright-hub by 'make generate'.
# A WorkflowRequest names its user, and the stages that the user may approve or force. This policy verifies both, and the hub checks that the
# stages are enough.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: wheelwright-workflowrequests
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [core.wheelwright.dev]
        apiVersions: ["*"]
        resources: [workflowrequests]
        operations: [CREATE]
  variables:
    - name: home
      expression: "has(object.spec.authorizedStages) ? string(dyn(object.spec.authorizedStages)['namespace']) : request.namespace"
    - name: stages
      expression: "object.spec.?authorizedStages.?names.orValue([])"
    - name: action
      expression: "string(object.spec.action).lowerAscii() + ' a workflow of a protected Space'"
  validations:
    - expression: "object.spec.requestedBy == request.userInfo.username"
      reason: Forbidden
      messageExpression: "'spec.requestedBy must be the user who creates the request: ' + request.userInfo.username"
    - expression: >-
        size(variables.stages) <= 0 ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).name(variables.stages[0]).check('approve').allowed() ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).name(variables.stages[0]).check('force').allowed()
      reason: Forbidden
      messageExpression: >-
        request.userInfo.username + ' cannot ' + variables.action + ': that requires the verb approve or force on stage ' + string(variables.stages[0])
    - expression: >-
        size(variables.stages) <= 1 ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).name(variables.stages[1]).check('approve').allowed() ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).name(variables.stages[1]).check('force').allowed()
      reason: Forbidden
      messageExpression: >-
        request.userInfo.username + ' cannot ' + variables.action + ': that requires the verb approve or force on stage ' + string(variables.stages[1])
    - expression: >-
        size(variables.stages) <= 2 ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).name(variables.stages[2]).check('approve').allowed() ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).name(variables.stages[2]).check('force').allowed()
      reason: Forbidden
      messageExpression: >-
        request.userInfo.username + ' cannot ' + variables.action + ': that requires the verb approve or force on stage ' + string(variables.stages[2])
    - expression: >-
        size(variables.stages) <= 3 ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).name(variables.stages[3]).check('approve').allowed() ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).name(variables.stages[3]).check('force').allowed()
      reason: Forbidden
      messageExpression: >-
        request.userInfo.username + ' cannot ' + variables.action + ': that requires the verb approve or force on stage ' + string(variables.stages[3])
    - expression: >-
        size(variables.stages) <= 4 ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).name(variables.stages[4]).check('approve').allowed() ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).name(variables.stages[4]).check('force').allowed()
      reason: Forbidden
      messageExpression: >-
        request.userInfo.username + ' cannot ' + variables.action + ': that requires the verb approve or force on stage ' + string(variables.stages[4])
    - expression: >-
        size(variables.stages) <= 5 ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).name(variables.stages[5]).check('approve').allowed() ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).name(variables.stages[5]).check('force').allowed()
      reason: Forbidden
      messageExpression: >-
        request.userInfo.username + ' cannot ' + variables.action + ': that requires the verb approve or force on stage ' + string(variables.stages[5])
    - expression: >-
        size(variables.stages) <= 6 ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).name(variables.stages[6]).check('approve').allowed() ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).name(variables.stages[6]).check('force').allowed()
      reason: Forbidden
      messageExpression: >-
        request.userInfo.username + ' cannot ' + variables.action + ': that requires the verb approve or force on stage ' + string(variables.stages[6])
    - expression: >-
        size(variables.stages) <= 7 ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).name(variables.stages[7]).check('approve').allowed() ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).name(variables.stages[7]).check('force').allowed()
      reason: Forbidden
      messageExpression: >-
        request.userInfo.username + ' cannot ' + variables.action + ': that requires the verb approve or force on stage ' + string(variables.stages[7])
    - expression: >-
        size(variables.stages) <= 8 ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).check('approve').allowed() ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(variables.home).check('force').allowed()
      reason: Forbidden
      messageExpression: >-
        request.userInfo.username + ' cannot ' + variables.action + ': with more than 8 gated stages, that requires the verb approve or force on all stages'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wheelwright-workflowrequests
spec:
  policyName: wheelwright-workflowrequests
  validationActions: [Deny]
