package githost

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/transport"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// webHosts maps the public services' hosts for ssh on port 443 to their web hosts.
var webHosts = map[string]string{"ssh.github.com": "github.com", "altssh.gitlab.com": "gitlab.com"}

// Repository identifies a git repository in its host's API.
type Repository struct {
	provider changev1alpha1.GitProvider
	// web is the scheme and host of the repository. For an ssh address, it is https on the default port.
	web   *url.URL
	isSSH bool
	api   *url.URL
	// path is OWNER/NAME, or on GitLab the project with all its groups.
	path string
}

// Locate finds a repository's API. apiURL defaults to the repository's own host, so that the token of a self-hosted
// server never goes to the public service.
func Locate(provider changev1alpha1.GitProvider, repo, apiURL string) (Repository, error) {
	endpoint, err := transport.NewEndpoint(repo)
	if err != nil || endpoint.Host == "" || !slices.Contains([]string{"https", "http", "ssh"}, endpoint.Protocol) {
		return Repository{}, errors.New("the repository needs an https or ssh address")
	}
	r := Repository{provider: provider, web: webOf(endpoint), isSSH: endpoint.Protocol == "ssh"}
	segments := strings.Split(Path(repo), "/")
	if len(segments) < 2 {
		return Repository{}, fmt.Errorf("the address %s does not end in OWNER/NAME", repo)
	}
	prefix := "" // set if the server is installed under a subpath
	if r.path = Path(repo); provider != changev1alpha1.ProviderGitLab {
		prefix, r.path = path.Join(segments[:len(segments)-2]...), path.Join(segments[len(segments)-2:]...)
	}
	if apiURL == "" {
		r.api = defaultAPI(provider, r.web, prefix)
		return r, nil
	}
	if r.api, err = parseAPI(apiURL); err != nil {
		return Repository{}, err
	}
	if provider == changev1alpha1.ProviderGitLab && !r.isSSH {
		r.path = strings.TrimPrefix("/"+r.path, strings.TrimSuffix(r.api.Path, "/api/v4")+"/")
		r.path = strings.TrimPrefix(r.path, "/")
	}
	return r, nil
}

// Path returns the path in the address of a repository, without ".git" and the outer slashes.
func Path(repo string) string {
	endpoint, err := transport.NewEndpoint(repo)
	if err != nil {
		return ""
	}
	return strings.TrimSuffix(path.Clean("/" + endpoint.Path)[1:], ".git")
}

func webOf(endpoint *transport.Endpoint) *url.URL {
	host := strings.ToLower(endpoint.Host)
	switch {
	case endpoint.Protocol == "ssh":
		return &url.URL{Scheme: "https", Host: cmp.Or(webHosts[host], host)}
	case endpoint.Port != 0:
		host = net.JoinHostPort(strings.Trim(host, "[]"), strconv.Itoa(endpoint.Port))
	}
	return &url.URL{Scheme: endpoint.Protocol, Host: host}
}

func defaultAPI(provider changev1alpha1.GitProvider, web *url.URL, prefix string) *url.URL {
	api := *web
	switch host := web.Hostname(); {
	case provider == changev1alpha1.ProviderGitLab:
		api.Path = "/api/v4"
	case provider == changev1alpha1.ProviderGitea:
		api.Path = path.Join("/", prefix, "api/v1")
	case host == "github.com" || strings.HasSuffix(host, ".ghe.com"):
		api.Host = "api." + web.Host
	default:
		api.Path = path.Join("/", prefix, "api/v3")
	}
	return &api
}

func parseAPI(text string) (*url.URL, error) {
	api, err := url.Parse(strings.TrimRight(text, "/"))
	if err != nil || api.Scheme != "https" && api.Scheme != "http" || api.Host == "" || api.User != nil || api.RawQuery != "" || api.Fragment != "" {
		return nil, errors.New("the address of the API must have the form https://HOST/PATH")
	}
	return api, nil
}

// HasOwnAPI reports whether the API is on the repository's host, or on its subdomain "api". Only then may the repository's credentials go there.
func (r Repository) HasOwnAPI() bool {
	web := *r.web
	if r.isSSH { // the ssh port is unrelated to the API port
		web.Scheme, web.Host = r.api.Scheme, net.JoinHostPort(web.Hostname(), portOf(r.api))
	}
	subdomain := web
	subdomain.Host = "api." + web.Host
	return isSameServer(r.api, &web) || isSameServer(r.api, &subdomain)
}

func isSameServer(a, b *url.URL) bool {
	return a.Scheme == b.Scheme && strings.EqualFold(a.Hostname(), b.Hostname()) && portOf(a) == portOf(b)
}

func portOf(address *url.URL) string {
	if address.Scheme == "http" {
		return cmp.Or(address.Port(), "80")
	}
	return cmp.Or(address.Port(), "443")
}
