// A CronJob.

parameters: {
	// Schedule in cron format, such as "0 3 * * *".
	schedule: string & !=""
	// Time zone of the schedule, such as Europe/Berlin.
	timeZone?: string
	// What to do if the previous Job is still running.
	concurrencyPolicy: *"Allow" | "Forbid" | "Replace"
	// Stops scheduling new Jobs.
	suspend: *false | bool
	// Whether a failed container is restarted in the same pod.
	restartPolicy: *"Never" | "OnFailure"
	// Retries before a Job fails.
	backoffLimit: *6 | int & >=0
	// Time limit of a Job.
	activeDeadlineSeconds?: int & >=1
}

podTemplate: spec: restartPolicy: parameters.restartPolicy

outputs: [{
	name: "workload"
	value: {
		apiVersion: "batch/v1"
		kind:       "CronJob"
		metadata: {name: context.name, labels: podLabels}
		spec: {
			schedule:          parameters.schedule
			concurrencyPolicy: parameters.concurrencyPolicy
			suspend:           parameters.suspend
			if parameters.timeZone != _|_ {timeZone: parameters.timeZone}
			jobTemplate: spec: {
				backoffLimit: parameters.backoffLimit
				if parameters.activeDeadlineSeconds != _|_ {activeDeadlineSeconds: parameters.activeDeadlineSeconds}
				template: podTemplate
			}
		}
	}
}]
