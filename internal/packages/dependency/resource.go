package dependency

import (
	"context"
	"errors"
	"fmt"
	"path"
	"regexp"
	"strings"
	"time"

	"wheelwright.dev/wheelwright/internal/packages/content"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

var (
	isHTTP = regexp.MustCompile(`^https?://`)
	// likelyGit matches addresses that usually refer to git repositories.
	likelyGit = regexp.MustCompile(`^https?://(github\.com/|[^?]*(//|_git/|\.git($|[/?]))|.*[?&](ref|version)=)`)
)

// resource downloads a manifest file or a git directory. An HTTP address is ambiguous, so it tries both, as kustomize
// does.
func (f *Fetcher) resource(ctx context.Context, reference string) (Download, error) {
	asFile := func() (Download, error) {
		data, err := f.file(ctx, reference, checkManifests)
		return Download{Data: data}, err
	}
	base, isBase := ParseBase(reference)
	asBase := func() (Download, error) { return f.base(ctx, base) }
	address, _, _ := strings.Cut(reference, "?")
	first, second := asFile, asBase
	switch {
	case !isHTTP.MatchString(reference) && !isBase:
		return Download{}, errors.New("it is not the address of a file or of a git repository, such as https://host/owner/name//dir?ref=v1.2.3")
	case !isHTTP.MatchString(reference):
		return asBase()
	case !isBase || content.IsManifestName(address):
		return asFile()
	case likelyGit.MatchString(reference):
		first, second = asBase, asFile
	}
	download, err := first()
	if err == nil {
		return download, nil
	}
	if download, other := second(); other == nil {
		return download, nil
	}
	return Download{}, err
}

var (
	hasKind = regexp.MustCompile(`(?m)^[\s-]*["']?kind["']?\s*:|[{,]\s*"?kind"?\s*:`)
	isHTML  = regexp.MustCompile(`^\s*<`)
)

// checkManifests detects error pages served with status 200, such as rate limit pages. Accepting an empty one would
// delete objects.
func checkManifests(data string) error {
	if isHTML.MatchString(data) || !hasKind.MatchString(data) {
		return errors.New("the server's response has no Kubernetes objects")
	}
	return nil
}

// file downloads a file. check may be nil.
func (f *Fetcher) file(ctx context.Context, address string, check func(data string) error) (string, error) {
	s, err := f.open(ctx, address)
	if err != nil {
		return "", err
	}
	key, fresh := s.credentials.key("file", address, fmt.Sprint(check != nil)), freshness{time.Now().Add(-fileAge), f.Since}
	file, err := f.Cache.get(ctx, f.Cache.results, key, fresh, func(ctx context.Context) (response, error) {
		client, err := f.client(ctx, s)
		if err != nil {
			return response{}, err
		}
		data, err := client.Get(ctx, address, address, content.MaxSize)
		if err == nil && check != nil {
			err = check(string(data))
		}
		return response{data: string(data)}, withoutURL(err)
	})
	if err != nil {
		return "", err
	}
	f.record(Record{Type: changev1alpha1.DependencyFile, URL: address, Digest: digestOf(file.data)})
	return file.data, nil
}

func (f *Fetcher) base(ctx context.Context, base Base) (Download, error) {
	repository, record, err := f.commit(ctx, base)
	if err != nil {
		return Download{}, err
	}
	files, err := repository.Files(ctx, record.Resolved, base.Dir, References)
	if err != nil {
		return Download{}, err
	}
	f.record(record)
	download, root := Download{Files: make(content.Files, len(files))}, base.Root()
	for name, data := range files {
		download.Files[path.Join(root, name)] = data
	}
	return download, nil
}

func (f *Fetcher) commit(ctx context.Context, base Base) (GitRepository, Record, error) {
	record := Record{Type: changev1alpha1.DependencyGit, URL: base.Repository, Requested: base.Ref}
	if _, err := f.check(base.Repository); err != nil {
		return nil, record, err
	}
	repository, err := f.Access.Git(ctx, base.Repository)
	if err != nil {
		return nil, record, err
	}
	if earlier := recorded(f.records, record); earlier != nil {
		return repository, *earlier, nil
	}
	record.Resolved, record.Followed, err = repository.Resolve(ctx, base.Ref, f.Since)
	return repository, record, err
}
