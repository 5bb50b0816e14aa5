package kinds

import (
	"bytes"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

var noon = time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)

func objects(t *testing.T, documents ...string) []unstructured.Unstructured {
	t.Helper()
	items := make([]unstructured.Unstructured, len(documents))
	for i, document := range documents {
		if err := yaml.Unmarshal([]byte(document), &items[i].Object); err != nil {
			t.Fatal(err)
		}
		items[i].SetNamespace("shop")
	}
	return items
}

func TestComponentTable(t *testing.T) {
	ready := `conditions: [{type: Ready, status: "True", reason: Ready, message: Everything is well.}]`
	var out bytes.Buffer
	table := Component.NewTable(&out)
	table.Namespaces = true
	err := table.Print(objects(t,
		`{metadata: {name: good, generation: 1, creationTimestamp: "2026-01-02T11:00:00Z"}, spec: {type: webservice}, status: {observedGeneration: 1, `+ready+`}}`,
		`{metadata: {name: held, generation: 1}, spec: {type: "web\x1b[2J"}, status: {observedGeneration: 1, conditions: [{type: Ready, status: "False", reason: Held, message: "Step\n approve."}]}}`,
		`{metadata: {name: new, generation: 1}, spec: {type: webservice}}`,
		`{metadata: {name: changed, generation: 3}, spec: {type: webservice}, status: {observedGeneration: 2, `+ready+`}}`,
	), noon)
	if err == nil {
		err = table.PrintDeleted(&objects(t, `{metadata: {name: good}}`)[0], noon)
	}
	want := `NAMESPACE   NAME      TYPE         READY     REASON       AGE   MESSAGE
shop        good      webservice   True      Ready        60m
shop        held      web�[2J      False     Held         -     Step approve.
shop        new       webservice   Unknown   NotSeenYet   -     the newest spec has not been processed yet
shop        changed   webservice   Unknown   NotSeenYet   -     the newest spec has not been processed yet
shop        good      -            False     Deleted      -
`
	if err != nil || out.String() != want {
		t.Errorf("got %v\n%s\nwant\n%s", err, out.String(), want)
	}
}

func TestHubKindTables(t *testing.T) {
	for _, tc := range []struct {
		kind         Kind
		object, want string
	}{
		{Application, `{metadata: {name: web, generation: 2}, status: {observedGeneration: 2, counts: {healthy: 3, desired: 4, clusters: 2}, rollout: {updated: 1},
			conditions: [{type: Ready, status: "False", reason: Unhealthy, message: one is not}]}}`,
			"APPLICATION   HEALTHY   READY   REASON      CLUSTERS   UPDATED   AGE   MESSAGE\nweb           3/4       False   Unhealthy   2          1         -     one is not\n"},
		{ValdOperatorRelease, `{metadata: {name: search, generation: 1}, status: {observedGeneration: 1, phase: Completed, clusters: {ready: 2, desired: 2},
			conditions: [{type: WaitingCreateVrs, status: "True", reason: Ready}, {type: Completed, status: "True", reason: Done}]}}`,
			"VALDOPERATORRELEASE   CLUSTERS   READY   REASON   PHASE       AGE   MESSAGE\nsearch                2/2        True    Done     Completed   -\n"},
	} {
		var out bytes.Buffer
		table := tc.kind.NewTable(&out)
		table.Wide, table.NameKind = true, true
		if err := table.Print(objects(t, tc.object), noon); err != nil || out.String() != tc.want {
			t.Errorf("got %v\n%s\nwant\n%s", err, out.String(), tc.want)
		}
	}
}
