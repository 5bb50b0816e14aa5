// Package condition is the one vocabulary of condition types and reasons that users, scripts and alerts may rely on.
package condition

// Condition types of a Component: Ready, which sums up, Progressing and Stalled, of which one is True as long as it is not Ready,
// and the stages of the pipeline in their order.
const (
	// Ready is True when the object matches its spec and is healthy.
	Ready = "Ready"
	// Progressing is True while the object is not Ready and can become Ready without a change.
	Progressing = "Progressing"
	// Stalled is True when the object is not Ready and needs a change, or has exceeded its progress deadline.
	Stalled = "Stalled"
	// Verified is True when the Component's origin, which determines its permissions, is verified.
	Verified = "Verified"
	// Rendered is True when the definition was loaded and evaluated with the Component's properties.
	Rendered = "Rendered"
	// Workflow is True when the last workflow has succeeded. Only Components whose definition has one have it.
	Workflow = "Workflow"
	// Applied is True when everything that was rendered is on the cluster.
	Applied = "Applied"
	// Healthy is True when the definition's health expression holds for the live objects.
	Healthy = "Healthy"
	// Pruning is True while objects that are no longer rendered still exist. It is absent otherwise, and blocks nothing.
	Pruning = "Pruning"
)

// Condition types of an Application, beside Ready.
const (
	// Accepted is True when the spec is valid: definitions resolve, properties fit them and dependencies form no cycle.
	Accepted = "Accepted"
	// Placed is True when the placement selects clusters that the namespace may reach.
	Placed = "Placed"
	// Dispatched is True when every selected cluster has the ManifestWorks of all components.
	Dispatched = "Dispatched"
	// RolledOut is True when every selected cluster is healthy with the newest content.
	RolledOut = "RolledOut"
)

// Published is a condition of a PackageRevision, beside Ready and Rendered: it is True when the revision has a number and its contents never
// change.
const Published = "Published"

// Condition types of a Space, beside Ready and Healthy. They are about the release that it delivers.
const (
	// Synced is True when the release is on all clusters.
	Synced = "Synced"
	// Succeeded is True when the release has been healthy on all clusters, even if it is unhealthy now.
	Succeeded = "Succeeded"
)

// Cleared is a condition of the addon's ManagedClusterAddOn that is being deleted: False as long as something that was delivered is on
// the cluster.
const Cleared = "WheelwrightCleared"

// Condition types of a ValdOperatorRelease, which are its phases too, in their order.
const (
	// WaitingClusterCreate is True when the infrastructure is valid and every cluster has an id and a name.
	WaitingClusterCreate = "WaitingClusterCreate"
	// WaitingCreateVrs is True when every cluster runs its ValdRelease.
	WaitingCreateVrs = "WaitingCreateVrs"
	// Completed is True when all earlier phases are True.
	Completed = "Completed"
	// SpecWarnings is True when Vald may not run well with the spec. It blocks nothing.
	SpecWarnings = "SpecWarnings"
)

