package dependency

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/chartrepo"
	"wheelwright.dev/wheelwright/internal/platform/outbound"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// The bounds of all downloads for one package.
const (
	maxDownloads = 256
	maxBytes     = 4 * content.MaxSize
	maxDuration  = 10 * time.Minute
	// maxRecordBytes keeps the records small enough for the status of a Space.
	maxRecordBytes = 256 << 10
)

// Access provides a Fetcher's network policy and credentials.
type Access interface {
	// Check rejects an address that must not be contacted. It also sees redirects.
	Check(address *url.URL) error
	// IsPlain reports whether a registry is contacted without TLS.
	IsPlain(ctx context.Context, host string) bool
	// Credentials returns the credentials for a chart repository, a chart in a registry, or a file.
	Credentials(ctx context.Context, address *url.URL) (Credentials, error)
	// Repository returns the URL of a chart repository that a chart refers to by name.
	Repository(name string) (string, error)
	// Git opens a git repository.
	Git(ctx context.Context, address string) (GitRepository, error)
}

// GitRepository is a remote repository.
type GitRepository interface {
	// Resolve returns the commit of a ref, or of the default branch, by a listing that is not older than since.
	Resolve(ctx context.Context, ref string, since time.Time) (commit string, isBranch bool, err error)
	// Files returns a directory of a commit, and the paths that references finds in its files.
	Files(ctx context.Context, commit, dir string, references func(name, data string) []string) (content.Files, error)
}

// Fetcher downloads the dependencies of one package. Each request resolves to one result, however often it is made. It is not safe for
// concurrent use.
type Fetcher struct {
	Access Access
	Cache  *Cache
	// Since is the earliest time at which a cached list of versions, tags or branches is still used.
	Since time.Time
	// Published are the records of the last revision. A range never resolves to a lower version than it did there.
	Published []Record

	have    map[Request]Download
	records []Record
	size    int
	spent   time.Duration
}

// Records returns what has been resolved so far, in a stable order.
func (f *Fetcher) Records() []Record {
	if f == nil {
		return nil
	}
	return sorted(slices.Clone(f.records))
}

// Resolve reruns step until no download is missing, and returns its last error. With a nil Fetcher, any missing
// download is an error.
func (f *Fetcher) Resolve(ctx context.Context, step func(have map[Request]Download) (missing []Request, err error)) error {
	for {
		var have map[Request]Download
		if f != nil {
			have = f.have
		}
		missing, err := step(have)
		if len(missing) == 0 {
			return err
		}
		for _, request := range missing {
			if f == nil {
				return fmt.Errorf("%s is not in the package", request)
			}
			if err := f.bounded(ctx, request.String(), func(ctx context.Context) error { return f.fetch(ctx, request) }); err != nil {
				return err
			}
		}
	}
}

// bounded runs a download in the time that is left, and wraps its failure in an Error.
func (f *Fetcher) bounded(ctx context.Context, what string, download func(context.Context) error) error {
	start := time.Now()
	limited, cancel := context.WithTimeout(outbound.WithCheck(ctx, f.Access.Check), maxDuration-f.spent)
	defer cancel()
	err := download(limited)
	f.spent += time.Since(start)
	switch {
	case err != nil && ctx.Err() != nil:
		return ctx.Err()
	case err != nil && limited.Err() != nil:
		return &Error{what, fmt.Errorf("the downloads of one package may take %s in all", maxDuration)}
	case err != nil:
		return &Error{what, err}
	case len(f.have) > maxDownloads || len(f.records) > maxDownloads || f.size > maxBytes:
		return fmt.Errorf("with %s, the package has more than %d dependencies, or they have more than %d MiB: split it", what, maxDownloads, maxBytes>>20)
	case len(fmt.Sprint(f.records)) > maxRecordBytes:
		return fmt.Errorf("the addresses and versions of the dependencies have more than %d KiB: shorten them", maxRecordBytes>>10)
	}
	return nil
}

func (f *Fetcher) fetch(ctx context.Context, request Request) (err error) {
	var download Download
	switch request.Kind {
	case Chart:
		download.Data, err = f.chart(ctx, request)
	case File:
		download.Data, err = f.file(ctx, request.URL, nil)
	case Resource:
		download, err = f.resource(ctx, request.URL)
	}
	if err != nil {
		return err
	}
	if f.have == nil {
		f.have = map[Request]Download{}
	}
	f.have[request] = download
	f.size += len(download.Data) + download.Files.Size()
	return nil
}

