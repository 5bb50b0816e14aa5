package metrics

// Agent has the metrics of the agent.
var Agent = &Set{}

// Metrics of the agent.
var (
	AgentLeader = Agent.gauge("wheelwright_agent_leader",
		"1 on the leader. Other replicas export no wheelwright_ metrics.", "version")
	Components = Agent.gauge("wheelwright_agent_components",
		"Components on the cluster by state: Ready, Progressing, Stalled or Deleting.", "state")

	RenderDuration = Agent.histogram("wheelwright_agent_render_duration_seconds",
		"Time to render a Component, whether or not it succeeds.", []float64{.001, .005, .025, .1, .25, 1, 2.5, 10}).WithLabelValues()
	RenderFailures = Agent.counter("wheelwright_agent_render_failures_total",
		"Renders of Components that failed, including retries.").WithLabelValues()
	StepDuration = Agent.histogram("wheelwright_agent_step_duration_seconds",
		"Time from the start of a workflow step until it succeeds or fails for good, in whole seconds.", []float64{1, 5, 15, 60, 300, 900, 3600}).WithLabelValues()
	StepFailures = Agent.counter("wheelwright_agent_step_failures_total",
		"Workflow steps that failed for good.").WithLabelValues()
	DriftCorrections = Agent.counter("wheelwright_agent_drift_corrections_total",
		"Objects that were restored after another client changed or deleted them, including those of Helm releases.").WithLabelValues()
	RejectedSignatures = Agent.counter("wheelwright_agent_rejected_signatures_total",
		"Checks that rejected an object or a key set as untrusted or replayed, including repeated checks.").WithLabelValues()
)
