package peerimport

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/Masterminds/semver/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/gitsource"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// unknownRepo is the placeholder for an unknown repository URL.
const unknownRepo = "https://git.example.com/REPLACE.git"

var (
	// userInfo matches the credentials in an address, which may be a token without a password. ssh needs its user.
	userInfo   = regexp.MustCompile(`^((?:https?|oci)://)[^/]*@|^(ssh://[^:/@]*):[^/]*(@)`)
	versionTag = regexp.MustCompile(`^(.*?)v?(\d+\.\d+\.\d+(?:-[0-9A-Za-z.-]+)?)$`)
	commitID   = regexp.MustCompile(`^[0-9a-f]{40}$`)
)

// withoutCredentials returns an address that can be written and printed.
func (c *converter) withoutCredentials(address string) string {
	clean, _, _ := strings.Cut(userInfo.ReplaceAllString(address, "$1$2$3"), "?")
	if clean != address {
		c.result.note("The credentials in the address %s are left out. Put them into a Secret", clean)
	}
	return clean
}

// checkoutSource returns the source of the checkout itself.
func (c *converter) checkoutSource() changev1alpha1.GitSource {
	known := append([]string{c.Repo}, c.repository.remotes...)
	return changev1alpha1.GitSource{Repo: c.withoutCredentials(cmp.Or(cmp.Or(known...), unknownRepo))}
}

// isCheckoutRepo reports whether address is the checkout's repository, or one that it forks or mirrors. A checkout
// without a network remote matches if it has all the given paths.
func (c *converter) isCheckoutRepo(address string, paths ...string) bool {
	base := func(address string) string { return path.Base(gitsource.Location(address)) }
	known := slices.DeleteFunc(append([]string{c.Repo}, c.repository.remotes...), func(address string) bool { return address == "" })
	if slices.ContainsFunc(known, func(other string) bool { return base(other) == base(address) }) {
		return true
	}
	if slices.ContainsFunc(c.repository.remotes, func(remote string) bool { return strings.Contains(remote, ":") && !strings.HasPrefix(remote, "file:") }) {
		return false
	}
	return base(address) == strings.ToLower(path.Base(c.repository.dir)) ||
		len(paths) > 0 && !slices.ContainsFunc(paths, func(name string) bool { return name == "." || !c.repository.isDir(name) && !c.repository.isFile(name) })
}

// locate sets the directory of a source, and reports whether the checkout has its files. paths are further ones that the source must have.
func (c *converter) locate(o *origin, source *changev1alpha1.GitSource, dir string, paths ...string) (isLocal bool) {
	if source.Directory = dir; dir == "." {
		source.Directory = ""
	}
	if dir != "." || len(paths) == 0 {
		paths = append(paths, dir)
	}
	isOwn := source.Repo == c.checkoutSource().Repo || c.isCheckoutRepo(source.Repo, paths...)
	if !isOwn {
		return false
	}
	if c.Repo != "" {
		source.Repo = c.checkoutSource().Repo
	}
	if source.Semver == "" && slices.Contains([]string{"", "main", "master", c.repository.branch}, source.Branch) {
		return true
	}
	if dir == "." || !c.repository.isDir(dir) { // a branch with other content
		return false
	}
	o.note("it follows %s, and was converted from the files of this checkout", cmp.Or(source.Branch, source.TagPrefix+source.Semver))
	return true
}

// followTag pins a source to a tag.
func followTag(source *changev1alpha1.GitSource, tag string) error {
	parts := versionTag.FindStringSubmatch(tag)
	if parts == nil {
		return fmt.Errorf("the tag %s is not a version: follow a branch, or tags such as v1.2.3 with spec.git.semver", tag)
	}
	source.TagPrefix, source.Semver = parts[1], parts[2]
	return nil
}

var errCommit = errors.New("a Space cannot follow a commit: tag it with a version, and set spec.git.semver")

// followRevision sets a source to a name that can be a branch, a version, a range or a commit.
func followRevision(source *changev1alpha1.GitSource, revision string) error {
	_, rangeErr := semver.NewConstraint(revision)
	switch tag, isTag := strings.CutPrefix(revision, "refs/tags/"); {
	case revision == "" || revision == "HEAD":
	case commitID.MatchString(revision):
		return errCommit
	case isTag, versionTag.MatchString(tag) && versionTag.FindStringSubmatch(tag)[1] == "":
		return followTag(source, tag)
	case rangeErr == nil && strings.ContainsAny(revision, "*<>=~^"):
		source.Semver = revision
	case strings.HasPrefix(revision, "refs/") && !strings.HasPrefix(revision, "refs/heads/"):
		return fmt.Errorf("a Space cannot follow %s: follow a branch", revision)
	default:
		source.Branch = strings.TrimPrefix(revision, "refs/heads/")
	}
	return nil
}

// setAccess keeps the interval, and the name of the Secret with the credentials. Both may be empty.
func setAccess(o *origin, source *changev1alpha1.GitSource, interval, secret string) {
	if poll, err := time.ParseDuration(interval); interval != "" && (err != nil || poll < time.Second) {
		o.note("the interval %s is not a duration of at least 1s, so the default applies", interval)
	} else if interval != "" && poll != time.Minute {
		source.Poll = &metav1.Duration{Duration: poll}
	}
	if secret != "" {
		source.SecretRef = &packagev1alpha1.SecretRef{Name: secret}
		o.note("create the Secret %s on the hub, in the namespace of each Space that names it, and let the hub read it", secret)
	}
}

// remoteChart names a chart in a repository or a registry.
func (c *converter) remoteChart(helm *changev1alpha1.GitHelm, repository, name, version string) {
	repository = strings.TrimSuffix(c.withoutCredentials(repository), "/")
	if helm.Chart, helm.Repository, helm.Version = name, repository, cmp.Or(version, "*"); strings.HasPrefix(repository, "oci://") {
		helm.Chart, helm.Repository = strings.TrimSuffix(repository+"/"+name, "/"), ""
	}
	if dependency.IsRange(helm.Version) {
		c.downloadsFrom(repository)
	}
}

// downloadsFrom records the host of an address that the hub will download from.
func (c *converter) downloadsFrom(address string) {
	if parsed, err := url.Parse(address); err == nil && parsed.Host != "" {
		c.hosts[parsed.Host] = true
	} else if host, _, _ := strings.Cut(gitsource.Location("ssh://"+strings.Replace(address, ":", "/", 1)), "/"); strings.Contains(host, ".") {
		c.hosts[host] = true
	}
}
