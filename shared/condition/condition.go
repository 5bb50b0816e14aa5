// Package condition is the one vocabulary of condition types and reasons that users, scripts and alerts may rely on.
package condition

// Condition types of a Component: Ready, which sums up, Progressing and Stalled, of which one is True as long as it is not Ready,
// and the stages of the pipeline in their order.
const (
	// Ready is True when the object is what its spec says and healthy.
	Ready = "Ready"
	// Progressing is True as long as the object is not Ready and may become so by itself.
	Progressing = "Progressing"
	// Stalled is True when the object is not Ready and nothing but a change will make it so, or when it has been on its way for
	// longer than it may.
	Stalled = "Stalled"
	// Verified is True when it is known where the Component comes from, and so whose rights it has.
	Verified = "Verified"
	// Rendered is True when the definition was loaded and evaluated with the Component's properties.
	Rendered = "Rendered"
	// Workflow is True when the last workflow has succeeded. Only Components whose definition has one have it.
	Workflow = "Workflow"
	// Applied is True when everything that was rendered is on the cluster.
	Applied = "Applied"
	// Healthy is True when the definition's health expression holds for the live objects.
	Healthy = "Healthy"
	// Pruning is True as long as objects that are no longer rendered are still there. It is absent otherwise, and holds up nothing.
	Pruning = "Pruning"
)

// Condition types of an Application, beside Ready.
const (
	// Accepted is True when the spec is valid: definitions resolve, properties fit them and dependencies form no cycle.
	Accepted = "Accepted"
	// Placed is True when the placement selects clusters that the namespace may reach.
	Placed = "Placed"
	// Dispatched is True when every wanted object is in its work, on every selected cluster.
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
	// Succeeded is True when the release has been healthy on all clusters, whatever has become of it since.
	Succeeded = "Succeeded"
)

// Cleared is a condition of the addon's ManagedClusterAddOn that is being deleted: False as long as something that was delivered is on
// the cluster.
const Cleared = "WheelwrightCleared"

// Condition types of a ValdOperatorRelease, which are its phases too, in their order.
const (
	// WaitingClusterCreate is True when the infrastructure is valid and every cluster has an id and a name.
	WaitingClusterCreate = "WaitingClusterCreate"
	// WaitingCreateVrs is True when every cluster runs what its ValdRelease says.
	WaitingCreateVrs = "WaitingCreateVrs"
	// Completed is True when all phases before it are.
	Completed = "Completed"
	// SpecWarnings is no phase: it is True when there is something that Vald may not run well with. It holds up nothing.
	SpecWarnings = "SpecWarnings"
)

