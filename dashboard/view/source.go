package view

import (
	"net/url"
	"regexp"
	"strings"

	"wheelwright.dev/wheelwright/dashboard/state"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Link is a text with an optional target.
type Link struct{ Text, Path string }

// Source is where the release of a Space comes from.
type Source struct {
	// Files is the released package revision.
	Files Link
	// Repository and Commit are empty unless the Space or one of its upstreams follows git.
	Repository, Commit Link
	Directory          string
	Subject, Author    string
}

func spacePath(namespace, name string) string { return "/spaces/" + namespace + "/" + name }

// maxUpstreams bounds the walk from a variant to its base, because Spaces can form a cycle.
const maxUpstreams = 16

// baseOf follows the upstreams of a Space as far as they exist.
func baseOf(s *state.State, space *changev1alpha1.Space) *changev1alpha1.Space {
	for range maxUpstreams {
		upstream, found := s.Spaces.Get(space.Namespace, space.Spec.Upstream)
		if !found {
			break
		}
		space = upstream
	}
	return space
}

// commitOf returns the source commit of a revision or of its nearest upstream that has one, or nil.
func commitOf(s *state.State, revision *packagev1alpha1.PackageRevision) *packagev1alpha1.Commit {
	for range maxUpstreams {
		upstream, found := s.Revisions.Get(revision.Namespace, revision.Status.Upstream)
		if revision.Spec.Commit != nil || !found {
			break
		}
		revision = upstream
	}
	return revision.Spec.Commit
}

func sourceOf(s *state.State, space *changev1alpha1.Space) Source {
	var source Source
	if git := baseOf(s, space).Spec.Git; git != nil {
		source.Repository, source.Directory = repositoryLink(git.Repo), git.Directory
	}
	if space.Status.Release == nil {
		return source
	}
	revision, found := s.Revisions.Get(space.Namespace, space.Status.Release.PackageRevision)
	if !found {
		return source
	}
	source.Files = Link{"package " + revision.Spec.PackageName, revisionPath(revision)}
	if commit := commitOf(s, revision); commit != nil {
		source.Commit, source.Subject, source.Author = commitLink(commit), commit.Subject, commit.Author
	}
	return source
}

// scpAddress is git's short form of an SSH address, such as git@github.com:example/shop.git.
var scpAddress = regexp.MustCompile(`^[\w.-]+@([\w.-]+):(.+)$`)

// commitPages has the path of a commit's page for the hosts where it is known.
var commitPages = map[string]string{"github.com": "/commit/", "gitlab.com": "/-/commit/", "codeberg.org": "/commit/", "bitbucket.org": "/commits/"}

// repositoryLink names a repository without credentials. It leads to its web page if the address is HTTP, or the host is known.
func repositoryLink(repo string) Link {
	if parts := scpAddress.FindStringSubmatch(repo); parts != nil {
		repo = "ssh://" + parts[1] + "/" + strings.TrimPrefix(parts[2], "/")
	}
	address, err := url.Parse(repo)
	if err != nil {
		return Link{Text: "an invalid address"}
	}
	page := url.URL{Scheme: address.Scheme, Host: address.Host, Path: strings.TrimSuffix(strings.TrimSuffix(address.Path, "/"), ".git")}
	if commitPages[address.Hostname()] != "" {
		page.Scheme, page.Host = "https", address.Hostname()
	}
	link := Link{Text: page.Host + page.Path}
	if page.Host != "" && (page.Scheme == "https" || page.Scheme == "http") {
		link.Path = page.String()
	}
	return link
}

func commitLink(commit *packagev1alpha1.Commit) Link {
	link, repository := Link{Text: commit.ID[:min(len(commit.ID), 7)]}, repositoryLink(commit.Repo)
	if host, _, _ := strings.Cut(repository.Text, "/"); commitPages[host] != "" && repository.Path != "" {
		link.Path = repository.Path + commitPages[host] + url.PathEscape(commit.ID)
	}
	return link
}
