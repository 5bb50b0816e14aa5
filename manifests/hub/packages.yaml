# Generated from charts/wheelwright-hub by 'make generate'.
# The lifecycle of package revisions. The API server enforces it for every client, also while the hub manager is down.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: wheelwright-packagerevisions
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [package.wheelwright.dev]
        apiVersions: ["*"]
        resources: [packagerevisions]
        operations: [CREATE, UPDATE, DELETE]
  matchConditions:
    - name: not-the-hub
      expression: "request.userInfo.username != 'system:serviceaccount:wheelwright-system:wheelwright-hub'"
  variables:
    - name: was
      expression: "request.operation == 'CREATE' ? '' : request.operation == 'DELETE' ? oldObject.?status.?lifecycle.orValue('Draft') : oldObject.spec.lifecycle"
    - name: wanted
      expression: "request.operation == 'DELETE' ? 'deleted' : object.spec.lifecycle"
    # Anything can be deleted in a terminating namespace.
    - name: leaves
      expression: "request.operation == 'DELETE' && has(namespaceObject.metadata.deletionTimestamp)"
    - name: proposes
      expression: "variables.was == 'Draft' && variables.wanted == 'Proposed'"
    - name: approves
      expression: "variables.was == 'Proposed' && variables.wanted == 'Published'"
    - name: withdraws
      expression: "variables.was == 'Published' && variables.wanted == 'Proposed' && oldObject.?status.?lifecycle.orValue('') == 'Proposed'"
    - name: ready
      expression: "has(object.status) && has(object.status.conditions) ? object.status.conditions.filter(c, c.type == 'Ready') : []"
    - name: secrets
      expression: "request.operation == 'DELETE' || !has(object.spec.tasks) || (request.operation == 'UPDATE' && object.spec.tasks == oldObject.spec.?tasks.orValue([])) ? [] : object.spec.tasks.filter(t, has(t.clone) && has(t.clone.upstreamRef.git) && has(t.clone.upstreamRef.git.secretRef)).map(t, t.clone.upstreamRef.git.secretRef.name)"
    # Labels that only the hub sets.
    - name: labels
      expression: "request.operation == 'DELETE' ? [] : ['package.wheelwright.dev/latest', 'change.wheelwright.dev/order', 'change.wheelwright.dev/order-uid', 'change.wheelwright.dev/stopped', 'change.wheelwright.dev/rollback']"
  validations:
    - expression: "variables.was != '' || variables.wanted == 'Draft'"
      message: "a package revision begins as a Draft: set spec.lifecycle to Draft, or leave it out"
    - expression: "variables.was != '' || !object.spec.workspaceName.matches('^v[0-9]+$')"
      message: "workspaceName must not be v and a number: these are the names of published revisions"
    - expression: >-
        variables.was == '' || variables.was == variables.wanted || variables.was + ' ' + variables.wanted in
        ['Draft Proposed', 'Proposed Draft', 'Proposed Published', 'Published DeletionProposed', 'DeletionProposed Published',
        'Draft deleted', 'Proposed deleted', 'DeletionProposed deleted'] || variables.leaves || variables.withdraws
      reason: Forbidden
      messageExpression: >-
        'it is ' + variables.was + (variables.wanted == 'deleted' ? ' and cannot be deleted: propose its deletion first, by setting spec.lifecycle to DeletionProposed'
        : variables.was == 'Draft' ? ' and cannot become ' + variables.wanted + ': propose it first, by setting spec.lifecycle to Proposed'
        : variables.was == 'Proposed' ? ' and cannot become ' + variables.wanted + ': approve it by setting spec.lifecycle to Published, or reject it by setting it to Draft'
        : ' and cannot become ' + variables.wanted + ': create another revision with an edit task')
    - expression: "variables.wanted != 'deleted' || variables.leaves || oldObject.?status.?downstreams.orValue(0) == 0"
      reason: Forbidden
      messageExpression: "'it cannot be deleted, since ' + string(oldObject.status.downstreams) + ' other revisions have it as their upstream: upgrade or delete those first'"
    # Spaces deliver the newest existing revision.
    - expression: >-
        variables.was != 'DeletionProposed' || variables.wanted != 'deleted' || variables.leaves || authorizer.group('package.wheelwright.dev')
        .resource('packagerevisions').subresource('approval').namespace(request.namespace).name(request.name).check('update').allowed()
      reason: Forbidden
      messageExpression: "request.userInfo.username + ' cannot delete it, since it is published: that requires the permission to update packagerevisions/approval'"
    - expression: >-
        request.operation != 'UPDATE' || (variables.was == 'Draft' && !variables.proposes) || (object.spec.?tasks == oldObject.spec.?tasks &&
        object.spec.?resources == oldObject.spec.?resources && object.spec.?onRenderFailure == oldObject.spec.?onRenderFailure &&
        (variables.proposes || object.spec.?proposedBy == oldObject.spec.?proposedBy))
      reason: Forbidden
      messageExpression: >-
        variables.proposes ? 'it cannot be changed and proposed at once: change it first, and propose it when it is ready'
        : 'it is ' + variables.was + ', and only a Draft can be changed: ' +
        (variables.was == 'Proposed' ? 'reject it first, by setting spec.lifecycle to Draft' : 'create another revision with an edit task')
    - expression: >-
        !variables.proposes || (object.status.?observedGeneration.orValue(0) == oldObject.metadata.generation &&
        variables.ready.exists(c, c.status == 'True'))
      reason: Forbidden
      messageExpression: "'it cannot be proposed yet: ' + (variables.ready.size() > 0 ? variables.ready[0].message : 'the hub has not created its contents')"
    # ChangeOrders and Repositories rely on it: nobody approves what they have proposed.
    - expression: "!variables.proposes || object.spec.?proposedBy.orValue('') == request.userInfo.username"
      reason: Forbidden
      messageExpression: >-
        object.spec.?proposedBy.orValue('') == '' ? 'to propose it, also set spec.proposedBy to your user name, ' + request.userInfo.username
        : 'spec.proposedBy must be the user who proposes it: ' + request.userInfo.username
    - expression: >-
        !variables.approves || authorizer.group('package.wheelwright.dev').resource('packagerevisions').subresource('approval')
        .namespace(request.namespace).name(request.name).check('update').allowed()
      reason: Forbidden
      messageExpression: "request.userInfo.username + ' cannot approve it: that requires the permission to update packagerevisions/approval'"
    - expression: >-
        !variables.withdraws || authorizer.group('package.wheelwright.dev').resource('packagerevisions').subresource('approval')
        .namespace(request.namespace).name(request.name).check('update').allowed()
      reason: Forbidden
      messageExpression: "request.userInfo.username + ' cannot withdraw the approval: that requires the permission to update packagerevisions/approval'"
    - expression: "!variables.approves || object.status.?lifecycle.orValue('') == 'Proposed'"
      reason: Forbidden
      message: "the hub has not processed the proposal yet: try again in a moment"
    - expression: "!variables.approves || object.spec.?approval.?by.orValue('') == request.userInfo.username"
      reason: Forbidden
      messageExpression: "'spec.approval.by must be the user who approves it: ' + request.userInfo.username"
    - expression: "!variables.approves || object.spec.?approval.?resources.orValue('') == object.status.?resources.orValue('-')"
      reason: Forbidden
      messageExpression: "'spec.approval.resources must name the contents that are approved, which are now ' + object.status.?resources.orValue('missing')"
    - expression: "variables.approves || request.operation != 'UPDATE' || object.spec.?approval == oldObject.spec.?approval || variables.wanted == 'Draft' || (variables.withdraws && !has(object.spec.approval))"
      reason: Forbidden
      message: "spec.approval can only be set together with spec.lifecycle Published"
    - expression: "variables.secrets.all(s, authorizer.group('').resource('secrets').namespace(request.namespace).name(s).check('get').allowed())"
      reason: Forbidden
      messageExpression: "request.userInfo.username + ' cannot use the Secrets that the tasks name: that requires the permission to get them'"
    - expression: "variables.labels.all(l, object.metadata.?labels[?l].orValue('') == (request.operation == 'UPDATE' ? oldObject.metadata.?labels[?l].orValue('') : ''))"
      reason: Forbidden
      messageExpression: "'only the hub sets the labels ' + variables.labels.join(', ')"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wheelwright-packagerevisions
