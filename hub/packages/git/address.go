package git

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strings"
	"unicode"

	"github.com/go-git/go-git/v5/plumbing/transport"
)

// ErrAddress means that an address is invalid, regardless of the server or the credentials.
var ErrAddress = errors.New("invalid address of a git repository")

var hasPassword = regexp.MustCompile(`://[^/@]*:[^/]*@`)

// Check returns ErrAddress for an address that Get refuses.
func (r *Remotes) Check(url string) error {
	_, err := r.endpoint(url)
	return err
}

func (r *Remotes) endpoint(url string) (*transport.Endpoint, error) {
	if hasPassword.MatchString(url) { // first, because the other errors quote the address
		return nil, fmt.Errorf("%w: it must not contain a password: use a Secret", ErrAddress)
	}
	endpoint, err := transport.NewEndpoint(url)
	if err == nil {
		err = checkEndpoint(url, endpoint, r.insecure)
	}
	if err != nil {
		return nil, fmt.Errorf("%w %q: %w", ErrAddress, url, err)
	}
	return endpoint, nil
}

func checkEndpoint(url string, endpoint *transport.Endpoint, insecure bool) error {
	protocol := endpoint.Protocol
	switch isPlain := protocol == "http" || protocol == "git" || protocol == "file"; {
	case url == "" || url != strings.TrimSpace(url) || strings.ContainsFunc(url, unicode.IsControl):
		return errors.New("it is empty, or has white space around it or control characters in it")
	case protocol == "http" && !insecure && endpoint.Host == "127.0.0.1":
		return errors.New("its protocol is http: use https or ssh, or serve it to a local fleet with wheel up --git DIR")
	case protocol != "https" && protocol != "ssh" && !(isPlain && insecure):
		return fmt.Errorf("its protocol is %s: use https or ssh", protocol)
	case protocol == "file":
		return nil
	case endpoint.Host == "":
		return errors.New("it has no host")
	case endpoint.Port > math.MaxUint16:
		return errors.New("its port is out of range")
	case protocol == "ssh" && endpoint.Path == "":
		return errors.New("it has no path")
	case protocol != "ssh" && strings.ContainsAny(url, "?#"):
		return errors.New("it has a query or a fragment: give the address that git clone takes")
	}
	return nil
}
