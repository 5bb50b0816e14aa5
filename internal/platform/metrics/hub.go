package metrics

// Hub has the metrics of the hub manager.
var Hub = &Set{}

// waits are buckets in seconds, from a small edit to an approval after a weekend.
var waits = []float64{1, 5, 15, 30, 60, 120, 300, 600, 1800, 3600, 4 * 3600, 24 * 3600, 72 * 3600}

// Metrics of the hub manager.
var (
	HubLeader = Hub.gauge("wheelwright_hub_leader",
		"1 on the leader. Other replicas export no wheelwright_ metrics.", "version")
	ApplicationState = Hub.gauge("wheelwright_application_state",
		"1 for the current state of an Application: Progressing, Ready, Paused, Blocked, Failed, RolledBack, Degraded, Unknown or Deleting.",
		"namespace", "name", "state")
	ApplicationClusters = Hub.gauge("wheelwright_application_clusters",
		"Clusters of an Application by the state of its latest revision: Healthy, Progressing, Failed, Waiting or Offline.",
		"namespace", "name", "state")
	SpaceState = Hub.gauge("wheelwright_space_state",
		"1 for the current state of a Space: Pending, Progressing, Ready, Paused, Blocked, Failed, Degraded, Unknown or Deleting.",
		"namespace", "name", "state")
	ChangeOrderState = Hub.gauge("wheelwright_changeorder_state",
		"1 for the current state of a ChangeOrder: Pending, Progressing, Waiting, Paused, Blocked, Unknown, Failed, RolledBack, Complete, Aborted, "+
			"Superseded or Deleting. Ended orders are reported for three minutes, and the newest one of each Space until it has a successor.",
		"namespace", "name", "space", "state")
	ChangeOrderWaiting = Hub.gauge("wheelwright_changeorder_waiting",
		"1 while a ChangeOrder waits before a stage. The gate is its status.waitingFor.", "namespace", "name", "stage", "gate")
	ProposedRevisions = Hub.gauge("wheelwright_package_proposed_revisions",
		"Revisions of a package that wait for approval, except those of ChangeOrders.", "namespace", "repository", "package")
	DeletionWaiting = Hub.gauge("wheelwright_deletion_waiting",
		"1 while an Application or a Space is being deleted (reason Deleting), or its removal from clusters needs confirmation (ConfirmationRequired).",
		"kind", "namespace", "name", "reason")
	Clusters = Hub.gauge("wheelwright_clusters",
		"Managed clusters by state: Ready, Unavailable, AgentUnavailable or NoAgent.", "state")
	SourceLastFetch = Hub.gauge("wheelwright_source_last_fetch_timestamp_seconds",
		"Time of the last successful fetch of a Space that follows git, or of the leader's first attempt if none has succeeded.", "namespace", "name")
	SourcePollInterval = Hub.gauge("wheelwright_source_poll_interval_seconds",
		"Interval between the fetches of a Space that follows git.", "namespace", "name")
	SourceState = Hub.gauge("wheelwright_source_state",
		"1 for the current reason of a Space's condition SourceReady, such as Published, InvalidSource or GitFailed.", "namespace", "name", "state")

	StateChanges = Hub.counter("wheelwright_state_changes_total",
		"State changes, by the kind of object and its new state. Each is also an Event and a log line.", "kind", "state")
	DeliveryDuration = Hub.histogram("wheelwright_delivery_duration_seconds",
		"Time from a change until it is healthy: a revision of an Application, a release of a Space, or all stages of a ChangeOrder.", waits, "kind")
	GateWait = Hub.histogram("wheelwright_gate_wait_seconds",
		"Time that ChangeOrders waited at a gate. Waits that began under another leader are not counted.", waits, "gate")
)
