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
    {{- template "wheelwright-hub.stage-validations" dict "verbs" (list "approve" "force") }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wheelwright-workflowrequests
spec:
  policyName: wheelwright-workflowrequests
  validationActions: [Deny]
