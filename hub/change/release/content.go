package release

import (
	"encoding/json"

	"wheelwright.dev/wheelwright/internal/component/rawmanifests"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/directive"
)

// attach splits content into chunks of an Application, and returns the reference for its component.
func (b *builder) attach(app *corev1alpha1.Application, format corev1alpha1.ContentFormat, content []byte) (*corev1alpha1.ContentReference, error) {
	reference, chunks, err := chunk.Split(format, content)
	if err != nil {
		return nil, err
	}
	if b.result.Chunks == nil {
		b.result.Chunks = map[string][]chunk.Chunk{}
	}
	b.result.Chunks[app.Name] = append(b.result.Chunks[app.Name], chunks...)
	return reference, nil
}

// storeObjects moves the objects of a wrapper's component into chunks. Those with from* directives or overrides stay in its
// properties, where they are resolved as in a small package.
func (b *builder) storeObjects(app *corev1alpha1.Application, component *corev1alpha1.ApplicationComponent, entries []json.RawMessage) error {
	var stored, inline []json.RawMessage
	for _, entry := range entries {
		if hasDirective(entry) || b.isOverridden(entry) {
			inline = append(inline, entry)
		} else {
			stored = append(stored, entry)
		}
	}
	if len(stored) == 0 {
		return nil // the Application is refused with its size
	}
	content := rawmanifests.Encode(stored)
	var err error
	if component.Content, err = b.attach(app, corev1alpha1.ContentObjects, content); err != nil {
		return err
	}
	if _, err := cue.PlainOutputs(content, app.Namespace); err != nil { // every agent would refuse it
		return err
	}
	component.Properties.Raw, err = rawmanifests.Placeholder(len(stored), inline)
	return err
}

// hasDirective reports whether an entry has a directive. It ignores lookalikes, such as a field of that name in a CRD
// schema.
func hasDirective(entry []byte) bool {
	if !directive.Has(entry) {
		return false
	}
	_, open, err := directive.Strip(entry)
	return err == nil && len(open) > 0
}
