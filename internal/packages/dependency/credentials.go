package dependency

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"net/url"
	"path"
	"strconv"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/transport"
)

// Credentials authenticate the client and verify the server. All fields are optional.
type Credentials struct {
	Username, Password string
	BearerToken        string
	SSHKey, KnownHosts string
	CA                 string
	// A GitHub App serves only git repositories.
	GitHubAppID, GitHubAppInstallationID, GitHubAppPrivateKey, GitHubAppBaseURL string
}

// key returns the cache key of a download. It includes the credentials, so that a cached download is shared only with
// callers that could fetch it themselves.
func (c Credentials) key(parts ...string) string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %q", c, parts)))
}

// ParseAddress parses a URL, or git's short form of an ssh address.
func ParseAddress(text string) (*url.URL, error) {
	if password.MatchString(text) {
		return nil, errors.New("the address contains a password, which would be stored in the package: configure credentials instead")
	}
	if !strings.Contains(text, "://") {
		endpoint, err := transport.NewEndpoint(text)
		if err != nil || endpoint.Protocol != "ssh" {
			return nil, errors.New("it is not a URL such as https://host/path")
		}
		host := endpoint.Host
		if endpoint.Port != 0 {
			host = net.JoinHostPort(host, strconv.Itoa(endpoint.Port))
		}
		return &url.URL{Scheme: "ssh", Host: host, Path: "/" + strings.TrimPrefix(endpoint.Path, "/")}, nil
	}
	return url.Parse(text)
}

// Longest returns the index of the longest prefix that an address is at or below, or -1. Scheme, host and port must be equal, and paths
// match by whole segments.
func Longest(prefixes []string, address *url.URL) int {
	best, length := -1, 0
	for i, text := range prefixes {
		prefix, err := ParseAddress(text)
		if err == nil && isSameServer(prefix, address) && strings.HasPrefix(segments(address), segments(prefix)) && len(segments(prefix)) > length {
			best, length = i, len(segments(prefix))
		}
	}
	return best
}

func isSameServer(a, b *url.URL) bool {
	return a.Scheme == b.Scheme && strings.EqualFold(a.Hostname(), b.Hostname()) && portOf(a) == portOf(b)
}

func segments(address *url.URL) string {
	return strings.TrimSuffix(strings.TrimSuffix(path.Clean("/"+address.Path), ".git"), "/") + "/"
}