spec:
  policyName: wheelwright-packagerevisions
  validationActions: [Deny]
---
# Repositories can ask for a second person.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: wheelwright-second-person
spec:
  paramKind:
    apiVersion: package.wheelwright.dev/v1alpha1
    kind: Repository
  matchConstraints:
    resourceRules:
      - apiGroups: [package.wheelwright.dev]
        apiVersions: ["*"]
        resources: [packagerevisions]
        operations: [UPDATE]
  matchConditions:
    - name: not-the-hub
      expression: "request.userInfo.username != 'system:serviceaccount:wheelwright-system:wheelwright-hub'"
  variables:
    - name: asked
      expression: "params.metadata.name == object.spec.repository && params.spec.?approvalPolicy.orValue('') == 'SecondPerson'"
  validations:
    - expression: "!variables.asked || object.spec.lifecycle != 'Published' || oldObject.spec.lifecycle != 'Proposed' || object.spec.?proposedBy.orValue(request.userInfo.username) != request.userInfo.username"
      reason: Forbidden
      messageExpression: "'repository ' + params.metadata.name + ' requires a second person: ' + request.userInfo.username + ' has proposed it and cannot approve it'"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wheelwright-second-person
spec:
  policyName: wheelwright-second-person
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
  validationActions: [Deny]
