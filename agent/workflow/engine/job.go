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
	// jobTTL is how long a Job stays, for its logs, after its end was seen. It is set only then: a Job that went before would
	// be taken for one that never was.
	jobTTL = 24 * 60 * 60
)

// runJob makes the Job of the step, or finds the one that an earlier try made, and tells how far it is.
func runJob(ctx context.Context, p *pass, _ place, step Step) (outcome, error) {
	properties := &jobProperties{}
	if err := decodeProperties(step, properties); err != nil {
		return outcome{}, err
	}
	if err := p.useManifest(step, properties); err != nil {
		return outcome{}, err
	}
	job, err := p.findJob(ctx, p.run.Step(step.Name).JobID())
	if apierrors.IsNotFound(err) {
		var wanted *batchv1.Job
		if wanted, err = p.newJob(step, properties); err != nil {
			return outcome{}, err
		}
		job = wanted
		err = p.change.Client.Create(ctx, wanted)
		if apierrors.IsAlreadyExists(err) { // a cache did not show it yet
			return waitsForJob(wanted), nil
		}
	}
	switch {
	case err == nil:
		result, err := p.jobOutcome(ctx, step, properties, job)
		result.Returns = map[string]json.RawMessage{"job": json.RawMessage(strconv.Quote(job.Name))}
		return result, err
	case apierrors.IsInvalid(err):
		return outcome{}, &workflow.FailureError{Err: err}
	case isOutage(err): // which says nothing of the Job, and must not be taken for a failed try at the step
		return outcome{}, &passError{fmt.Errorf("running a Job: %w", err)}
	}
	return outcome{}, fmt.Errorf("running a Job: %w", err)
}

// isOutage tells errors that keep the API server from answering from what it refuses.
func isOutage(err error) bool {
	answer, refusal := apierrors.APIStatus(nil), (*workflow.FailureError)(nil)
	if errors.As(err, &refusal) {
		return false
	}
	return !errors.As(err, &answer) || answer.Status().Code >= http.StatusInternalServerError || apierrors.IsTooManyRequests(err)
}

// findJob reads the Job with a JobID. One of the same name that is another's is in the way, and stays so.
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

// jobOutcome reads the Job's status. A Job that failed is the step's end, unless the step has retries left: then the next try makes
// another one, and this one stays for its logs.
func (p *pass) jobOutcome(ctx context.Context, step Step, properties *jobProperties, job *batchv1.Job) (outcome, error) {
	for _, condition := range job.Status.Conditions {
		if condition.Status != corev1.ConditionTrue {
			continue
		}
		hasEnded := func() { p.expireSeen(ctx, job, properties) }
		switch condition.Type {
		case batchv1.JobComplete:
			p.onceSaved = hasEnded
			return done(""), nil
		case batchv1.JobFailed:
			p.onceSaved = hasEnded
			failure := fmt.Errorf("its Job %s failed: %s: %s", job.Name, condition.Reason, condition.Message)
			if step.Retries == nil {
				return outcome{}, &workflow.FailureError{Err: failure}
			}
			if status := p.run.Step(step.Name); status.Failures < *step.Retries {
				status.ID = followingID(status.ID)
			}
			return outcome{}, failure
		}
	}
	return waitsForJob(job), nil
}

// followingID is the ID of a step for its next try, where that must not find what the last one made.
func followingID(id string) string {
	sum := sha256.Sum256([]byte(id))
	return hex.EncodeToString(sum[:10])
}

func waitsForJob(job *batchv1.Job) outcome {
	return outcome{Phase: workflow.StepRunning, Reason: workflow.ReasonWait, UnderWay: true, Message: fmt.Sprintf(
		"waiting for Job %s: %d pods active, %d failed", job.Name, job.Status.Active, job.Status.Failed)}
}

// expireSeen leaves it to a later pass when it fails: that the Job has ended is known, and that counts.
func (p *pass) expireSeen(ctx context.Context, job *batchv1.Job, properties *jobProperties) {
	if err := p.expire(ctx, job, ptr.Deref(properties.TTLSecondsAfterFinished, jobTTL)); err != nil {
		step := workflow.StepStatus{ID: strings.TrimPrefix(job.Name, p.change.Component.ObjectName(""))}
		if job.Namespace != p.change.Component.Namespace {
			step.JobNamespace = job.Namespace
		}
		p.run.Leftover = append(p.run.Leftover, step.JobID())
	}
}

// expire lets the cluster remove the Job after a while.
func (p *pass) expire(ctx context.Context, job *batchv1.Job, seconds int32) error {
	if job.Spec.TTLSecondsAfterFinished != nil {
		return nil
	}
	before := job.DeepCopy()
	job.Spec.TTLSecondsAfterFinished = &seconds
	return p.change.Client.Patch(ctx, job, client.MergeFrom(before))
}

func hasBegun(job *batchv1.Job) bool {
	return ptr.Deref(job.Status.Ready, 0)+job.Status.Succeeded+job.Status.Failed > 0
}

// retire lets go of the Jobs that nobody waits for any more: the cluster removes them once they have ended. They are not ended, since
// half a migration is worse than a late one. One of which nothing runs yet is deleted: it would come after those of later changes, or
// never. What fails is tried again in the next pass.
func (p *pass) retire(ctx context.Context) {
	if p.change.Client == nil {
		return
	}
	p.run.Leftover = slices.DeleteFunc(p.run.Leftover, func(id string) bool {
		job, err := p.findJob(ctx, id)
		if err == nil && hasBegun(job) {
			err = p.expire(ctx, job, jobTTL)
		} else if err == nil {
			// The resource version makes sure that it has not begun since.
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
	// Timeout is how long the Job may take. The timeout of the step, if it is shorter, holds for the Job as well.
	Timeout string `json:"timeout"`
	// TTLSecondsAfterFinished is how long the Job stays after its end was seen. Default one day.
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

// deadlineOf lets the cluster end a Job that takes too long, whether anybody looks or not.
func deadlineOf(step Step, properties *jobProperties) (*int64, error) {
	timeout, err := Step{Timeout: properties.Timeout}.timeout()
	if err != nil {
		return nil, failed(workflow.ReasonInput, "properties.%w", err)
	}
	if ofStep, _ := step.timeout(); timeout == 0 || ofStep > 0 && ofStep < timeout {
		timeout = ofStep
	}
	if timeout == 0 {
		return nil, nil
	}
	return ptr.To(int64(max(timeout, time.Second) / time.Second)), nil
}
