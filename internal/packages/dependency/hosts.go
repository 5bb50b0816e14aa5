package dependency

import (
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// Hosts are the hosts that the hub may download from. It is a flag.Value. Nil allows none.
type Hosts struct{ entries []hostEntry }

type hostEntry struct {
	text, name, port string
	isPlain          bool
}

var (
	hostSyntax   = regexp.MustCompile(`^(http://)?(\*|(?:\*\.)?[a-z0-9_](?:[a-z0-9._-]*[a-z0-9])?|\[[0-9a-f:.]+\])(?::(\*|[0-9]{1,5}))?$`)
	defaultPorts = map[string]string{"http": "80", "https": "443", "oci": "443", "ssh": "22"}
)

// Set adds an entry of the form [http://]HOST[:PORT]. HOST can be * or start with *., and PORT can be *.
func (h *Hosts) Set(text string) error {
	parts := hostSyntax.FindStringSubmatch(strings.ToLower(text))
	if parts == nil {
		return fmt.Errorf("%q is not a host such as charts.example.com, *.example.com, example.com:8443 or http://example.com", text)
	}
	h.entries = append(h.entries, hostEntry{text: text, isPlain: parts[1] != "", name: strings.Trim(parts[2], "[]"), port: parts[3]})
	return nil
}

func (h *Hosts) String() string {
	var texts []string
	for _, entry := range cmp.Or(h, &Hosts{}).entries {
		texts = append(texts, entry.text)
	}
	return strings.Join(texts, ",")
}

// Check rejects an address whose host is not listed.
func (h *Hosts) Check(address *url.URL) error {
	switch {
	case defaultPorts[address.Scheme] == "" || address.Hostname() == "":
		return fmt.Errorf("the hub does not download from %s: addresses: use https, oci or ssh", address.Scheme)
	case h != nil && slices.ContainsFunc(h.entries, func(entry hostEntry) bool { return entry.matches(address) }):
		return nil
	}
	entry := strings.TrimSuffix(address.Host, ":"+defaultPorts[address.Scheme])
	if address.Scheme == "http" {
		entry = "http://" + entry
	}
	return fmt.Errorf("the hub may not contact %s: an administrator must add it to the chart value dependencyHosts", entry)
}

// IsPlain reports whether a registry is listed with http://.
func (h *Hosts) IsPlain(host string) bool {
	return h.Check(&url.URL{Scheme: "http", Host: host}) == nil
}

func (e hostEntry) matches(address *url.URL) bool {
	name := strings.ToLower(address.Hostname())
	suffix, isWildcard := strings.CutPrefix(e.name, "*")
	return (name == e.name || isWildcard && strings.HasSuffix(name, suffix)) &&
		(e.port == "*" || cmp.Or(e.port, defaultPorts[address.Scheme]) == portOf(address)) &&
		(e.isPlain || address.Scheme != "http")
}

func portOf(address *url.URL) string { return cmp.Or(address.Port(), defaultPorts[address.Scheme]) }