---
# Approved contents cannot be replaced, because clients and the hub use separate names.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: wheelwright-packagerevisionresources
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [package.wheelwright.dev]
        apiVersions: ["*"]
        resources: [packagerevisionresources]
        operations: [CREATE, UPDATE, DELETE]
  matchConditions:
    - name: not-the-hub
      expression: "request.userInfo.username != 'system:serviceaccount:wheelwright-system:wheelwright-hub'"
    # The garbage collector and the deletion of namespaces.
    - name: not-kubernetes
      expression: "!(request.userInfo.username in ['system:kube-controller-manager', 'system:serviceaccount:kube-system:generic-garbage-collector', 'system:serviceaccount:kube-system:namespace-controller'])"
  validations:
    # The hub's names have dots.
    - expression: "(request.name.startsWith('push-') && !request.name.contains('.')) || (request.operation == 'CREATE' && request.name == '' && object.metadata.generateName.startsWith('push-') && !object.metadata.generateName.contains('.'))"
      reason: Forbidden
      message: "only the hub writes and deletes these contents: create a PackageRevisionResources whose name begins with push- and has no dot, and name it in spec.resources of a draft"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wheelwright-packagerevisionresources
spec:
  policyName: wheelwright-packagerevisionresources
  validationActions: [Deny]
---
# Otherwise anyone who can create a Repository could have the hub send a Secret to a server of their choice.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: wheelwright-repositories
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [package.wheelwright.dev]
        apiVersions: ["*"]
        resources: [repositories]
        operations: [CREATE, UPDATE]
  validations:
    - expression: "!has(object.spec.git) || !has(object.spec.git.secretRef) || authorizer.group('').resource('secrets').namespace(request.namespace).name(object.spec.git.secretRef.name).check('get').allowed()"
      reason: Forbidden
      messageExpression: "request.userInfo.username + ' cannot use the Secret ' + object.spec.git.secretRef.name + ': that requires the permission to get it'"
    # The address cannot be changed later. Whether the hub accepts addresses without TLS is known only to its manager.
    - expression: "request.operation != 'CREATE' || !has(object.spec.git) || !object.spec.git.repo.matches('://[^/@]*:[^/]*@')"
      message: "spec.git.repo must not contain a password: put it into a Secret, and name that in spec.git.secretRef"
    - expression: >-
        request.operation != 'CREATE' || !has(object.spec.git) ||
        object.spec.git.repo.matches('^(?i:(https?|ssh|git)://[^/ ]+(/[^?#]*)?|[^/: ]+:/?[^/].*|(file://|[.]{0,2})/.+)$')
      message: "spec.git.repo must be an address such as https://HOST/PATH, ssh://USER@HOST/PATH or USER@HOST:PATH"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wheelwright-repositories
spec:
  policyName: wheelwright-repositories
  validationActions: [Deny]
