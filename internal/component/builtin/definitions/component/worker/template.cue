// A Deployment without a Service.

outputs: [{name: "workload", value: deployment}]