// Reasons. Each is used with one meaning, whatever the condition.
const (
	// ReasonReady: the object matches its spec and is healthy.
	ReasonReady = "Ready"
	// ReasonProgressing: the object is being updated, and nothing has failed.
	ReasonProgressing = "Progressing"
	// ReasonWaiting: the object waits for another Component, a workflow step or a user.
	ReasonWaiting = "Waiting"
	// ReasonProgressDeadlineExceeded: the object did not become healthy within its progress deadline.
	ReasonProgressDeadlineExceeded = "ProgressDeadlineExceeded"
	// ReasonFromHub: the hub dispatched the Component.
	ReasonFromHub = "FromHub"
	// ReasonStandalone: a user applied the Component.
	ReasonStandalone = "Standalone"
	// ReasonComposed: the Component is part of another one, which the hub dispatched.
	ReasonComposed = "Composed"
	// ReasonAltered: a nested Component differs from what its parent rendered.
	ReasonAltered = "Altered"
	// ReasonUntrusted: the object claims to come from the hub, but has no valid signature for this cluster and name.
	ReasonUntrusted = "Untrusted"
	// ReasonReplayed: the hub has since signed a newer revision of the object, or withdrawn it.
	ReasonReplayed = "Replayed"
	// ReasonDeleting: the object is being deleted. The message names what remains.
	ReasonDeleting = "Deleting"
	// ReasonAccepted: the spec is valid.
	ReasonAccepted = "Accepted"
	// ReasonDefinitionNotFound: no definition has that name.
	ReasonDefinitionNotFound = "DefinitionNotFound"
	// ReasonDefinitionInvalid: the definition's CUE does not compile, or lacks what a definition needs.
	ReasonDefinitionInvalid = "DefinitionInvalid"
	// ReasonInvalidProperties: properties do not match the definition's parameters.
	ReasonInvalidProperties = "InvalidProperties"
	// ReasonDependencyCycle: dependsOn forms a cycle.
	ReasonDependencyCycle = "DependencyCycle"
	// ReasonUnknownDependency: dependsOn names a component that does not exist.
	ReasonUnknownDependency = "UnknownDependency"
	// ReasonTooLarge: an object does not fit into a ManifestWork.
	ReasonTooLarge = "TooLarge"
	// ReasonUnknownCluster: no ManagedCluster has that name.
	ReasonUnknownCluster = "UnknownCluster"
	// ReasonClusterNotBound: the cluster is in no ManagedClusterSet that is bound to the namespace.
	ReasonClusterNotBound = "ClusterNotBound"
	// ReasonInvalidSelector: a label selector is invalid.
	ReasonInvalidSelector = "InvalidSelector"
	// ReasonNoClusters: the placement selects no cluster. Delivered objects are kept.
	ReasonNoClusters = "NoClusters"
	// ReasonPlaced: clusters are selected.
	ReasonPlaced = "Placed"
	// ReasonClaimed: another owner delivers an object of that name to that cluster.
	ReasonClaimed = "Claimed"
	// ReasonDispatched: every ManifestWork is written.
	ReasonDispatched = "Dispatched"
	// ReasonDispatchFailed: the hub's API server rejected a ManifestWork.
	ReasonDispatchFailed = "DispatchFailed"
	// ReasonWaitingForDependency: a dependency is not healthy yet.
	ReasonWaitingForDependency = "WaitingForDependency"
	// ReasonWaitingForRollout: the cluster keeps its previous content until the rollout reaches it.
	ReasonWaitingForRollout = "WaitingForRollout"
	// ReasonPaused: a user paused the rollout.
	ReasonPaused = "Paused"
	// ReasonTooManyFailures: more clusters have failed than the rollout strategy allows.
	ReasonTooManyFailures = "TooManyFailures"
	// ReasonClustersOffline: only unreachable clusters are left.
	ReasonClustersOffline = "ClustersOffline"
	// ReasonWaitingForOutput: an output reads a field that another output's live object does not have yet.
	ReasonWaitingForOutput = "WaitingForOutput"
	// ReasonCompositionRefused: nested components form a cycle, or exceed the limits of nesting.
	ReasonCompositionRefused = "CompositionRefused"
	// ReasonUnhealthy: the agent reports that the current revision is not healthy.
	ReasonUnhealthy = "Unhealthy"
	// ReasonUnknown: the health cannot be determined.
	ReasonUnknown = "Unknown"
	// ReasonHealthy: healthy at the current revision.
	ReasonHealthy = "Healthy"
	// ReasonRendered: the definition rendered without errors.
	ReasonRendered = "Rendered"
	// ReasonRenderFailed: the definition cannot be evaluated with these properties.
	ReasonRenderFailed = "RenderFailed"
	// ReasonEvaluationExceeded: evaluating the definition exceeded its time or memory limit.
	ReasonEvaluationExceeded = "EvaluationExceeded"
	// ReasonApplied: all objects are applied.
	ReasonApplied = "Applied"
	// ReasonApplyFailed: the API server rejected an object.
	ReasonApplyFailed = "ApplyFailed"
	// ReasonTrackerRebuilt: the ResourceTracker was damaged, and the agent rebuilt it.
	ReasonTrackerRebuilt = "TrackerRebuilt"
	// ReasonOwnedByAnother: an object belongs to another Component, Space or tool.
	ReasonOwnedByAnother = "OwnedByAnother"
	// ReasonRollingOut: live objects have not caught up with what was applied.
	ReasonRollingOut = "RollingOut"
	// ReasonHealthCheckFailed: the health expression cannot be evaluated.
	ReasonHealthCheckFailed = "HealthCheckFailed"
	// ReasonExportsFailed: the Component is healthy, but an export cannot be evaluated.
	ReasonExportsFailed = "ExportsFailed"
	// ReasonUnresolved: the source of a property does not exist.
	ReasonUnresolved = "Unresolved"
	// ReasonUnusedParameter: a property has no effect. Only Events have this reason.
	ReasonUnusedParameter = "UnusedParameter"
	// ReasonTraitFailed: the Component is healthy, but a post trait failed.
	ReasonTraitFailed = "TraitFailed"
	// ReasonWorkflowRunning: a workflow is running. The message names what it waits for.
	ReasonWorkflowRunning = "WorkflowRunning"
	// ReasonWorkflowSuspended: the workflow waits for a user, or for a time.
	ReasonWorkflowSuspended = "WorkflowSuspended"
	// ReasonWorkflowSucceeded: every step of the workflow has run.
	ReasonWorkflowSucceeded = "WorkflowSucceeded"
	// ReasonWorkflowFailed: a step failed, and needs a new revision or a restart; or a Helm step has been failing for minutes, and is still retried.
	ReasonWorkflowFailed = "WorkflowFailed"
	// ReasonWorkflowTerminated: a user or a step terminated the workflow.
	ReasonWorkflowTerminated = "WorkflowTerminated"
	// ReasonUnbound: no operator on the cluster reconciles the object, so its health is unknown.
	ReasonUnbound = "Unbound"
	// ReasonPending: the object waits for something external, such as the creation of a cluster.
	ReasonPending = "Pending"
	// ReasonWarned: the spec was applied, with warnings.
	ReasonWarned = "Warned"
	// ReasonFewerAgents: a running Vald is scaled down to fewer agents. Only Events have this reason.
	ReasonFewerAgents = "FewerAgents"
	// ReasonSucceeded: the phase is complete.
	ReasonSucceeded = "Succeeded"
	// ReasonPublished: the revision is published and has a number.
	ReasonPublished = "Published"
	// ReasonConflicts: both sides of an upgrade changed the same values, and the task does not resolve the conflicts.
	ReasonConflicts = "Conflicts"
	// ReasonApprovalWithdrawn: the revision could not be published when it was approved, and needs a new approval.
	ReasonApprovalWithdrawn = "ApprovalWithdrawn"
	// ReasonGatesNotMet: the package's readiness gates are not all True.
	ReasonGatesNotMet = "GatesNotMet"
	// ReasonInvalidObject: an API server would reject an object of the package.
	ReasonInvalidObject = "InvalidObject"
	// ReasonUnusable: the package is valid, but its Space cannot deliver it.
	ReasonUnusable = "Unusable"
	// ReasonGitFailed: a git repository cannot be read.
	ReasonGitFailed = "GitFailed"
	// ReasonNotPublished: there is no published revision.
	ReasonNotPublished = "NotPublished"
	// ReasonNoTarget: the Space has no target, so it delivers nothing.
	ReasonNoTarget = "NoTarget"
	// ReasonReleaseRefused: the published revision cannot be delivered.
	ReasonReleaseRefused = "ReleaseRefused"
	// ReasonWindowClosed: a ChangeWindow blocks changes now.
	ReasonWindowClosed = "WindowClosed"
	// ReasonSuperseded: a newer revision has replaced this one.
	ReasonSuperseded = "Superseded"
	// ReasonQueued: an earlier ChangeOrder has not finished.
	ReasonQueued = "Queued"
	// ReasonGateClosed: the next stage's prerequisites are not met.
	ReasonGateClosed = "GateClosed"
	// ReasonAborted: the ChangeOrder was aborted.
	ReasonAborted = "Aborted"
	// ReasonPlanRefused: the ChangeOrder's plan is invalid.
	ReasonPlanRefused = "PlanRefused"
	// ReasonTaskFailed: a task of the package revision failed. The message says what to change.
	ReasonTaskFailed = "TaskFailed"
	// ReasonFailed: the phase failed. The message says what to change.
	ReasonFailed = "Failed"
)
