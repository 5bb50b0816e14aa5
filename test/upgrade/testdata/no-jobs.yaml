apiVersion: v1
kind: ResourceQuota
metadata: {namespace: jobs, name: no-jobs}
spec:
  hard: {count/jobs.batch: "0"}
