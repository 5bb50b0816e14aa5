package gitsource

import (
	"regexp"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/transport"
)

// hostRewrites normalizes hosts whose ssh and https addresses differ in more than the scheme.
var hostRewrites = []struct {
	pattern     *regexp.Regexp
	replacement string
}{
	{regexp.MustCompile(`^(?:ssh|altssh|www)\.(github\.com|gitlab\.com|bitbucket\.org)/`), "$1/"},
	{regexp.MustCompile(`^ssh\.dev\.azure\.com/v3/([^/]+/[^/]+)/`), "dev.azure.com/$1/_git/"},
	{regexp.MustCompile(`^([^/]+)/scm/([^/]+/[^/]+)$`), "$1/$2"}, // Bitbucket Data Center
}

var userInfo = regexp.MustCompile(`://(?:[^/@]*:.*|[^/]*)@`)

// Location normalizes a repository URL, so that its ssh and https forms are equal. The result has no credentials and is
// safe to print.
func Location(url string) string {
	url = userInfo.ReplaceAllString(url, "://") // the parser refuses some passwords
	endpoint, err := transport.NewEndpoint(url)
	if err != nil {
		return url
	}
	name, _, _ := strings.Cut(endpoint.Path, "?")
	name = strings.ReplaceAll(name, "%20", " ")
	location := strings.TrimSuffix(strings.ToLower(endpoint.Host+"/"+strings.Trim(name, "/")), ".git")
	for _, rewrite := range hostRewrites {
		location = rewrite.pattern.ReplaceAllString(location, rewrite.replacement)
	}
	return location
}
