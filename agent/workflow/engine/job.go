package engine

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/workflow"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const (
	jobContainer = "step"
	// jobTTL is how long a finished Job is kept for its logs. It is set only after completion was observed, because a
	// Job deleted earlier would be created again.
	jobTTL = 24 * 60 * 60
)

// runJob creates the step's Job unless it exists, and reports its progress.
func runJob(ctx context.Context, p *pass, _ position, step Step) (stepResult, error) {
	properties := &jobProperties{}
	if err := decodeProperties(step, properties); err != nil {
		return stepResult{}, err
	}
	if err := p.useManifest(step, properties); err != nil {
		return stepResult{}, err
	}
	job, err := p.findJob(ctx, p.run.Step(step.Name).JobID())
	if apierrors.IsNotFound(err) {
		var desired *batchv1.Job
		if desired, err = p.newJob(step, properties); err != nil {
			return stepResult{}, err
		}
		job = desired
		err = p.change.Client.Create(ctx, desired)
		if apierrors.IsAlreadyExists(err) { // the cache is stale
			return waitingForJob(desired), nil
		}
	}
	switch {
	case err == nil:
		result, err := p.jobResult(ctx, step, properties, job)
		result.Returns = map[string]json.RawMessage{"job": json.RawMessage(strconv.Quote(job.Name))}
		return result, err
	case apierrors.IsInvalid(err):
		return stepResult{}, &workflow.FailureError{Err: err}
	case isOutage(err): // must not count as a failed attempt
		return stepResult{}, &passError{fmt.Errorf("running a Job: %w", err)}
	}
	return stepResult{}, fmt.Errorf("running a Job: %w", err)
}

// isOutage reports whether err means that the API server is unavailable, rather than that it rejected the request.
func isOutage(err error) bool {
	apiStatus, failure := apierrors.APIStatus(nil), (*workflow.FailureError)(nil)
	if errors.As(err, &failure) {
		return false
	}
	return !errors.As(err, &apiStatus) || apiStatus.Status().Code >= http.StatusInternalServerError || apierrors.IsTooManyRequests(err)
}

// findJob reads the Job with a JobID. A Job of that name with another owner is a permanent failure.
func (p *pass) findJob(ctx context.Context, id string) (*batchv1.Job, error) {
	if p.change.Client == nil {
		return nil, failed(workflow.ReasonAction, "no client was given to run Jobs with")
	}
	job := &batchv1.Job{}
	key := p.change.Component.JobKey(id)
	if err := p.change.Client.Get(ctx, key, job); err != nil {
		return nil, err
	}
	if owner := cmp.Or(job.Labels[corev1alpha1.ComponentUIDLabel], job.Labels[workflow.RunUIDLabel]); owner != string(p.change.Component.UID) {
		return nil, failed(workflow.ReasonAction, "Job %s exists and does not belong to this Component: delete or rename it", key)
	}
	return job, nil
}

// jobResult interprets the Job's status. A failed Job fails the step unless retries remain. A retry creates a new Job,
// and the failed one is kept for its logs.
func (p *pass) jobResult(ctx context.Context, step Step, properties *jobProperties, job *batchv1.Job) (stepResult, error) {
	for _, condition := range job.Status.Conditions {
		if condition.Status != corev1.ConditionTrue {
			continue
		}
		expireJob := func() { p.expireFinished(ctx, job, properties) }
		switch condition.Type {
		case batchv1.JobComplete:
			p.onceSaved = expireJob
			return done(""), nil
		case batchv1.JobFailed:
			p.onceSaved = expireJob
			failure := fmt.Errorf("its Job %s failed: %s: %s", job.Name, condition.Reason, condition.Message)
			if step.Retries == nil {
				return stepResult{}, &workflow.FailureError{Err: failure}
			}
			if status := p.run.Step(step.Name); status.Failures < *step.Retries {
				status.ID = retryID(status.ID)
			}
			return stepResult{}, failure
		}
	}
	return waitingForJob(job), nil
}

// retryID derives a new step ID, so that the next attempt does not find the previous Job.
func retryID(id string) string {
	sum := sha256.Sum256([]byte(id))
	return hex.EncodeToString(sum[:10])
}

func waitingForJob(job *batchv1.Job) stepResult {
	return stepResult{Phase: workflow.StepRunning, Reason: workflow.ReasonWait, UnderWay: true, Message: fmt.Sprintf(
		"waiting for Job %s: %d pods active, %d failed", job.Name, job.Status.Active, job.Status.Failed)}
}

// expireFinished sets the TTL of a finished Job. An error does not affect the step, and is retried in a later pass.
func (p *pass) expireFinished(ctx context.Context, job *batchv1.Job, properties *jobProperties) {
	if err := p.expire(ctx, job, ptr.Deref(properties.TTLSecondsAfterFinished, jobTTL)); err != nil {
		step := workflow.StepStatus{ID: strings.TrimPrefix(job.Name, p.change.Component.ObjectName(""))}
		if job.Namespace != p.change.Component.Namespace {
			step.JobNamespace = job.Namespace
		}
		p.run.Leftover = append(p.run.Leftover, step.JobID())
	}
}