// Reasons. Each is used with one meaning, whatever the condition.
const (
	// ReasonReady: everything is as wanted.
	ReasonReady = "Ready"
	// ReasonProgressing: on the way; nothing is wrong yet.
	ReasonProgressing = "Progressing"
	// ReasonWaiting: on the way, held up by something that is not the object's own: another Component, a step, a person.
	ReasonWaiting = "Waiting"
	// ReasonProgressDeadlineExceeded: on the way for longer than the progress deadline.
	ReasonProgressDeadlineExceeded = "ProgressDeadlineExceeded"
	// ReasonFromHub: the hub dispatched the Component.
	ReasonFromHub = "FromHub"
	// ReasonStandalone: a person applied the Component.
	ReasonStandalone = "Standalone"
	// ReasonComposed: the Component is part of another one, which the hub dispatched.
	ReasonComposed = "Composed"
	// ReasonAltered: the Component is part of another one, and is not what that one rendered.
	ReasonAltered = "Altered"
	// ReasonUntrusted: it claims to come from the hub, and is not signed by it, for this cluster and this object.
	ReasonUntrusted = "Untrusted"
	// ReasonReplayed: the hub signed it, and has signed something newer since, or withdrawn it.
	ReasonReplayed = "Replayed"
	// ReasonDeleting: being deleted; the message names what is still there.
	ReasonDeleting = "Deleting"
	// ReasonAccepted: the spec is valid.
	ReasonAccepted = "Accepted"
	// ReasonDefinitionNotFound: no definition of that name.
	ReasonDefinitionNotFound = "DefinitionNotFound"
	// ReasonDefinitionInvalid: the definition's CUE does not compile, or lacks what a definition needs.
	ReasonDefinitionInvalid = "DefinitionInvalid"
	// ReasonInvalidProperties: properties do not fit the definition's parameters.
	ReasonInvalidProperties = "InvalidProperties"
	// ReasonDependencyCycle: dependsOn goes round in a circle.
	ReasonDependencyCycle = "DependencyCycle"
	// ReasonUnknownDependency: dependsOn names no component.
	ReasonUnknownDependency = "UnknownDependency"
	// ReasonTooLarge: an object does not fit into a ManifestWork.
	ReasonTooLarge = "TooLarge"
	// ReasonUnknownCluster: no ManagedCluster of that name.
	ReasonUnknownCluster = "UnknownCluster"
	// ReasonClusterNotBound: the cluster is in no ManagedClusterSet that is bound to the namespace.
	ReasonClusterNotBound = "ClusterNotBound"
	// ReasonInvalidSelector: a selector cannot be read.
	ReasonInvalidSelector = "InvalidSelector"
	// ReasonNoClusters: the placement selects nothing; what was delivered stays.
	ReasonNoClusters = "NoClusters"
	// ReasonPlaced: clusters are selected.
	ReasonPlaced = "Placed"
	// ReasonClaimed: another owner delivers an object of that name to that cluster.
	ReasonClaimed = "Claimed"
	// ReasonDispatched: every work is written.
	ReasonDispatched = "Dispatched"
	// ReasonDispatchFailed: the hub's API refused the work.
	ReasonDispatchFailed = "DispatchFailed"
	// ReasonWaitingForDependency: an upstream component is not healthy yet.
	ReasonWaitingForDependency = "WaitingForDependency"
	// ReasonWaitingForRollout: the cluster has what it had before, and gets the newest content when it is its turn.
	ReasonWaitingForRollout = "WaitingForRollout"
	// ReasonPaused: a person holds up what is new.
	ReasonPaused = "Paused"
	// ReasonTooManyFailures: more clusters have failed than the rollout strategy allows.
	ReasonTooManyFailures = "TooManyFailures"
	// ReasonClustersOffline: everything is done but on clusters that are not heard of.
	ReasonClustersOffline = "ClustersOffline"
	// ReasonWaitingForOutput: an output reads what is not there yet of the live object of another one.
	ReasonWaitingForOutput = "WaitingForOutput"
	// ReasonCompositionRefused: a component is made of itself, or of too many, one within the other.
	ReasonCompositionRefused = "CompositionRefused"
	// ReasonUnhealthy: the spoke says that the current revision is not healthy.
	ReasonUnhealthy = "Unhealthy"
	// ReasonUnknown: the state cannot be read.
	ReasonUnknown = "Unknown"
	// ReasonHealthy: healthy at the current revision.
	ReasonHealthy = "Healthy"
	// ReasonRendered: rendered without a problem.
	ReasonRendered = "Rendered"
	// ReasonRenderFailed: the definition cannot be evaluated with these properties.
	ReasonRenderFailed = "RenderFailed"
	// ReasonEvaluationExceeded: evaluating the definition took more time or memory than it may, and was ended.
	ReasonEvaluationExceeded = "EvaluationExceeded"
	// ReasonApplied: all objects are applied.
	ReasonApplied = "Applied"
	// ReasonApplyFailed: an object was refused by the API server.
	ReasonApplyFailed = "ApplyFailed"
	// ReasonTrackerRebuilt: the record of what is applied was damaged, and is made anew.
	ReasonTrackerRebuilt = "TrackerRebuilt"
	// ReasonOwnedByAnother: an object belongs to another Component.
	ReasonOwnedByAnother = "OwnedByAnother"
	// ReasonRollingOut: live objects have not caught up with what was applied.
	ReasonRollingOut = "RollingOut"
	// ReasonHealthCheckFailed: the health expression itself is broken.
	ReasonHealthCheckFailed = "HealthCheckFailed"
	// ReasonExportsFailed: healthy, but an export cannot be evaluated.
	ReasonExportsFailed = "ExportsFailed"
	// ReasonUnresolved: a property takes its value from something that is not there.
	ReasonUnresolved = "Unresolved"
	// ReasonUnusedParameter: a property is accepted and has no effect. It is the reason of events only.
	ReasonUnusedParameter = "UnusedParameter"
	// ReasonTraitFailed: healthy, but a trait cannot add what it adds to a healthy component.
	ReasonTraitFailed = "TraitFailed"
	// ReasonWorkflowRunning: the workflow of an event runs; the message says what it waits for.
	ReasonWorkflowRunning = "WorkflowRunning"
	// ReasonWorkflowSuspended: the workflow waits for a person, or for a time.
	ReasonWorkflowSuspended = "WorkflowSuspended"
	// ReasonWorkflowSucceeded: every step of the workflow has run.
	ReasonWorkflowSucceeded = "WorkflowSucceeded"
	// ReasonWorkflowFailed: a step failed for good. The event is over, and a new revision or a restart begins another try.
	ReasonWorkflowFailed = "WorkflowFailed"
	// ReasonWorkflowTerminated: a person or a step ended the workflow.
	ReasonWorkflowTerminated = "WorkflowTerminated"
	// ReasonUnbound: nobody on the cluster makes anything of the object, so that nothing can be said of it.
	ReasonUnbound = "Unbound"
	// ReasonPending: on the way, and waiting for somebody else, such as for a cluster to be made.
	ReasonPending = "Pending"
	// ReasonWarned: what was asked for is done, and may not be what was meant.
	ReasonWarned = "Warned"
	// ReasonFewerAgents: a Vald that runs gets fewer agents. It is the reason of events only.
	ReasonFewerAgents = "FewerAgents"
	// ReasonSucceeded: the phase is done.
	ReasonSucceeded = "Succeeded"
	// ReasonPublished: published under a number.
	ReasonPublished = "Published"
	// ReasonConflicts: both sides of an upgrade changed the same values, and the task does not say which to take.
	ReasonConflicts = "Conflicts"
	// ReasonApprovalWithdrawn: the revision could not be published when it was approved, and needs a new approval.
	ReasonApprovalWithdrawn = "ApprovalWithdrawn"
	// ReasonGatesNotMet: conditions that the package must have are not True.
	ReasonGatesNotMet = "GatesNotMet"
	// ReasonInvalidObject: an object would be refused by an API server.
	ReasonInvalidObject = "InvalidObject"
	// ReasonUnusable: the contents are valid, and those who use them cannot.
	ReasonUnusable = "Unusable"
	// ReasonGitFailed: a git repository cannot be read.
	ReasonGitFailed = "GitFailed"
	// ReasonNotPublished: there is no published revision.
	ReasonNotPublished = "NotPublished"
	// ReasonNoTarget: it is never delivered.
	ReasonNoTarget = "NoTarget"
	// ReasonReleaseRefused: what was published cannot be delivered.
	ReasonReleaseRefused = "ReleaseRefused"
	// ReasonWindowClosed: a ChangeWindow does not let it change now.
	ReasonWindowClosed = "WindowClosed"
	// ReasonSuperseded: something newer has taken its place.
	ReasonSuperseded = "Superseded"
	// ReasonQueued: another ChangeOrder comes first.
	ReasonQueued = "Queued"
	// ReasonGateClosed: what must hold before a stage begins does not.
	ReasonGateClosed = "GateClosed"
	// ReasonAborted by a person.
	ReasonAborted = "Aborted"
	// ReasonPlanRefused: a ChangeOrder cannot be carried out as it is.
	ReasonPlanRefused = "PlanRefused"
	// ReasonTaskFailed: a task cannot be carried out, and the message says what to change.
	ReasonTaskFailed = "TaskFailed"
	// ReasonFailed: the phase cannot be done, and the message says what to change.
	ReasonFailed = "Failed"
)
