# Generated from charts/wheelwright-hub by 'make generate'.
# Authorizes decisions on ChangeOrders. The API server enforces this for every client.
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
      expression: "request.userInfo.username != 'system:serviceaccount:wheelwright-system:wheelwright-hub'"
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
      expression: "request.userInfo.username != 'system:serviceaccount:wheelwright-system:wheelwright-hub'"
  variables:
    - name: into
      expression: "object.spec.?targetNamespace.orValue(request.namespace)"
    # The hub creates a variant for each stage with a target, which needs no other check than this one.
    - name: delivers
      expression: "has(object.spec.target) || object.spec.?workflow.?stages.orValue([]).exists(s, has(s.target))"
    - name: selects
      expression: >-
        request.operation == 'CREATE' ? has(object.spec.path) || has(object.spec.valuesFiles)
        : object.spec.?path != oldObject.spec.?path || object.spec.?valuesFiles != oldObject.spec.?valuesFiles ||
        ((has(object.spec.path) || has(object.spec.valuesFiles)) && object.spec.?upstream != oldObject.spec.?upstream)
    - name: allowsVald
      expression: "object.metadata.?annotations[?'change.wheelwright.dev/allow-vald'].orValue('') == 'true'"
    # Anyone who can edit a Space can pause and resume it.
    - name: editsSpec
      expression: >-
        request.operation == 'CREATE' ||
        dyn(object.spec).exists(f, f != 'paused' && (!(f in dyn(oldObject.spec)) || dyn(object.spec)[f] != dyn(oldObject.spec)[f])) ||
        dyn(oldObject.spec).exists(f, f != 'paused' && !(f in dyn(object.spec)))
    - name: needsVald
      expression: >-
        request.operation == 'CREATE' ? variables.allowsVald :
        (variables.allowsVald && oldObject.metadata.?annotations[?'change.wheelwright.dev/allow-vald'].orValue('') != 'true') ||
        (variables.delivers && variables.editsSpec &&
        (variables.allowsVald || oldObject.?status.?objects.orValue([]).exists(o, o.kind == 'ValdOperatorRelease')))
  validations:
    - expression: >-
        !variables.delivers || (request.operation == 'UPDATE' && object.spec == oldObject.spec) ||
        authorizer.group('core.wheelwright.dev').resource('applications').namespace(variables.into).check('create').allowed()
      reason: Forbidden
      messageExpression: >-
        request.userInfo.username + ' cannot create a Space that delivers to namespace ' + variables.into +
        ': that requires the permission to create Applications there'
    # These decide which files of the repository are published and delivered.
    - expression: >-
        !variables.selects || authorizer.group('package.wheelwright.dev').resource('packagerevisions')
        .subresource('approval').namespace(request.namespace).check('update').allowed()
      reason: Forbidden
      messageExpression: "request.userInfo.username + ' cannot change spec.path or spec.valuesFiles: that requires the permission to update packagerevisions/approval'"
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
    - name: stages
      expression: "object.spec.?workflow.?stages.orValue([])"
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
    - expression: "!variables.changesWorkflow || variables.stages.all(s, has(s.target) != has(s.whereSpace))"
      message: "each stage takes either whereSpace or target"
    - expression: "variables.stages.all(s, has(s.target) || !(has(s.path) || has(s.valuesFiles) || has(s.overrides)))"
      message: "the path, valuesFiles and overrides of a stage need its target"
    - expression: "variables.stages.all(s, !has(s.target)) || object.spec.?upstream.orValue('') == ''"
      message: "only the stages of a base Space, which has no spec.upstream, can have a target"
    - expression: "variables.stages.all(s, !has(s.target) || (s.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$') && size(object.metadata.name) + size(s.name) < 45))"
      message: "a stage with a target makes the Space BASE-STAGE: its name takes lower-case letters, digits and '-', and both at most 45 characters"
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
# The hub would undo these edits, but they would reach the clusters first.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: wheelwright-owned-variants
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [change.wheelwright.dev]
        apiVersions: ["*"]
        resources: [spaces]
        operations: [UPDATE]
  matchConditions:
    - name: not-the-hub
      expression: "request.userInfo.username != 'system:serviceaccount:wheelwright-system:wheelwright-hub'"
    - name: stays-owned
      expression: >-
        has(oldObject.spec.upstream) && oldObject.metadata.?annotations[?'change.wheelwright.dev/owned-by'] == oldObject.spec.?upstream &&
        object.metadata.?annotations[?'change.wheelwright.dev/owned-by'] == oldObject.spec.?upstream
  variables:
    - name: spec
      expression: "dyn(object.spec)"
    - name: before
      expression: "dyn(oldObject.spec)"
    - name: labels
      expression: "object.metadata.?labels.orValue({})"
    - name: labelsBefore
      expression: "oldObject.metadata.?labels.orValue({})"
  validations:
    - expression: >-
        variables.spec.all(field, field in ['confirmedRemovals', 'paused'] || (field in variables.before && variables.spec[field] == variables.before[field])) &&
        variables.before.all(field, field in ['confirmedRemovals', 'paused'] || field in variables.spec) &&
        variables.labels.all(key, key.contains('/') || variables.labels[?key] == variables.labelsBefore[?key]) &&
        variables.labelsBefore.all(key, key.contains('/') || key in variables.labels) &&
        ['change.wheelwright.dev/allow-vald', 'change.wheelwright.dev/application-suffix'].all(a, object.metadata.annotations[?a] == oldObject.metadata.annotations[?a])
      reason: Forbidden
      messageExpression: >-
        'Space ' + string(oldObject.spec.upstream) + ' owns this variant: edit that Space or its stage, or first remove the annotation change.wheelwright.dev/owned-by'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wheelwright-owned-variants
spec:
  policyName: wheelwright-owned-variants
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
    - expression: "request.userInfo.username == 'system:serviceaccount:wheelwright-system:wheelwright-hub'"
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
