package dependency

import (
	"cmp"
	"net/url"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

// Base is a directory of a git repository that a kustomization refers to.
type Base struct {
	// Repository is the address that git clone takes.
	Repository string
	// Ref is empty for the default branch.
	Ref, Dir string
}

var (
	remote = regexp.MustCompile(`(?i)^(git::)?([a-z]+://|[a-z][a-z0-9-]*@|github\.com[/:])`)

	// The forms of a server, in the order in which kustomize tries them. Each leaves the rest of the address in its last group.
	onDisk        = regexp.MustCompile(`(?i)^file://(.*)$`)
	githubBySSH   = regexp.MustCompile(`(?i)^(?:ssh://|(?:ssh://|https?://)?([a-z][a-z0-9-]*@))github\.com[/:](.*)$`)
	githubByHTTPS = regexp.MustCompile(`(?i)^(?:https?://)?github\.com[/:](.*)$`)
	otherServer   = regexp.MustCompile(`(?i)^((?:ssh|https?)://[^/]+/)(.*)$`)
	shortSSH      = regexp.MustCompile(`(?i)^([a-z][a-z0-9-]*@[^/:]+)[/:](.*)$`)

	// The ways to mark where the path of the repository ends, in the same order.
	markers = []*regexp.Regexp{
		regexp.MustCompile(`^(.*?_git/[^/]*)(.*)$`), regexp.MustCompile(`^(.*?)//(.*)$`), regexp.MustCompile(`^(.*?\.git)(.*)$`),
	}
	ownerAndName = regexp.MustCompile(`^([^/]*/[^/]*)(.*)$`)
)

// IsRemote reports whether a reference in a kustomization has the form of an address.
func IsRemote(reference string) bool {
	return remote.MatchString(reference) && !strings.Contains(reference, "\n")
}

// ParseBase parses a reference to a git repository, as kustomize does.
func ParseBase(reference string) (Base, bool) {
	if !IsRemote(reference) {
		return Base{}, false
	}
	if strings.EqualFold(reference[:min(len(reference), len("git::"))], "git::") {
		reference = reference[len("git::"):]
	}
	address, query, _ := strings.Cut(reference, "?")
	parameters, _ := url.ParseQuery(query)
	server, rest := splitServer(address)
	repository, dir := splitPath(rest, server == "file://")
	dir = path.Clean(strings.TrimLeft(dir, "/"))
	base := Base{Repository: server + repository, Ref: cmp.Or(parameters.Get("ref"), parameters.Get("version")), Dir: dir}
	return base, server != "" && repository != "" && filepath.IsLocal(dir)
}

func splitServer(address string) (server, rest string) {
	if parts := onDisk.FindStringSubmatch(address); parts != nil {
		return "file://", parts[1]
	}
	if parts := githubBySSH.FindStringSubmatch(address); parts != nil {
		return cmp.Or(parts[1], "git@") + "github.com:", parts[2]
	}
	if parts := githubByHTTPS.FindStringSubmatch(address); parts != nil {
		return "https://github.com/", parts[1]
	}
	if parts := otherServer.FindStringSubmatch(address); parts != nil {
		return parts[1], parts[2]
	}
	if parts := shortSSH.FindStringSubmatch(address); parts != nil {
		return parts[1] + ":", parts[2]
	}
	return "", ""
}

func splitPath(rest string, isOnDisk bool) (repository, dir string) {
	for _, marker := range markers {
		if parts := marker.FindStringSubmatch(rest); parts != nil {
			return parts[1], parts[2]
		}
	}
	if isOnDisk {
		return rest, ""
	}
	if parts := ownerAndName.FindStringSubmatch(rest); parts != nil {
		return parts[1], parts[2]
	}
	return "", ""
}

// Root returns where a package stores the files of the repository at this ref. Stored packages depend on it.
func (b Base) Root() string {
	name := SafeName(strings.TrimSuffix(path.Base(b.Repository), ".git"))
	return path.Join(content.DependenciesDir, "git", name+"-"+ShortHash(b.Repository, b.Ref))
}
