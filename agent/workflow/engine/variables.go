package engine

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	cuelang "cuelang.org/go/cue"
	"cuelang.org/go/cue/cuecontext"
	wfcontext "github.com/kubevela/workflow/pkg/context"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"wheelwright.dev/wheelwright/agent/workflow"
)

// variables implements kubevela/workflow's context backend on top of the Run. The upstream backend uses in-memory
// counters and a ConfigMap whose loss blocks the workflow permanently.
type variables struct{ *Attempt }

var _ wfcontext.Context = variables{}

// GetVar finds a variable, or a field of one.
func (v variables) GetVar(path ...string) (cuelang.Value, error) {
	encoded, err := encode(rawMap(v.Variables))
	if err != nil {
		return cuelang.Value{}, err
	}
	found, ok := descend(encoded, path)
	if !ok {
		return cuelang.Value{}, fmt.Errorf("there is no variable %s", strings.Join(path, "."))
	}
	value := cuecontext.New().CompileBytes(found)
	return value, value.Err()
}

// SetVar sets a variable, or a field of one. It overwrites, because a retried step sets its variables again.
func (v variables) SetVar(value cuelang.Value, path ...string) error {
	encoded, err := value.MarshalJSON()
	if err != nil {
		return err
	}
	all, err := encode(rawMap(v.Variables))
	if err != nil {
		return err
	}
	if all, err = insert(all, path, encoded); err != nil {
		return err
	}
	if len(all) > maxWorkflow {
		return failed(workflow.ReasonOutput, "the variables of the workflow would have %d bytes; at most %d are allowed", len(all), maxWorkflow)
	}
	fresh := map[string]apiextensionsv1.JSON{}
	if err := json.Unmarshal(all, &fresh); err != nil {
		return err
	}
	v.Variables = fresh
	return nil
}

// GetMutableValue returns a note from an earlier attempt.
func (v variables) GetMutableValue(path ...string) string {
	return v.Status.Notes[strings.Join(path, ".")]
}

// SetMutableValue stores a note for later attempts.
func (v variables) SetMutableValue(data string, path ...string) {
	if v.Status.Notes == nil {
		v.Status.Notes = map[string]string{}
	}
	v.Status.Notes[strings.Join(path, ".")] = data
}

// DeleteMutableValue removes a note.
func (v variables) DeleteMutableValue(path ...string) {
	delete(v.Status.Notes, strings.Join(path, "."))
}

// GetStore returns an empty ConfigMap, since there is no backing store.
func (variables) GetStore() *corev1.ConfigMap { return &corev1.ConfigMap{} }

// StoreRef returns nil.
func (variables) StoreRef() *corev1.ObjectReference { return nil }

// Commit is a no-op: the caller stores the run.
func (variables) Commit(context.Context) error { return nil }

// IncreaseCountValueInMemory returns 0, which disables the upstream retry limit.
func (variables) IncreaseCountValueInMemory(...string) int { return 0 }

// SetValueInMemory is a no-op, because the value would not survive a restart.
func (variables) SetValueInMemory(any, ...string) {}

// GetValueInMemory finds nothing.
func (variables) GetValueInMemory(...string) (any, bool) { return nil, false }

// DeleteValueInMemory is a no-op.
func (variables) DeleteValueInMemory(...string) {}
