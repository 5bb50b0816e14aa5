package dependency

import (
	"fmt"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func TestParseBase(t *testing.T) {
	for reference, want := range map[string]Base{
		"github.com/acme/shop/deploy/base?ref=v1":               {"https://github.com/acme/shop", "v1", "deploy/base"},
		"GitHub.com:acme/shop":                                  {"https://github.com/acme/shop", "", "."},
		"http://github.com/acme/shop/deploy/?version=v2":        {"https://github.com/acme/shop", "v2", "deploy"},
		"git::https://example.com/a/b/c//d?ref=x/y&timeout=90s": {"https://example.com/a/b/c", "x/y", "d"},
		"https://example.com:8443/a/b/c.git/d?version=1&ref=2":  {"https://example.com:8443/a/b/c.git", "2", "d"},
		"https://example.com/shop.git":                          {"https://example.com/shop.git", "", "."},
		"https://me@example.com/org/project/_git/shop/d/e":      {"https://me@example.com/org/project/_git/shop", "", "d/e"},
		"git@github.com:acme/shop.git//deploy?submodules=false": {"git@github.com:acme/shop.git", "", "deploy"},
		"ssh://git@github.com/acme/shop/deploy":                 {"git@github.com:acme/shop", "", "deploy"},
		"org-1@github.com/acme/shop":                            {"org-1@github.com:acme/shop", "", "."},
		"git@example.com:acme/shop/deploy":                      {"git@example.com:acme/shop", "", "deploy"},
		"git@example.com/acme/shop/deploy":                      {"git@example.com:acme/shop", "", "deploy"},
		"ssh://git@example.com:2222/acme/shop//deploy":          {"ssh://git@example.com:2222/acme/shop", "", "deploy"},
		"file:///srv/git/shop//deploy?ref=main":                 {"file:///srv/git/shop", "main", "deploy"},
		"file:///srv/git/shop":                                  {"file:///srv/git/shop", "", "."},
	} {
		if got, ok := ParseBase(reference); !ok || got != want {
			t.Errorf("%s is %+v (%t), want %+v", reference, got, ok, want)
		}
	}
	for _, reference := range []string{"../base", "example.com/a/b", "https://example.com/a.yaml", "https://example.com/a/b//../c", "s3://a/b/c", "git@"} {
		if got, ok := ParseBase(reference); ok {
			t.Errorf("%s is %+v, want no base", reference, got)
		}
	}
}

func TestOnlyListedHostsAreAllowed(t *testing.T) {
	hosts := &Hosts{}
	for _, entry := range []string{"Charts.example.com", "*.cdn.example.com", "registry.example.com:5000", "http://plain.example.com:*", "[::1]:8443"} {
		testkit.Must(t, hosts.Set(entry))
	}
	for text, want := range map[string]string{
		"https://charts.example.com/a": "", "oci://CHARTS.example.com:443/a": "", "git@charts.example.com:a/b": "", "https://a.b.cdn.example.com": "",
		"oci://registry.example.com:5000/a": "", "http://plain.example.com:81": "", "https://plain.example.com": "", "https://[::1]:8443": "",
		"http://charts.example.com":               "contact http://charts.example.com:",
		"https://charts.example.com:8443":         "contact charts.example.com:8443:",
		"https://charts.example.com.example.org":  "dependencyHosts",
		"https://charts.example.com@example.org/": "contact example.org:",
		"https://cdn.example.com":                 "dependencyHosts",
		"https://mycdn.example.com":               "dependencyHosts",
		"git@example.org:a/b":                     "contact example.org:",
		"file:///srv/git":                         "file: addresses",
	} {
		address, err := ParseAddress(text)
		testkit.Must(t, err)
		if err := hosts.Check(address); (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
		if (*Hosts)(nil).Check(address) == nil {
			t.Errorf("%s is allowed without a list", text)
		}
	}
	for _, entry := range []string{"", "https://example.com", "example.com/charts", "a*.example.com", "example.com:port"} {
		if hosts.Set(entry) == nil {
			t.Errorf("%q is accepted as a host", entry)
		}
	}
}

func TestCredentialsAreMatchedByAddress(t *testing.T) {
	prefixes := []string{"https://example.com", "https://example.com/acme/", "https://example.com/acme/shop.git", "oci://example.com/acme", "ssh://example.com/acme"}
	for text, want := range map[string]int{
		"https://example.com:443/other": 0, "https://example.com/acme-two": 0, "https://example.com/acme/../other": 0, "https://example.com/acme": 1,
		"https://EXAMPLE.com/acme/shop": 2, "oci://example.com/acme/web": 3, "git@example.com:acme/shop.git": 4,
		"http://example.com/acme": -1, "https://example.com:8443/acme": -1, "https://sub.example.com": -1, "oci://example.com/other": -1,
	} {
		address, err := ParseAddress(text)
		testkit.Must(t, err)
		if got := Longest(prefixes, address); got != want {
			t.Errorf("%s matches %d, want %d", text, got, want)
		}
	}
}

func TestReferencesLeadToLocalCharts(t *testing.T) {
	files := content.Files{
		"app/Chart.yaml":              "dependencies: [{repository: file://../lib}, {repository: file://../lib}, {repository: https://example.com}]",
		"app/prod/kustomization.yaml": "resources: [../base, a.yaml]\nhelmGlobals: {chartHome: ../../charts}\nhelmCharts: [{name: web}]",
		"app/prod/chart.yaml":         "kind: Other\n---\n{kind: HelmChartInflationGenerator, name: db, version: 1.0.0, chartHome: ../charts}",
	}
	var got []string
	for _, name := range files.Paths() {
		got = append(got, References(name, files[name])...)
	}
	if want := "[lib app/charts/db app/charts/db-1.0.0/db app/base charts/web]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func TestStoredPathsNeverChange(t *testing.T) {
	got := FilePath("https://example.com/a b/All.yaml?x=1") + " " + Base{Repository: "https://example.com/acme/shop.git", Ref: "v1"}.Root()
	if want := ".wheel-dependencies/files/ee984b100fd3b7f6-all.yaml .wheel-dependencies/git/shop-0b7ba6e4b686ac22"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
