package lifecycle

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"

	"wheelwright.dev/wheelwright/agent/keyedhash"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// history simulates the successive changes of one Component.
type history struct {
	t      *testing.T
	hasher keyedhash.Hasher
	last   *corev1alpha1.LifecycleChange
}

// inputs parses "properties@definition", optionally followed by "+traits".
func (h *history) inputs(text string) corev1alpha1.ProcessedInputs {
	text, traits, _ := strings.Cut(text, "+")
	properties, def, _ := strings.Cut(text, "@")
	parsed := corev1alpha1.ProcessedInputs{
		APIVersion: def, DefinitionHash: def, PropertiesHash: h.hasher.Hash([]byte(properties)),
		Properties: &runtime.RawExtension{Raw: []byte(fmt.Sprintf("{%q:1}", properties))},
	}
	if traits != "" {
		parsed.TraitsHash = h.hasher.Hash([]byte(traits))
	}
	return parsed
}

// next processes inputs at a generation. It returns the new change's type and flags, or "none".
func (h *history) next(inputs string, generation int64, ended bool) string {
	before := h.last
	h.last = Next(before, Wanted{Component: "uid", Generation: generation, Inputs: h.inputs(inputs), Ended: ended})
	if before != nil && before.ID == h.last.ID {
		return "none"
	}
	summary := h.last.Type
	if h.last.ParamsChanged {
		summary += " params"
	}
	if h.last.DefinitionChanged {
		summary += " definition"
	}
	if h.last.TraitsChanged {
		summary += " traits"
	}
	if h.last.Current != nil {
		summary += " from " + h.last.Current.APIVersion + " " + string(h.last.Current.Properties.Raw)
	}
	return summary
}

func TestNext(t *testing.T) {
	type pass struct {
		inputs string
		// result is done, failed or running.
		result, want string
	}
	for name, passes := range map[string][]pass{
		"nothing changes": {{"a@v1", "done", "create"}, {"a@v1", "done", "none"}},
		"each change": {
			{"a@v1", "done", "create"}, {"b@v1", "done", `upgrade params from v1 {"a":1}`},
			{"b@v2", "done", `upgrade definition from v1 {"b":1}`}, {"b@v2+t", "done", `upgrade traits from v2 {"b":1}`},
			{"c@v3", "done", `upgrade params definition traits from v2 {"b":1}`},
		},
		"create until it is done": {
			{"a@v1", "failed", "create"},
			{"b@v1", "running", "create"},
			{"c@v1", "done", "create"},
			{"d@v1", "done", `upgrade params from v1 {"c":1}`},
		},
		"revert while running": {
			{"a@v1", "done", "create"},
			{"b@v1", "running", `upgrade params from v1 {"a":1}`},
			{"a@v1", "done", `upgrade params from v1 {"a":1}`},
		},
		"a migration is not forgotten": {
			{"a@v1", "done", "create"}, {"a@v2", "failed", `upgrade definition from v1 {"a":1}`}, {"b@v2", "done", `upgrade params definition from v1 {"a":1}`},
		},
		"same inputs while running": {{"a@v1", "running", "create"}, {"a@v1", "running", "none"}},
		"same inputs after failure": {
			{"a@v1", "done", "create"},
			{"b@v1", "failed", `upgrade params from v1 {"a":1}`},
			{"b@v1", "done", `upgrade params from v1 {"a":1}`},
		},
		"no change after successful retry": {
			{"a@v1", "done", "create"},
			{"b@v1", "failed", `upgrade params from v1 {"a":1}`},
			{"b@v1", "done", `upgrade params from v1 {"a":1}`},
			{"b@v1", "done", "none"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := &history{t: t, hasher: keyedhash.New([]byte("k"))}
			ended := false
			for i, p := range passes {
				if got := h.next(p.inputs, int64(i+1), ended); got != p.want {
					t.Errorf("pass %d, %s: got %q, want %q", i, p.inputs, got, p.want)
				}
				h.last.Completed, ended = p.result == "done", p.result == "failed"
			}
		})
	}
}

func TestFailedChangeIsNotRetriedInSameGeneration(t *testing.T) {
	h := &history{t: t, hasher: keyedhash.New([]byte("k"))}
	h.next("a@v1", 1, false)
	h.next("a@v1", 2, false) // the running change moves to generation 2
	if got := h.next("a@v1", 2, true); got != "none" {
		t.Errorf("got %q", got)
	}
}

// After the key is lost, the unresolved properties are compared instead.
func TestNewHashKeyStartsNoChange(t *testing.T) {
	h := &history{t: t, hasher: keyedhash.New(nil)}
	h.next("a@v1+t", 1, false)
	h.last.Completed = true
	h.hasher = keyedhash.New(nil)
	if got := h.next("a@v1+t", 2, false); got != "none" {
		t.Errorf("got %q", got)
	}
	if want := h.inputs("a@v1+t").PropertiesHash; h.last.Target.PropertiesHash != want {
		t.Error("the hash of the new key was not stored")
	}
	if got := h.next("b@v1+t", 3, false); !strings.HasPrefix(got, "upgrade params from") {
		t.Errorf("got %q", got)
	}
}

func TestHashDistinguishesContent(t *testing.T) {
	h := keyedhash.New([]byte("k"))
	if h.Hash([]byte("ab"), []byte("c")) == h.Hash([]byte("a"), []byte("bc")) {
		t.Error("the hash ignores part boundaries")
	}
	if keyedhash.New([]byte("other")).Hash([]byte("a")) == h.Hash([]byte("a")) {
		t.Error("the key does not matter")
	}
	for _, same := range [][2]string{{`{"a":1,"b":2}`, `{ "b":2, "a":1 }`}, {``, `{}`}} {
		if string(canonical([]byte(same[0]))) != string(canonical([]byte(same[1]))) {
			t.Errorf("%s is not %s", same[0], same[1])
		}
	}
	if string(canonical([]byte(`{"a":9007199254740993}`))) == string(canonical([]byte(`{"a":9007199254740992}`))) {
		t.Error("large numbers are rounded")
	}
}
