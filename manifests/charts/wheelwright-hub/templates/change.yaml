# Who may decide what about ChangeOrders. The API server enforces it for every client.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: wheelwright-changeorders
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [change.wheelwright.dev]
        apiVersions: ["*"]
        resources: [changeorders]
        operations: [CREATE, UPDATE]
  matchConditions:
    - name: not-the-hub
      expression: "request.userInfo.username != 'system:serviceaccount:{{ .Release.Namespace }}:wheelwright-hub'"
  variables:
    - name: user
      expression: "request.userInfo.username"
    - name: before
      expression: "request.operation == 'UPDATE' ? oldObject.spec.?decisions.orValue([]) : []"
    - name: added
      expression: "object.spec.?decisions.orValue([]).filter(d, !variables.before.exists(b, b.number == d.number))"
    - name: promotes
      expression: >-
        has(object.spec.promoteTo) && (request.operation == 'CREATE' || object.spec.promoteTo != oldObject.spec.?promoteTo.orValue('') ||
        object.spec.?promotedBy.orValue('') != oldObject.spec.?promotedBy.orValue(''))
  validations:
    - expression: "request.operation != 'CREATE' || object.spec.author == variables.user"
      reason: Forbidden
      messageExpression: "'spec.author must be the user who creates the order: ' + variables.user"
    - expression: "!variables.promotes || object.spec.?promotedBy.orValue('') == variables.user"
      reason: Forbidden
      messageExpression: "'spec.promotedBy must be the user who promotes the change: ' + variables.user"
    - expression: >-
        !variables.promotes || authorizer.group('package.wheelwright.dev').resource('packagerevisions').subresource('approval')
        .namespace(request.namespace).check('update').allowed()
      reason: Forbidden
      messageExpression: "variables.user + ' cannot promote the change, since that publishes packages: it requires the permission to update packagerevisions/approval'"
    # An automatic rollback needs no approvals.
    - expression: "object.spec.?automatic.orValue(false) == (request.operation == 'UPDATE' && oldObject.spec.?automatic.orValue(false))"
      reason: Forbidden
      message: "only the hub sets spec.automatic"
    # The log has the decisions up to a number.
    - expression: "variables.added.all(d, variables.before.all(b, b.number < d.number))"
      message: "a new decision must have a higher number than those before it"
    - expression: "variables.added.all(d, d.by == variables.user)"
      reason: Forbidden
      messageExpression: "'the field by of a decision must be the user who decides: ' + variables.user"
    - expression: >-
        variables.added.all(d, !(d.type in ['Approve', 'Reject']) ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(request.namespace).name(d.stage).check('approve').allowed())
      reason: Forbidden
      messageExpression: "variables.user + ' cannot approve or reject this stage: that requires the verb approve on the resource stages of change.wheelwright.dev with the name of the stage'"
    # An author who has rejected the stage can take that back.
    - expression: >-
        variables.added.all(d, d.type != 'Approve' || d.by != object.spec.author ||
        variables.before.exists(b, b.type == 'Reject' && b.by == d.by && b.stage == d.stage))
      reason: Forbidden
      messageExpression: "variables.user + ' is the author of this order, and cannot approve it: ask another approver'"
    - expression: >-
        variables.added.all(d, d.type != 'Force' ||
        authorizer.group('change.wheelwright.dev').resource('stages').namespace(request.namespace).name(d.stage).check('force').allowed())
      reason: Forbidden
      messageExpression: "variables.user + ' cannot force this stage: that requires the verb force on the resource stages of change.wheelwright.dev with the name of the stage'"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wheelwright-changeorders
spec:
  policyName: wheelwright-changeorders
  validationActions: [Deny]