// expire sets the Job's TTL unless it has one.
func (p *pass) expire(ctx context.Context, job *batchv1.Job, seconds int32) error {
	if job.Spec.TTLSecondsAfterFinished != nil {
		return nil
	}
	before := job.DeepCopy()
	job.Spec.TTLSecondsAfterFinished = &seconds
	return p.change.Client.Patch(ctx, job, client.MergeFrom(before))
}

func hasStarted(job *batchv1.Job) bool {
	return ptr.Deref(job.Status.Ready, 0)+job.Status.Succeeded+job.Status.Failed > 0
}

// releaseJobs cleans up the Jobs of abandoned steps. A started Job only gets a TTL, because half a migration is worse
// than a late one. A Job that has not started is deleted, since it could run after the Jobs of later changes, or never.
// Errors are retried in the next pass.
func (p *pass) releaseJobs(ctx context.Context) {
	if p.change.Client == nil {
		return
	}
	p.run.Leftover = slices.DeleteFunc(p.run.Leftover, func(id string) bool {
		job, err := p.findJob(ctx, id)
		if err == nil && hasStarted(job) {
			err = p.expire(ctx, job, jobTTL)
		} else if err == nil {
			// The resource version guards against a Job that has just started.
			err = p.change.Client.Delete(ctx, job, client.Preconditions{UID: &job.UID, ResourceVersion: &job.ResourceVersion},
				client.PropagationPolicy(metav1.DeletePropagationBackground))
		}
		foreign := (*workflow.FailureError)(nil)
		return client.IgnoreNotFound(err) == nil || errors.As(err, &foreign)
	})
}

// jobProperties are the properties of run-job.
type jobProperties struct {
	// Manifest is a whole Job, instead of all other properties. Its name is replaced.
	Manifest *batchv1.Job `json:"manifest"`

	Image              string                        `json:"image"`
	Command            []string                      `json:"command"`
	Args               []string                      `json:"args"`
	Env                []corev1.EnvVar               `json:"env"`
	EnvFrom            []corev1.EnvFromSource        `json:"envFrom"`
	Resources          corev1.ResourceRequirements   `json:"resources"`
	ImagePullPolicy    corev1.PullPolicy             `json:"imagePullPolicy"`
	ImagePullSecrets   []corev1.LocalObjectReference `json:"imagePullSecrets"`
	SecurityContext    *corev1.SecurityContext       `json:"securityContext"`
	Volumes            []corev1.Volume               `json:"volumes"`
	VolumeMounts       []corev1.VolumeMount          `json:"volumeMounts"`
	ServiceAccountName string                        `json:"serviceAccountName"`
	// BackoffLimit is how many pods may fail before the Job does. Default 0: a migration that failed is not simply run again.
	BackoffLimit int32 `json:"backoffLimit"`
	// Timeout limits the Job's run time. A shorter step timeout takes precedence.
	Timeout string `json:"timeout"`
	// TTLSecondsAfterFinished is how long the Job is kept once its completion was observed. Default one day.
	TTLSecondsAfterFinished *int32 `json:"ttlSecondsAfterFinished"`
}

func (p *pass) newJob(step Step, properties *jobProperties) (*batchv1.Job, error) {
	if properties.Image == "" && properties.Manifest == nil {
		return nil, failed(workflow.ReasonInput, "properties.image is needed: the image of the container that the Job runs")
	}
	deadline, err := deadlineOf(step, properties)
	if err != nil {
		return nil, err
	}
	key := p.change.Component.JobKey(p.run.Step(step.Name).JobID())
	labels, owners := p.jobOwner()
	annotations := map[string]string{workflow.StepAnnotation: step.Name}
	metadata := metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name, Labels: labels, Annotations: annotations, OwnerReferences: owners}
	if properties.Manifest != nil {
		return jobOfManifest(properties.Manifest, metadata, deadline), nil
	}
	return &batchv1.Job{
		ObjectMeta: metadata,
		Spec: batchv1.JobSpec{
			BackoffLimit: &properties.BackoffLimit, ActiveDeadlineSeconds: deadline,
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Annotations: annotations},
				Spec: corev1.PodSpec{
					RestartPolicy: corev1.RestartPolicyNever, ServiceAccountName: properties.ServiceAccountName,
					ImagePullSecrets: properties.ImagePullSecrets, Volumes: properties.Volumes,
					Containers: []corev1.Container{{
						Name: jobContainer, Image: properties.Image, ImagePullPolicy: properties.ImagePullPolicy,
						Command: properties.Command, Args: properties.Args, Env: properties.Env, EnvFrom: properties.EnvFrom,
						Resources: properties.Resources, VolumeMounts: properties.VolumeMounts, SecurityContext: properties.SecurityContext,
					}},
				},
			},
		},
	}, nil
}

// deadlineOf returns activeDeadlineSeconds, so that the cluster enforces the timeout without the agent.
func deadlineOf(step Step, properties *jobProperties) (*int64, error) {
	timeout, err := Step{Timeout: properties.Timeout}.timeout()
	if err != nil {
		return nil, failed(workflow.ReasonInput, "properties.%w", err)
	}
	if stepTimeout, _ := step.timeout(); timeout == 0 || stepTimeout > 0 && stepTimeout < timeout {
		timeout = stepTimeout
	}
	if timeout == 0 {
		return nil, nil
	}
	return ptr.To(int64(max(timeout, time.Second) / time.Second)), nil
}