// recorded returns the record of the same request, or nil.
func recorded(records []Record, request Record) *Record {
	if i := slices.IndexFunc(records, func(record Record) bool { return compareRequests(record, request) == 0 }); i >= 0 {
		return &records[i]
	}
	return nil
}

func (f *Fetcher) record(record Record) {
	if earlier := recorded(f.records, record); earlier != nil {
		*earlier = record
	} else {
		f.records = append(f.records, record)
	}
}

// HasMoved reports whether a range or a branch among some records now resolves differently. It downloads only lists.
func (f *Fetcher) HasMoved(ctx context.Context, records []Record) (bool, error) {
	for _, record := range records {
		if !record.Followed {
			continue
		}
		current := record
		err := f.bounded(ctx, record.URL, func(ctx context.Context) (err error) {
			if record.Type == changev1alpha1.DependencyGit {
				_, current, err = f.commit(ctx, Base{Repository: record.URL, Ref: record.Requested})
			} else {
				_, current, err = f.version(ctx, Request{URL: record.URL, Name: record.Name, Version: record.Requested})
			}
			return err
		})
		if err != nil || current.Resolved != record.Resolved {
			return err == nil, err
		}
	}
	return false, nil
}

// server is a chart repository, a chart in a registry, or a file, with the credentials for it.
type server struct {
	url         string
	address     *url.URL
	credentials Credentials
}

func (f *Fetcher) open(ctx context.Context, text string) (server, error) {
	address, err := f.check(text)
	if err != nil {
		return server{}, err
	}
	if !slices.Contains([]string{"https", "http", "oci"}, address.Scheme) {
		return server{}, fmt.Errorf("the scheme %s is not supported: use https, or oci for a chart", address.Scheme)
	}
	credentials, err := f.Access.Credentials(ctx, address)
	return server{text, address, credentials}, err
}

func (f *Fetcher) check(text string) (*url.URL, error) {
	address, err := ParseAddress(text)
	if err != nil {
		return nil, err
	}
	if address.Scheme == "oci" && f.Access.Check(&url.URL{Scheme: "http", Host: address.Host}) == nil {
		return address, nil
	}
	return address, f.Access.Check(address)
}

// client returns a client whose requests, and their redirects, pass the check in their context.
func (f *Fetcher) client(ctx context.Context, s server) (*chartrepo.Client, error) {
	client, err := outbound.NewClient(outbound.Options{PlainHTTP: func(string) bool { return true }, CA: []byte(s.credentials.CA)})
	if err != nil {
		return nil, fmt.Errorf("the credentials for %s: %w", s.address.Host, err)
	}
	client.Transport = scopedTransport{s, client.Transport}
	return &chartrepo.Client{
		HTTP: client, Username: s.credentials.Username, Password: s.credentials.Password, MaxChartSize: content.MaxSize,
		PlainHTTP: func(host string) bool { return f.Access.IsPlain(ctx, host) },
	}, nil
}

// scopedTransport keeps credentials on their server. After a redirect, Go would also send them to its subdomains and other ports.
type scopedTransport struct {
	server server
	next   http.RoundTripper
}

func (s scopedTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	if err := outbound.Check(request); err != nil {
		return nil, err
	}
	request = request.Clone(request.Context())
	switch token := s.server.credentials.BearerToken; {
	case request.Response != nil && !isSameServer(firstOf(request).URL, request.URL):
		request.Header.Del("Authorization")
	case token != "" && isSameServer(s.server.address, request.URL):
		request.Header.Set("Authorization", "Bearer "+token)
	}
	return s.next.RoundTrip(request)
}

// firstOf returns the request that began a chain of redirects.
func firstOf(request *http.Request) *http.Request {
	for request.Response != nil {
		request = request.Response.Request
	}
	return request
}

// withoutURL drops the address that Go puts into an error. After a redirect it is often signed, and differs with each attempt.
func withoutURL(err error) error {
	if failed := (*url.Error)(nil); errors.As(err, &failed) {
		return failed.Err
	}
	return err
}
