package vald

import (
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Result is the outcome of a phase, as reported in its condition. The zero value means that the phase was not
// evaluated.
type Result struct {
	Status  metav1.ConditionStatus
	Reason  string
	Message string
}

// Progressing returns the result of a phase that the hub is working on.
func Progressing(message string) Result {
	return Result{metav1.ConditionUnknown, condition.ReasonProgressing, message}
}

// Pending returns the result of a phase that waits for an external event.
func Pending(message string) Result {
	return Result{metav1.ConditionUnknown, condition.ReasonPending, message}
}

// Succeeded returns the result of a completed phase.
func Succeeded(message string) Result {
	return Result{metav1.ConditionTrue, condition.ReasonSucceeded, message}
}

// Failed returns the result of a phase that needs user intervention.
func Failed(err error) Result {
	return Result{metav1.ConditionFalse, condition.ReasonFailed, err.Error()}
}

// CheckClusters evaluates phase WaitingClusterCreate. A cluster without an id or name is still being provisioned
// externally. Having no clusters is an error.
func CheckClusters(vor *valdv1.ValdOperatorRelease) Result {
	if err := checkInfrastructure(vor); err != nil {
		return Failed(err)
	}
	active := false
	for i, infrastructure := range vor.Spec.Infrastructure {
		for j, cluster := range infrastructure.Clusters {
			if infrastructure.Active && (cluster.ID == "" || cluster.Name == "") {
				return Pending(fmt.Sprintf("%s has id %q and name %q: it needs both, and the cluster's provisioner sets the id",
					clusterPath{i, j}, cluster.ID, cluster.Name))
			}
		}
		active = active || infrastructure.Active
	}
	if !active {
		return Pending("no entry of spec.infrastructure is active")
	}
	if err := checkNames(vor); err != nil {
		return Failed(err)
	}
	return Succeeded("every cluster has an id and a name")
}

// Standing is the status of the ValdRelease on one cluster.
type Standing struct {
	Cluster string
	Result
}

// CheckReleases evaluates phase WaitingCreateVrs, which takes the worst result of all clusters. Having no ValdReleases
// is an error.
func CheckReleases(statuses []Standing) Result {
	if len(statuses) == 0 {
		return Failed(errors.New("there is no ValdRelease to deliver; existing deliveries are kept"))
	}
	worst, ready := statuses[0], 0
	for _, status := range statuses {
		if status.Status == metav1.ConditionTrue {
			ready++
		}
		if severity(status.Result) > severity(worst.Result) {
			worst = status
		}
	}
	if ready == len(statuses) {
		return Succeeded("Vald runs on " + condition.Count(ready, "cluster"))
	}
	worst.Message = fmt.Sprintf("Vald runs on %d of %d clusters; on %s: %s", ready, len(statuses), worst.Cluster, worst.Message)
	return worst.Result
}

func severity(result Result) int {
	switch {
	case result.Status == metav1.ConditionTrue:
		return 0
	case result.Reason == condition.ReasonFailed:
		return 3
	case result.Reason == condition.ReasonPending:
		return 2
	}
	return 1
}
