package ocm

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	"wheelwright.dev/wheelwright/internal/protocol/handover"
)

// HandsOver reports whether the agent of a cluster acts on handover statements.
func (p *Dispatcher) HandsOver(ctx context.Context, cluster string) (bool, error) {
	has, err := p.agentHas(ctx, cluster, capability.Handover)
	return has && p.ring() != nil, err
}

// StateOf reads a work from the cache.
func (p *Dispatcher) StateOf(ctx context.Context, cluster, name string) (dispatch.WorkState, error) {
	work, err := getWork(ctx, p.hubClient, types.NamespacedName{Namespace: cluster, Name: name})
	return dispatch.StateOf(work, work != nil && p.written.AheadOf(work)), err
}

// Amend replaces the handover statement of a Component's work. The revision stays, and so does the health that was reported for it.
func (p *Dispatcher) Amend(ctx context.Context, work dispatch.Work, statement *handover.Statement) error {
	_, name, _ := strings.Cut(work.Object, "/")
	revision := work.Annotations[dispatch.RevisionAnnotation]
	signed, err := statement.Sign(p.ring(), work.Cluster, work.Namespace, name, revision)
	if err != nil {
		return err
	}
	return p.patchWork(ctx, work,
		operation{"test", annotationPath(dispatch.RevisionAnnotation), revision},
		operation{"add", annotationPath(handover.Annotation), statement.Encode()},
		operation{"add", "/spec/workload/manifests/0/metadata/annotations", map[string]string{handover.Annotation: signed}})
}

// Transfer assigns a work to another owner. Nothing changes on the cluster.
func (p *Dispatcher) Transfer(ctx context.Context, work dispatch.Work, to dispatch.Owner) error {
	label := "/metadata/labels/" + strings.ReplaceAll(dispatch.OwnerUIDLabel, "/", "~1")
	return p.patchWork(ctx, work,
		operation{"test", label, work.Owner.UID}, operation{"add", label, to.UID}, operation{"add", annotationPath(dispatch.OwnerAnnotation), to.String()})
}

// operation is a JSON patch operation. Unlike a merge patch, it preserves the rest of a list.
type operation struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value"`
}

func annotationPath(key string) string {
	return "/metadata/annotations/" + strings.ReplaceAll(key, "/", "~1")
}

func (p *Dispatcher) patchWork(ctx context.Context, work dispatch.Work, operations ...operation) error {
	body, err := json.Marshal(operations)
	if err != nil {
		return err
	}
	patched := &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{Namespace: work.Cluster, Name: work.Name}}
	if err := p.hubClient.Patch(ctx, patched, client.RawPatch(types.JSONPatchType, body)); err != nil {
		return client.IgnoreNotFound(fmt.Errorf("handing over %s on cluster %s: %w", work.Object, work.Cluster, err))
	}
	p.written.Note(patched)
	return nil
}
