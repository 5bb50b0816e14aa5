package directive

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

func TestClusterValues(t *testing.T) {
	values := map[string]string{
		"name": "eu-1", "labels.topology.kubernetes.io/region": "eu", "labels.size": "03", "labels.on": "true", "labels.empty": "",
		"annotations.text": `"}, ${name} \(1) {"fromSource":"secret/a.b"}`, "claims.share": "0.50",
	}
	for directive, want := range map[string]string{
		`{"template":"shop.${name}.${labels.topology.kubernetes.io/region}"}`: `"shop.eu-1.eu"`,
		`{"template":"$${HOME} $x ${name}"}`:                                  `"${HOME} $x eu-1"`,
		`{"label":"size"}`:                                                    `"03"`,
		`{"label":"size","type":"integer"}`:                                   `3`,
		`{"label":"on","type":"boolean"}`:                                     `true`,
		`{"claim":"share","type":"number"}`:                                   `0.50`,
		`{"label":"empty","default":"x"}`:                                     `""`,
		`{"template":"a${labels.none}","default":[1]}`:                        `[1]`,
		`{"annotation":"text"}`:                                               `"\"}, ${name} \\(1) {\"fromSource\":\"secret/a.b\"}"`,
	} {
		got, err := ResolveCluster([]byte(`{"a":[{"fromCluster":`+directive+`}],"b":{"fromSource":"c.d"}}`), values)
		if want = `{"a":[` + want + `],"b":{"fromSource":"c.d"}}`; err != nil || string(got) != want {
			t.Errorf("%s: got %s, %v; want %s", directive, got, err, want)
		}
	}
	for directive, waits := range map[string]bool{`{"claim":"size"}`: true, `{"label":"on","type":"integer","default":1}`: false, `{"label":"size","type":"number"}`: false} {
		_, err := ResolveCluster([]byte(`{"a":{"fromCluster":`+directive+`}}`), values)
		if missing := (*UnresolvedError)(nil); !errors.As(err, &missing) || missing.Waits() != waits {
			t.Errorf("%s: %v, want an error that waits: %t", directive, err, waits)
		}
	}
	keys, err := ClusterKeys([]byte(`{"a":{"fromCluster":{"template":"${name}${claims.x}"}},"b":[{"fromCluster":{"claim":"x"}}]}`))
	if err != nil || !slices.Equal(keys, []string{"claims.x", "name"}) {
		t.Errorf("keys are %v, %v", keys, err)
	}
}

// The hub refuses these in a new spec. An agent leaves them, because it may have been running them as data.
func TestMalformedClusterDirectives(t *testing.T) {
	for directive, want := range map[string]string{
		`"region"`: "is a string", `{}`: "no source", `{"label":"a","claim":"b"}`: "more than one", `{"label":1}`: "must be a string",
		`{"label":"a","type":"int"}`: "one of string, integer", `{"template":"a${region}b"}`: `has "${region}"`, `{"template":"${name"}`: `has "${name"`,
	} {
		properties := []byte(`{"a":{"fromCluster":` + directive + `}}`)
		if _, err := ClusterKeys(properties); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", directive, err, want)
		}
		if got, err := Resolve(properties, secretLookup{}); err != nil || !Has(got.Properties) {
			t.Errorf("%s is not left as it is: %v", directive, err)
		}
	}
	if _, err := Resolve([]byte(`{"a":{"fromCluster":{"label":"a"}}}`), secretLookup{}); err == nil || !strings.Contains(err.Error(), "only the hub") {
		t.Errorf("on a spoke: %v", err)
	}
}

type secretLookup struct{ parameterLookup }

func (secretLookup) Source(string, string) (map[string]any, bool, error) {
	return map[string]any{"pin": "4711\n", "password": "hunter2"}, true, nil
}

func TestTypedSourcesStaySecret(t *testing.T) {
	properties := `{"a":{"fromSource":{"kind":"Secret","name":"s","path":"pin","type":"integer"}}}`
	got, err := Resolve([]byte(properties), secretLookup{})
	if err != nil || string(got.Properties) != `{"a":4711}` || got.Values(int64(4711)) != redacted || got.Values(int64(1)) != int64(1) {
		t.Errorf("got %+v, %v", got, err)
	}
	_, err = Resolve([]byte(strings.Replace(properties, "pin", "password", 1)), secretLookup{})
	if err == nil || !strings.Contains(err.Error(), "not an integer") || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("a value of another type: %v", err)
	}
	if !HasTypedSource([]byte(properties)) || HasTypedSource([]byte(`{"a":{"fromSource":"s.type"}}`)) {
		t.Error("only a source with a type needs a newer agent")
	}
}

func TestDefaultRejectsFromCluster(t *testing.T) {
	for _, outer := range []string{`"fromSource":{"name":"a","path":"b"`, `"fromDependency":{"component":"a","path":"b"`, `"fromCluster":{"label":"a"`} {
		for fallback, refused := range map[string]bool{`{"fromCluster":{"label":"b"}}`: true, `[{"x":{"fromCluster":{"label":"b"}}}]`: true, `"fromCluster"`: false} {
			_, err := ClusterKeys([]byte(`{"a":{` + outer + `,"default":` + fallback + `}}}`))
			if (err != nil) != refused || refused && !strings.Contains(err.Error(), "default cannot contain fromCluster") {
				t.Errorf("%s with %s: %v", outer, fallback, err)
			}
		}
	}
}
