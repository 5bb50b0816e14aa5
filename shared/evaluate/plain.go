package evaluate

import (
	"wheelwright.dev/wheelwright/shared/cue"
)

// isPlain reports whether the work only lists objects, without traits, health expression or exports.
func (w Work) isPlain() bool {
	return len(w.Traits) == 0 && cue.PlainRendererOf(w.Definition) != nil
}

// renderPlain renders a plain work without CUE. It returns nil for other works, and for anything irregular, which CUE then decides
// and reports as usual.
func (w Work) renderPlain() *Rendering {
	if !w.isPlain() || cue.CheckProperties(w.Properties) != nil {
		return nil
	}
	outputs, err := cue.PlainRendererOf(w.Definition)(w.Properties, w.Context.Namespace)
	if err != nil {
		return nil
	}
	return &Rendering{Objects: outputs, Properties: w.Properties}
}
