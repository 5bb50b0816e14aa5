package directive

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/test/fuzzing"
)

// secretValue must not appear in any message, unless the input contains it.
const secretValue = "s3cret"

// FuzzResolve resolves arbitrary properties with a populated and an empty lookup.
func FuzzResolve(f *testing.F) {
	for _, seed := range []string{
		`{"a":{"fromParameter":"size"}}`,
		`{"a":{"fromParameter":{"name":"x","default":{"fromParameter":"size"}}}}`,
		`{"a":{"fromSource":{"kind":"Secret","name":"database","path":"password"}},"b":[[{"c":{"fromSource":"secret/database.password"}}]]}`,
		`{"a":[{"fromDependency":"database.deep.port"}],"b":{"fromDependency":{"component":"cache","path":"x","default":null}}}`,
		`{"a":{"fromSource":"configmap/settings.app.conf"},"n":1e400,"m":9007199254740993}`,
		`{"fromSource":{}}`, `{"fromSource":"secret/database.password"}`, `{"fromParameter":"size"}`, `{"a":{"fromSource":"pod/x.y"}}`,
		`{"a":{"fromParameter":"size","other":1},"":{"fromSource":"secret/database.none"}}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, properties []byte) {
		fuzzing.Within(t, func() {
			original := bytes.Clone(properties)
			for _, lookup := range []fakeLookup{fullLookup, {}} {
				checkResolved(t, properties, lookup)
			}
			checkStripped(t, properties)
			checkParameters(t, properties)
			Dependencies(properties)
			if !bytes.Equal(original, properties) {
				t.Error("properties changed in place")
			}
		})
	})
}

func checkResolved(t *testing.T, properties []byte, lookup fakeLookup) {
	t.Helper()
	resolved, err := Resolve(properties, lookup)
	_, again := Resolve(properties, lookup)
	if err != nil {
		checkError(t, err, properties)
		if again == nil || again.Error() != err.Error() {
			t.Errorf("resolved twice: %v, %v", err, again)
		}
		return
	}
	if left := directivesIn(t, resolved.Properties); len(left) > 0 && !hasDefault(properties) {
		t.Errorf("directives are left: %v in %s", left, resolved.Properties)
	}
	if resolved.HasSecrets() {
		checkSecret(t, resolved, properties)
	}
}

// checkError checks that err is well-formed and leaks no Secret.
func checkError(t *testing.T, err error, properties []byte) {
	t.Helper()
	if strings.Contains(err.Error(), secretValue) && !bytes.Contains(properties, []byte(secretValue)) {
		t.Errorf("the message shows a Secret: %v", err)
	}
	unresolved := (*UnresolvedError)(nil)
	if !errors.As(err, &unresolved) {
		fuzzing.Refused(t, err, string(properties))
		return
	}
	for _, item := range unresolved.Unresolved {
		if item.Directive == "" || item.Reason == "" {
			t.Errorf("a directive without a reason: %#v", item)
		}
	}
	fuzzing.Readable(t, err.Error(), string(properties))
}

// checkSecret builds errors that contain the properties, and checks that redaction removes the Secret.
func checkSecret(t *testing.T, resolved *Resolved, properties []byte) {
	t.Helper()
	if bytes.Contains(properties, []byte(secretValue)) {
		return // the input itself contains it
	}
	values := map[string]any{}
	if err := json.Unmarshal(resolved.Properties, &values); err != nil {
		values["whole"] = string(resolved.Properties)
	}
	texts := []string{resolved.Text(string(resolved.Properties))}
	for path := range resolved.secrets {
		err := resolved.Error(&cue.Error{Problems: []cue.Problem{
			{Path: path, Message: `parameter "` + path + `": "` + secretValue + `" is not allowed`},
			{Position: "a.cue:1:2", Path: "outputs[0]", Message: "conflicting values " + string(resolved.Properties)},
			{Path: "other", Message: `"` + secretValue + `" conflicts with the other parameters`},
		}})
		texts = append(texts, err.Error())
	}
	shown, err := json.Marshal(resolved.Values(values))
	if err != nil {
		t.Error(err)
	}
	for _, text := range append(texts, string(shown)) {
		if strings.Contains(text, secretValue) {
			t.Errorf("a Secret leaked: %s", text)
		}
	}
}

// checkStripped checks that Strip removes all directives and is idempotent.
func checkStripped(t *testing.T, properties []byte) {
	t.Helper()
	stripped, open, err := Strip(properties)
	if err != nil {
		checkError(t, err, properties)
		return
	}
	if left := directivesIn(t, stripped); len(left) > 0 {
		t.Errorf("directives are left: %v in %s", left, stripped)
	}
	if again, none, err := Strip(stripped); err != nil || len(none) > 0 || !bytes.Equal(again, stripped) {
		t.Errorf("stripped twice: %s, %q, %v, and %q open at first", again, none, err, open)
	}
}

// checkParameters checks that resolving on the hub and then on the spoke equals resolving in one step.
func checkParameters(t *testing.T, properties []byte) {
	t.Helper()
	direct, directErr := Resolve(properties, fullLookup)
	first, err := ResolveParameters(properties, fullLookup.parameters)
	if err != nil {
		if directErr == nil {
			t.Errorf("the hub refuses what a spoke resolves: %v", err)
		}
		checkError(t, err, properties)
		return
	}
	// A directive in a default stays data in one step, but is resolved by a second step.
	if hasDefault(properties) {
		return
	}
	second, err := Resolve(first, fullLookup)
	if (err == nil) != (directErr == nil) {
		t.Errorf("in two steps: %v; in one: %v", err, directErr)
	}
	if err == nil && directErr == nil && !bytes.Equal(second.Properties, direct.Properties) {
		t.Errorf("in two steps: %s; in one: %s", second.Properties, direct.Properties)
	}
}

// hasDefault reports whether properties may have a default, which can contain a directive as data.
func hasDefault(properties []byte) bool { return bytes.Contains(properties, []byte("default")) }

// directivesIn returns the directives in JSON, including malformed ones.
func directivesIn(t *testing.T, properties []byte) []string {
	t.Helper()
	if !Has(properties) {
		return nil
	}
	var value any
	if err := json.Unmarshal(properties, &value); err != nil {
		t.Errorf("not JSON: %v", err)
	}
	return directivesBelow(value)
}

func directivesBelow(value any) []string {
	var found []string
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			found = append(found, directivesBelow(item)...)
		}
	case map[string]any:
		for key, field := range value {
			if len(value) == 1 && slices.Contains([]string{fromParameter, fromSource, fromDependency}, key) {
				found = append(found, key)
			}
			found = append(found, directivesBelow(field)...)
		}
	}
	return found
}
