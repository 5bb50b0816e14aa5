package component

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	agentrender "wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/agent/versions"
	"wheelwright.dev/wheelwright/internal/component/rawmanifests"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// loadContent assembles spec.content. Nothing is applied or pruned unless every chunk matches its signed digest.
func (r *Reconciler) loadContent(ctx context.Context, pass *pass) *halt {
	reference := pass.component.Spec.Content
	if reference == nil {
		return nil
	}
	if pass.component.Spec.Revision == "" { // chunks are read with the agent's permissions
		return stop(condition.Rendered, condition.ReasonContentInvalid, "Only the hub can set spec.content: remove it, or deliver the package with a Space")
	}
	if err := chunk.CheckSize(reference.Size); err != nil {
		return stop(condition.Rendered, condition.ReasonTooLarge, "%s", upperFirst(err.Error()))
	}
	if halted := r.awaitChunks(ctx, pass.name(), reference.Chunks); halted != nil {
		return halted
	}
	content := make([]byte, 0, reference.Size)
	for _, digest := range reference.Chunks {
		piece, halted := r.openChunk(ctx, pass.name(), digest)
		if halted != nil {
			return halted
		}
		if content = append(content, piece...); int64(len(content)) > reference.Size {
			break
		}
	}
	if int64(len(content)) != reference.Size {
		return stop(condition.Rendered, condition.ReasonContentInvalid, "The chunks do not add up to the %d bytes of spec.content.size: publish the package again", reference.Size)
	}
	pass.content = content
	return nil
}

// awaitChunks halts until all chunks have arrived. It makes no API call, since each arrival causes a pass.
func (r *Reconciler) awaitChunks(ctx context.Context, component types.NamespacedName, digests []string) *halt {
	for _, digest := range digests {
		if _, cached := r.chunks.Get(chunk.Key{Owner: component, Digest: digest}); cached {
			continue
		}
		version, err := versions.Cached(ctx, r.spokeClient, corev1.SchemeGroupVersion.WithKind("Secret"), chunkKey(component, digest))
		if version == "" {
			return stop(condition.Rendered, condition.ReasonContentMissing,
				"Waiting for all chunks of its content (%d in total, Secrets of type %s); what was applied before keeps running", len(digests), chunk.SecretType).retrying(err).waiting()
		}
	}
	return nil
}

func (r *Reconciler) openChunk(ctx context.Context, component types.NamespacedName, digest string) ([]byte, *halt) {
	key := chunkKey(component, digest)
	found, cached := r.chunks.Get(chunk.Key{Owner: component, Digest: digest})
	if !cached {
		secret := &corev1.Secret{}
		if err := r.spokeReader.Get(ctx, key, secret); err != nil {
			return nil, stop(condition.Rendered, condition.ReasonContentMissing, "A chunk of its content cannot be read: %v", err).retrying(err).waiting()
		}
		found = chunk.Chunk{Digest: digest, Compressed: secret.Data[chunk.SecretKey]}
	}
	piece, err := found.Open()
	if err != nil {
		return nil, stop(condition.Rendered, condition.ReasonContentInvalid,
			"The chunk in Secret %s is refused: %v; what was applied before keeps running until OCM's work agent restores the Secret", key, err)
	}
	r.chunks.Add(chunk.Key{Owner: component, Digest: digest}, found, len(found.Compressed))
	return piece, nil
}

func chunkKey(component types.NamespacedName, digest string) types.NamespacedName {
	return types.NamespacedName{Namespace: component.Namespace, Name: chunk.SecretName(component.Name, digest)}
}

// ownerOfChunk maps a Secret to the Component whose chunk it holds.
func ownerOfChunk(_ context.Context, secret client.Object) []reconcile.Request {
	name, isChunk := chunk.ComponentOf(secret.GetName())
	if !isChunk {
		return nil
	}
	return []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: secret.GetNamespace(), Name: name}}}
}

func (p *pass) hasContent(format corev1alpha1.ContentFormat) bool {
	return p.content != nil && p.component.Spec.Content.Format == format
}

// evaluatorOf returns the evaluator that renders the Component of a pass.
func (r *Reconciler) evaluatorOf(pass *pass) agentrender.Evaluator {
	if !pass.hasContent(corev1alpha1.ContentObjects) {
		return r.evaluator
	}
	return withObjects{r.evaluator, pass.content}
}

// withObjects adds stored objects to a rendering, without passing them through CUE.
type withObjects struct {
	agentrender.Evaluator
	stored []byte
}

func (e withObjects) Render(ctx context.Context, work evaluate.Work) (*evaluate.Rendering, error) {
	work.Properties, _ = rawmanifests.Inline(work.Properties)
	rendering, err := e.Evaluator.Render(ctx, work)
	if err != nil {
		return nil, err
	}
	outputs, err := cue.PlainOutputs(e.stored, work.Context.Namespace)
	if err != nil {
		return nil, cue.NewError([]cue.Problem{{Path: "spec.content", Message: err.Error()}})
	}
	rendering.Objects = append(rendering.Objects, outputs...)
	return rendering, nil
}
