package promquery_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/platform/promquery"
)

func TestQueryResults(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("request to an unlisted server") }))
	defer other.Close()
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, request *http.Request) {
		switch query := request.FormValue("query"); query {
		case "redirect":
			http.Redirect(out, request, other.URL, http.StatusTemporaryRedirect)
		case "endless":
			for err := error(nil); err == nil; {
				_, err = io.WriteString(out, strings.Repeat(" ", 1<<16))
			}
		case "unavailable":
			out.WriteHeader(http.StatusServiceUnavailable)
		default: // echo the query as the response
			fmt.Fprintf(out, `{"status": "success", %s}`, query)
		}
	}))
	defer server.Close()
	servers := &promquery.Servers{}
	if err := servers.Set("main=" + server.URL); err != nil {
		t.Fatal(err)
	}
	const scalar, vector = `"data": {"resultType": "scalar", "result": [1, "0.5"]}`, `"data": {"resultType": "vector", "result": [%s]}`
	for query, want := range map[string]string{
		scalar:                  "map[:0.5] <nil>",
		fmt.Sprintf(vector, ""): "map[] <nil>",
		fmt.Sprintf(vector, `{"metric": {}, "value": [1, "NaN"]}, {"metric": {"pod": "a"}, "value": [1, "2"]}`): `map[:NaN {pod="a"}:2] <nil>`,
		fmt.Sprintf(vector, "null"):                        "not a number",
		`"data": {"resultType": "matrix", "result": []}`:   "not a scalar or an instant vector",
		scalar + `, "warnings": ["a store is down"]`:       "the server warns: a store is down",
		scalar + `, "warnings": ["PromQL info: a gauge?"]`: "map[:0.5] <nil>",
		"no JSON":     "the query failed",
		"unavailable": "503",
		"redirect":    "the server redirects",
		"endless":     "larger than 1 MiB",
	} {
		if got := fmt.Sprintln(servers.Query(t.Context(), "", query)); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", query, got, want)
		}
	}
}

func TestServerAllowlist(t *testing.T) {
	servers := &promquery.Servers{}
	for _, step := range [][2]string{
		{"a=http://localhost", "<nil>"}, {"b=https://localhost/prefix", "<nil>"}, {"a=http://localhost", "two servers named a"},
		{"http://localhost", "use NAME=URL"}, {"c=localhost:9090", "use NAME=URL"}, {"c=http://user:secret@localhost", "no credentials"},
	} {
		if got := fmt.Sprint(servers.Set(step[0])); !strings.Contains(got, step[1]) {
			t.Errorf("%s: got %s, want %s", step[0], got, step[1])
		}
	}
	for _, row := range []struct {
		servers    *promquery.Servers
		name, want string
	}{{nil, "", "the hub has no Prometheus server"}, {servers, "", "must name its server: one of a, b"}, {servers, "c", "it allows a, b"}} {
		if _, err := row.servers.Query(t.Context(), row.name, "up"); err == nil || !strings.Contains(err.Error(), row.want) {
			t.Errorf("%q: got %v, want %s", row.name, err, row.want)
		}
	}
}
