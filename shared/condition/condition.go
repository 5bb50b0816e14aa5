package condition

// Condition types of a Component. Ready is the summary; while it is not True, either Progressing or Stalled is. The
// remaining types are the pipeline stages, in order.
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

// Condition types of an Application, in addition to Ready.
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

// Published is True when a PackageRevision has a number and is immutable. Its other conditions are Ready and Rendered.
const Published = "Published"

// Condition types of a Space, in addition to Ready and Healthy. They describe its current release.
const (
	// Synced is True when the release is on all clusters.
	Synced = "Synced"
	// Succeeded is True when the release has been healthy on all clusters, even if it is unhealthy now.
	Succeeded = "Succeeded"
)

// Cleared is a condition of a terminating ManagedClusterAddOn. It is False while delivered objects remain on the
// cluster.
const Cleared = "WheelwrightCleared"

// Condition types of a ValdOperatorRelease. They are also its phases, in order.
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

// Reasons. Each has the same meaning in every condition.
const (
	// ReasonReady means that the object matches its spec and is healthy.
	ReasonReady = "Ready"
	// ReasonProgressing means that the object is being updated, and nothing has failed.
	ReasonProgressing = "Progressing"
	// ReasonWaiting means that the object waits for another Component, a workflow step or a user.
	ReasonWaiting = "Waiting"
	// ReasonProgressDeadlineExceeded means that the object did not become healthy within its progress deadline.
	ReasonProgressDeadlineExceeded = "ProgressDeadlineExceeded"
	// ReasonFromHub means that the hub dispatched the Component.
	ReasonFromHub = "FromHub"
	// ReasonStandalone means that a user applied the Component.
	ReasonStandalone = "Standalone"
	// ReasonComposed means that the Component is part of another one, which the hub dispatched.
	ReasonComposed = "Composed"
	// ReasonAltered means that a nested Component differs from what its parent rendered.
	ReasonAltered = "Altered"
	// ReasonUntrusted means that the object claims to come from the hub, but has no valid signature for this cluster and name.
	ReasonUntrusted = "Untrusted"
	// ReasonReplayed means that the hub has since signed a newer revision of the object, or withdrawn it.
	ReasonReplayed = "Replayed"
	// ReasonDeleting means that the object is being deleted. The message names what remains.
	ReasonDeleting = "Deleting"
	// ReasonAccepted means that the spec is valid.
	ReasonAccepted = "Accepted"
	// ReasonDefinitionNotFound means that no definition has that name.
	ReasonDefinitionNotFound = "DefinitionNotFound"
	// ReasonDefinitionInvalid means that the definition's CUE does not compile, or lacks required fields.
	ReasonDefinitionInvalid = "DefinitionInvalid"
	// ReasonInvalidProperties means that properties do not match the definition's parameters.
	ReasonInvalidProperties = "InvalidProperties"
	// ReasonDependencyCycle means that dependsOn forms a cycle.
	ReasonDependencyCycle = "DependencyCycle"
	// ReasonUnknownDependency means that dependsOn names a component that does not exist.
	ReasonUnknownDependency = "UnknownDependency"
	// ReasonTooLarge means that an object does not fit into a ManifestWork.
	ReasonTooLarge = "TooLarge"
	// ReasonUnknownCluster means that no ManagedCluster has that name.
	ReasonUnknownCluster = "UnknownCluster"
	// ReasonClusterNotBound means that the cluster is in no ManagedClusterSet that is bound to the namespace.
	ReasonClusterNotBound = "ClusterNotBound"
	// ReasonInvalidSelector means that a label selector is invalid.
	ReasonInvalidSelector = "InvalidSelector"
	// ReasonNoClusters means that the placement selects no cluster. Delivered objects are kept.
	ReasonNoClusters = "NoClusters"
	// ReasonPlaced means that clusters are selected.
	ReasonPlaced = "Placed"
	// ReasonClaimed means that another owner delivers an object of that name to that cluster.
	ReasonClaimed = "Claimed"
	// ReasonDispatched means that every ManifestWork is written.
	ReasonDispatched = "Dispatched"
	// ReasonDispatchFailed means that the hub's API server rejected a ManifestWork.
	ReasonDispatchFailed = "DispatchFailed"
	// ReasonWaitingForDependency means that a dependency is not healthy yet.
	ReasonWaitingForDependency = "WaitingForDependency"
	// ReasonWaitingForRollout means that the cluster keeps its previous content until the rollout reaches it.
	ReasonWaitingForRollout = "WaitingForRollout"
	// ReasonPaused means that a user paused the rollout.
	ReasonPaused = "Paused"
	// ReasonTooManyFailures means that more clusters have failed than the rollout strategy allows.
	ReasonTooManyFailures = "TooManyFailures"
	// ReasonClustersOffline means that only unreachable clusters are left.
	ReasonClustersOffline = "ClustersOffline"
	// ReasonWaitingForOutput means that an output reads a field that another output's live object does not have yet.
	ReasonWaitingForOutput = "WaitingForOutput"
	// ReasonCompositionRefused means that nested components form a cycle, or exceed the limits of nesting.
	ReasonCompositionRefused = "CompositionRefused"
	// ReasonUnhealthy means that the agent reports that the current revision is not healthy.
	ReasonUnhealthy = "Unhealthy"
	// ReasonUnknown means that the health cannot be determined.
	ReasonUnknown = "Unknown"
	// ReasonHealthy means that the object is healthy at the current revision.
	ReasonHealthy = "Healthy"
	// ReasonRendered means that the definition rendered without errors.
	ReasonRendered = "Rendered"
	// ReasonRenderFailed means that the definition cannot be evaluated with these properties.
	ReasonRenderFailed = "RenderFailed"
	// ReasonEvaluationExceeded means that evaluating the definition exceeded its time or memory limit.
	ReasonEvaluationExceeded = "EvaluationExceeded"
	// ReasonApplied means that all objects are applied.
	ReasonApplied = "Applied"
	// ReasonApplyFailed means that the API server rejected an object.
	ReasonApplyFailed = "ApplyFailed"
	// ReasonTrackerRebuilt means that the ResourceTracker was damaged, and the agent rebuilt it.
	ReasonTrackerRebuilt = "TrackerRebuilt"
	// ReasonOwnedByAnother means that an object belongs to another Component, Space or tool.
	ReasonOwnedByAnother = "OwnedByAnother"
	// ReasonRollingOut means that live objects have not caught up with what was applied.
	ReasonRollingOut = "RollingOut"
	// ReasonHealthCheckFailed means that the health expression cannot be evaluated.
	ReasonHealthCheckFailed = "HealthCheckFailed"
	// ReasonExportsFailed means that the Component is healthy, but an export cannot be evaluated.
	ReasonExportsFailed = "ExportsFailed"
	// ReasonUnresolved means that the source of a property does not exist.
	ReasonUnresolved = "Unresolved"
	// ReasonUnusedParameter means that a property has no effect. Only Events have this reason.
	ReasonUnusedParameter = "UnusedParameter"
	// ReasonTraitFailed means that the Component is healthy, but a post trait failed.
	ReasonTraitFailed = "TraitFailed"
	// ReasonWorkflowRunning means that a workflow is running. The message names what it waits for.
	ReasonWorkflowRunning = "WorkflowRunning"
	// ReasonWorkflowSuspended means that the workflow waits for a user, or for a time.
	ReasonWorkflowSuspended = "WorkflowSuspended"
	// ReasonWorkflowSucceeded means that every step of the workflow has run.
	ReasonWorkflowSucceeded = "WorkflowSucceeded"
	// ReasonWorkflowFailed means that a step failed, and needs a new revision or a restart; or a Helm step has been failing for minutes,
	// and is still retried.
	ReasonWorkflowFailed = "WorkflowFailed"
	// ReasonWorkflowTerminated means that a user or a step terminated the workflow.
	ReasonWorkflowTerminated = "WorkflowTerminated"
	// ReasonUnbound means that no operator on the cluster reconciles the object, so its health is unknown.
	ReasonUnbound = "Unbound"
	// ReasonPending means that the object waits for something external, such as the creation of a cluster.
	ReasonPending = "Pending"
	// ReasonWarned means that the spec was applied, with warnings.
	ReasonWarned = "Warned"
	// ReasonFewerAgents means that a running Vald is scaled down to fewer agents. Only Events have this reason.
	ReasonFewerAgents = "FewerAgents"
	// ReasonSucceeded means that the phase is complete.
	ReasonSucceeded = "Succeeded"
	// ReasonPublished means that the revision is published and has a number.
	ReasonPublished = "Published"
	// ReasonConflicts means that both sides of an upgrade changed the same values, and the task does not resolve the conflicts.
	ReasonConflicts = "Conflicts"
	// ReasonApprovalWithdrawn means that the revision could not be published when it was approved, and needs a new approval.
	ReasonApprovalWithdrawn = "ApprovalWithdrawn"
	// ReasonGatesNotMet means that the package's readiness gates are not all True.
	ReasonGatesNotMet = "GatesNotMet"
	// ReasonInvalidObject means that an API server would reject an object of the package.
	ReasonInvalidObject = "InvalidObject"
	// ReasonUnusable means that the package is valid, but its Space cannot deliver it.
	ReasonUnusable = "Unusable"
	// ReasonGitFailed means that a git repository cannot be read.
	ReasonGitFailed = "GitFailed"
	// ReasonNotPublished means that there is no published revision.
	ReasonNotPublished = "NotPublished"
	// ReasonNoTarget means that the Space has no target, so it delivers nothing.
	ReasonNoTarget = "NoTarget"
	// ReasonReleaseRefused means that the published revision cannot be delivered.
	ReasonReleaseRefused = "ReleaseRefused"
	// ReasonWindowClosed means that a ChangeWindow blocks changes now.
	ReasonWindowClosed = "WindowClosed"
	// ReasonSuperseded means that a newer revision has replaced this one.
	ReasonSuperseded = "Superseded"
	// ReasonQueued means that an earlier ChangeOrder has not finished.
	ReasonQueued = "Queued"
	// ReasonGateClosed means that the next stage's prerequisites are not met.
	ReasonGateClosed = "GateClosed"
	// ReasonAborted means that the ChangeOrder was aborted.
	ReasonAborted = "Aborted"
	// ReasonPlanRefused means that the ChangeOrder's plan is invalid.
	ReasonPlanRefused = "PlanRefused"
	// ReasonTaskFailed means that a task of the package revision failed. The message says what to change.
	ReasonTaskFailed = "TaskFailed"
	// ReasonFailed means that the phase failed. The message says what to change.
	ReasonFailed = "Failed"
)