---
# Whoever publishes the package of a Space delivers to its target namespace. So a Space can only name a namespace that its author can deliver to.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: wheelwright-spaces
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [change.wheelwright.dev]
        apiVersions: ["*"]
        resources: [spaces]
        operations: [CREATE, UPDATE]
  matchConditions:
    - name: not-the-hub
      expression: "request.userInfo.username != 'system:serviceaccount:{{ .Release.Namespace }}:wheelwright-hub'"
  variables:
    - name: into
      expression: "object.spec.?targetNamespace.orValue(request.namespace)"
    - name: allowsVald
      expression: "object.metadata.?annotations[?'change.wheelwright.dev/allow-vald'].orValue('') == 'true'"
    - name: needsVald
      expression: >-
        request.operation == 'CREATE' ? variables.allowsVald :
        (variables.allowsVald && oldObject.metadata.?annotations[?'change.wheelwright.dev/allow-vald'].orValue('') != 'true') ||
        (has(object.spec.target) && object.spec != oldObject.spec &&
        (variables.allowsVald || oldObject.?status.?objects.orValue([]).exists(o, o.kind == 'ValdOperatorRelease')))
  validations:
    - expression: >-
        !has(object.spec.target) || (request.operation == 'UPDATE' && object.spec == oldObject.spec) ||
        authorizer.group('core.wheelwright.dev').resource('applications').namespace(variables.into).check('create').allowed()
      reason: Forbidden
      messageExpression: >-
        request.userInfo.username + ' cannot create a Space that delivers to namespace ' + variables.into +
        ': that requires the permission to create Applications there'
    - expression: "!variables.needsVald || authorizer.group('vald.vdaas.org').resource('valdoperatorreleases').namespace(variables.into).check('create').allowed()"
      reason: Forbidden
      messageExpression: >-
        request.userInfo.username + ' cannot write a Space that releases Vald: that requires the permission to create ValdOperatorReleases in namespace ' +
        variables.into
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wheelwright-spaces
spec:
  policyName: wheelwright-spaces
  validationActions: [Deny]
---
# The hub promotes automatic orders in the name of their author, through the gates of the workflow.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: wheelwright-automatic-orders
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [change.wheelwright.dev]
        apiVersions: ["*"]
        resources: [spaces]
        operations: [CREATE, UPDATE]
  variables:
    - name: automates
      expression: >-
        has(object.spec.automaticOrders) &&
        (request.operation == 'CREATE' || !has(oldObject.spec.automaticOrders) || object.spec.automaticOrders != oldObject.spec.automaticOrders)
    - name: changesWorkflow
      expression: "request.operation == 'CREATE' ? has(object.spec.workflow) : object.spec.?workflow != oldObject.spec.?workflow"
  validations:
    - expression: "!has(object.spec.automaticOrders) || object.spec.?upstream.orValue('') == ''"
      message: "only a base Space, which has no spec.upstream, can have spec.automaticOrders"
    - expression: "!has(object.spec.enforceWorkflow) || object.spec.?upstream.orValue('') == ''"
      message: "only a base Space, which has no spec.upstream, can have spec.enforceWorkflow"
    # Whoever can publish a package could change a workflow document in it.
    - expression: "!object.spec.?enforceWorkflow.orValue(false) || has(object.spec.workflow)"
      message: "spec.enforceWorkflow needs spec.workflow: a ChangeWorkflow in a package cannot be enforced"
    - expression: >-
        !(variables.automates || variables.changesWorkflow) || authorizer.group('package.wheelwright.dev').resource('packagerevisions')
        .subresource('approval').namespace(request.namespace).check('update').allowed()
      reason: Forbidden
      messageExpression: "request.userInfo.username + ' cannot set spec.automaticOrders or change spec.workflow: that requires the permission to update packagerevisions/approval'"
    - expression: "!variables.automates || object.spec.automaticOrders.author == request.userInfo.username"
      reason: Forbidden
      messageExpression: "'spec.automaticOrders.author must be the user who sets it: ' + request.userInfo.username"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wheelwright-automatic-orders
spec:
  policyName: wheelwright-automatic-orders
  validationActions: [Deny]
---
# Only the hub writes the log of ChangeOrders.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: wheelwright-changerecords
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [change.wheelwright.dev]
        apiVersions: ["*"]
        resources: [changerecords]
        operations: [CREATE]
  validations:
    - expression: "request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:wheelwright-hub'"
      reason: Forbidden
      message: "only the hub writes ChangeRecords"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wheelwright-changerecords
spec:
  policyName: wheelwright-changerecords
  validationActions: [Deny]
