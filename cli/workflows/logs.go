package workflows

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1 "k8s.io/api/core/v1"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/cli/terminal"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Logs prints the status of each step of the latest run, and the logs of its Jobs. A non-empty step selects a single
// one.
func Logs(ctx context.Context, out io.Writer, spoke kubernetes.Interface, component *corev1alpha1.Component, step string) error {
	run, err := runOf(component)
	if err != nil {
		return err
	}
	return printRun(ctx, out, spoke, jobSelector{component.Namespace, client.MatchingLabels{corev1alpha1.ComponentUIDLabel: string(component.UID)}}, run, step)
}

// jobSelector selects the Jobs of a workflow.
type jobSelector struct {
	namespace string
	labels    client.MatchingLabels
}

func printRun(ctx context.Context, out io.Writer, spoke kubernetes.Interface, owned jobSelector, run *workflow.Run, step string) error {
	found := false
	for _, status := range run.Steps {
		if step != "" && status.Name != step {
			continue
		}
		found = true
		printStep(out, status)
		if status.Type != workflow.TypeRunJob {
			continue
		}
		if err := printJob(ctx, out, spoke, jobSelector{cmp.Or(status.JobNamespace, owned.namespace), owned.labels}, status.ID); err != nil {
			return err
		}
	}
	if step != "" && !found {
		return fmt.Errorf("no step %q has begun in the %s workflow", step, run.Kind)
	}
	return nil
}

func printStep(out io.Writer, status workflow.StepStatus) {
	line := fmt.Sprintf("%s (%s): %s", status.Name, status.Type, status.Phase)
	if status.Message != "" {
		line += ", " + status.Message
	}
	fmt.Fprintln(out, terminal.Clean(line))
}

// printJob prints the pod logs of a step's Job, if these still exist.
func printJob(ctx context.Context, out io.Writer, spoke kubernetes.Interface, owned jobSelector, id string) error {
	jobs, err := spoke.BatchV1().Jobs(owned.namespace).List(ctx, metav1.ListOptions{LabelSelector: selector(owned.labels)})
	if err != nil {
		return fmt.Errorf("listing the Jobs of the workflow in namespace %s: %w", owned.namespace, err)
	}
	for _, job := range jobs.Items {
		if !strings.HasSuffix(job.Name, "-"+id) {
			continue
		}
		byJob := client.MatchingLabels{batchv1.JobNameLabel: job.Name}
		pods, err := spoke.CoreV1().Pods(job.Namespace).List(ctx, metav1.ListOptions{LabelSelector: selector(byJob)})
		if err != nil {
			return fmt.Errorf("listing the pods of Job %s/%s: %w", job.Namespace, job.Name, err)
		}
		for _, pod := range pods.Items {
			if err := printPod(ctx, out, spoke, pod); err != nil {
				return err
			}
		}
	}
	return nil
}

func printPod(ctx context.Context, out io.Writer, spoke kubernetes.Interface, pod corev1.Pod) error {
	stream, err := spoke.CoreV1().Pods(pod.Namespace).GetLogs(pod.Name, &corev1.PodLogOptions{}).Stream(ctx)
	if err != nil {
		fmt.Fprintf(out, "  pod %s: no logs: %v\n", pod.Name, err)
		return nil
	}
	defer stream.Close()
	lines, out := bufio.NewReader(stream), terminal.Printable(out)
	for {
		line, readErr := lines.ReadString('\n') // reading whole lines never splits a rune
		if _, err := io.WriteString(out, line); err != nil {
			return err
		}
		if errors.Is(readErr, io.EOF) {
			return nil
		}
		if readErr != nil {
			return fmt.Errorf("reading the logs of pod %s/%s: %w", pod.Namespace, pod.Name, readErr)
		}
	}
}

func selector(labels client.MatchingLabels) string {
	return metav1.FormatLabelSelector(metav1.SetAsLabelSelector(map[string]string(labels)))
}
