package cue

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	"cuelang.org/go/cue"
	"cuelang.org/go/cue/cuecontext"
	jsonpatch "github.com/evanphx/json-patch/v5"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/client-go/kubernetes/scheme"

	"wheelwright.dev/wheelwright/shared/patch"
)

// DataPatch is a patch in one of kubectl's formats. Unlike CUE unification, it can change and remove explicit values.
type DataPatch struct {
	Target              PatchTarget     `json:"target"`
	StrategicMergePatch json.RawMessage `json:"strategicMergePatch"`
	JSONPatch           json.RawMessage `json:"jsonPatch"`
}

// PatchTarget selects the objects that match all of its fields that are set. The zero value selects the first output.
type PatchTarget struct {
	Kind      string `json:"kind"`
	Name      string `json:"name"`
	Namespace string `json:"namespace"`
}

// ErrNoTarget is the error of a DataPatch that selects no object.
var ErrNoTarget = errors.New("the target of the patch matches no output")

func readDataPatch(entry cue.Value) (*DataPatch, error) {
	encoded, err := entry.MarshalJSON()
	if err != nil {
		return nil, err
	}
	parsed := &DataPatch{}
	decoder := json.NewDecoder(bytes.NewReader(encoded))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(parsed); err != nil {
		return nil, fmt.Errorf("a patch with a target can have strategicMergePatch and jsonPatch: %w", err)
	}
	if parsed.StrategicMergePatch == nil && parsed.JSONPatch == nil {
		return nil, errors.New("the patch is empty: set strategicMergePatch or jsonPatch")
	}
	return parsed, nil
}

// Apply patches the selected objects of a draft, which resolves their defaults. Selecting none is an error.
func (p *DataPatch) Apply(draft *Draft, context Context) error {
	var unmatched []string
	for i := range draft.Parts {
		object, err := draft.Seen(i)
		if err != nil {
			return err
		}
		var head metav1.PartialObjectMetadata
		if err := json.Unmarshal(object, &head); err != nil {
			return fmt.Errorf("reading the metadata of output %s: %w", draft.Parts[i].Name, err)
		}
		candidate := PatchTarget{Kind: head.Kind, Name: cmp.Or(head.Name, context.Name), Namespace: cmp.Or(head.Namespace, context.Namespace)}
		if !p.Target.selects(i, candidate) {
			unmatched = append(unmatched, candidate.Kind+" "+candidate.Name)
			continue
		}
		if object, err = p.patch(object, head.TypeMeta); err != nil {
			return fmt.Errorf("patching %s %s: %w", candidate.Kind, candidate.Name, err)
		}
		value, err := decodeJSON(cuecontext.New(), object)
		if err != nil {
			return err
		}
		draft.Parts[i].Content = patch.NewObject(value, false)
	}
	switch len(draft.Parts) {
	case 0:
		return fmt.Errorf("%w: the component has none; change the objects of a Helm chart through its values or its property patches", ErrNoTarget)
	case len(unmatched):
		return fmt.Errorf("%w: there are %s", ErrNoTarget, quotedList(unmatched))
	}
	return nil
}

func (t PatchTarget) selects(index int, object PatchTarget) bool {
	if t == (PatchTarget{}) {
		return index == 0
	}
	return object == PatchTarget{cmp.Or(t.Kind, object.Kind), cmp.Or(t.Name, object.Name), cmp.Or(t.Namespace, object.Namespace)}
}

func (p *DataPatch) patch(object []byte, kind metav1.TypeMeta) (_ []byte, err error) {
	if p.StrategicMergePatch != nil {
		if typed, unknown := scheme.Scheme.New(kind.GroupVersionKind()); unknown == nil {
			object, err = strategicpatch.StrategicMergePatch(object, p.StrategicMergePatch, typed)
		} else {
			object, err = jsonpatch.MergePatch(object, p.StrategicMergePatch) // custom resources have no merge keys
		}
	}
	if err != nil || p.JSONPatch == nil {
		return object, err
	}
	operations, err := jsonpatch.DecodePatch(p.JSONPatch)
	if err != nil {
		return nil, err
	}
	return operations.Apply(object)
}
