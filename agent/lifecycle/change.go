package lifecycle

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"

	"k8s.io/apimachinery/pkg/types"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Wanted is the desired state of a Component at one generation.
type Wanted struct {
	Component  types.UID
	Generation int64
	Inputs     corev1alpha1.ProcessedInputs
	// Dispatched is set if the Component came from the hub.
	Dispatched bool
	// Cluster is the name of the cluster, if the agent knows it.
	Cluster string
	// Ended is set if the last change finished unsuccessfully.
	Ended bool
}

// Next returns the Component's current change: last if the inputs are unchanged, and otherwise a new one.
//
// A new generation with the same inputs joins the last change, or retries it if it finished unsuccessfully. An
// incomplete change may be partly applied, so even a return to the last completed inputs starts a new change, which
// inherits its flags.
func Next(last *corev1alpha1.LifecycleChange, wanted Wanted) *corev1alpha1.LifecycleChange {
	if last == nil {
		return begin(nil, wanted)
	}
	same := last.Target.DefinitionHash == wanted.Inputs.DefinitionHash &&
		sameProperties(last.Target, wanted.Inputs) && sameTraits(last.Target, wanted.Inputs)
	if !same || wanted.Ended && last.Generation != wanted.Generation {
		return begin(last, wanted)
	}
	kept := last.DeepCopy()
	kept.Target.PropertiesHash, kept.Target.TraitsHash = wanted.Inputs.PropertiesHash, wanted.Inputs.TraitsHash
	if !kept.Completed && !wanted.Ended {
		kept.Generation = wanted.Generation
	}
	return kept
}

func begin(last *corev1alpha1.LifecycleChange, wanted Wanted) *corev1alpha1.LifecycleChange {
	change := &corev1alpha1.LifecycleChange{
		Type: corev1alpha1.ChangeCreate, Generation: wanted.Generation, Dispatched: wanted.Dispatched, Target: wanted.Inputs,
		Cluster: wanted.Cluster,
	}
	lastID := ""
	if last != nil {
		lastID = last.ID
		if last.Cluster == "" && sameAsWritten(last.Target, wanted.Inputs) { // a Secret rotation is not a rollout
			change.Cluster = ""
		}
	}
	change.ID = ID(wanted.Component, lastID, wanted.Generation, wanted.Inputs)
	if last == nil || last.Type == corev1alpha1.ChangeCreate && !last.Completed {
		return change
	}
	change.Type = corev1alpha1.ChangeUpgrade
	change.Current = last.Current
	var pending corev1alpha1.LifecycleChange
	if last.Completed {
		change.Current = &last.Target
	} else {
		pending = *last
	}
	change.ParamsChanged = pending.ParamsChanged || !sameProperties(*change.Current, wanted.Inputs)
	change.DefinitionChanged = pending.DefinitionChanged || change.Current.DefinitionHash != wanted.Inputs.DefinitionHash
	change.TraitsChanged = pending.TraitsChanged || !sameTraits(*change.Current, wanted.Inputs)
	return change
}

// ID derives a change ID from values known before the change is stored, so that a repeated reconcile computes the same
// ID.
func ID(parts ...any) string {
	sum := sha256.New()
	_ = json.NewEncoder(sum).Encode(parts) // encoding these parts into a hash cannot fail
	return hex.EncodeToString(sum.Sum(nil)[:8])
}
