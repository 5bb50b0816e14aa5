package dependency

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/Masterminds/semver/v3"

	"wheelwright.dev/wheelwright/internal/packages/helmchart"
	"wheelwright.dev/wheelwright/internal/platform/chartrepo"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

const gzipMagic = "\x1f\x8b"

var (
	exactVersion = regexp.MustCompile(`^v?\d+\.\d+\.\d+([-+][0-9A-Za-z.+-]+)?$`)
	chartName    = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*(/[A-Za-z0-9][A-Za-z0-9._-]*)*$`)
)

// IsRange reports whether a version is a range such as 1.x, which different charts can match over time.
func IsRange(version string) bool {
	_, err := semver.NewConstraint(version)
	return version != "" && err == nil && !exactVersion.MatchString(version)
}

// Version returns the highest version of a chart in a range, and records it. It does not download the chart.
func (f *Fetcher) Version(ctx context.Context, repository, name, versions string) (string, error) {
	request := Request{Kind: Chart, URL: repository, Name: name, Version: versions}
	if f == nil {
		return "", fmt.Errorf("%s is not in the package", request)
	}
	var record Record
	err := f.bounded(ctx, request.String(), func(ctx context.Context) (err error) {
		if _, record, err = f.version(ctx, request); err == nil {
			f.record(record)
		}
		return err
	})
	return record.Resolved, err
}

// version resolves the repository and the version of a request. An exact version needs no download.
func (f *Fetcher) version(ctx context.Context, request Request) (s server, record Record, err error) {
	if !chartName.MatchString(request.Name) {
		return s, record, errors.New("that is not the name of a chart")
	}
	if alias, isAlias := helmchart.RepositoryAlias(request.URL); isAlias {
		if request.URL, err = f.Access.Repository(alias); err != nil {
			return s, record, err
		}
	}
	address := strings.TrimSuffix(request.URL, "/")
	record = Record{
		Type: changev1alpha1.DependencyChart, URL: address, Name: request.Name, Requested: request.Version, Resolved: request.Version,
		Followed: !exactVersion.MatchString(request.Version),
	}
	if strings.HasPrefix(address, chartrepo.OCIPrefix) {
		address += "/" + request.Name
	}
	if s, err = f.open(ctx, address); err != nil || !record.Followed {
		return s, record, err
	}
	if earlier := recorded(f.records, record); earlier != nil {
		return s, *earlier, nil
	}
	entry, err := f.find(ctx, s, request.Name, request.Version)
	if err != nil {
		return s, record, err
	}
	record.Resolved = entry.Version
	return s, record, f.checkNoDowngrade(record)
}

// checkNoDowngrade keeps a deleted version, or a mirror that lags, from downgrading a fleet.
func (f *Fetcher) checkNoDowngrade(record Record) error {
	published := recorded(f.Published, record)
	if published == nil {
		return nil
	}
	before, errBefore := semver.NewVersion(published.Resolved)
	now, errNow := semver.NewVersion(record.Resolved)
	if errBefore == nil && errNow == nil && now.LessThan(before) {
		return fmt.Errorf("the published version %s of chart %s is gone, and the highest one is %s: to downgrade, exclude the published version from the range",
			published.Resolved, record.Name, record.Resolved)
	}
	return nil
}

// find looks a version or a range up in the index of a repository, or in the tags of a registry.
func (f *Fetcher) find(ctx context.Context, s server, name, version string) (chartrepo.Version, error) {
	fresh := freshness{f.Since, f.Since}
	found, err := f.Cache.get(ctx, f.Cache.results, s.credentials.key("version", s.url, name, version), fresh, func(ctx context.Context) (response, error) {
		client, err := f.client(ctx, s)
		if err != nil {
			return response{}, err
		}
		if s.address.Scheme == "oci" {
			highest, err := client.HighestTag(ctx, s.url, version)
			return response{entry: chartrepo.Version{Version: highest}}, withoutURL(err)
		}
		index, err := f.Cache.get(ctx, f.Cache.indexes, s.credentials.key("index", s.url), fresh, func(ctx context.Context) (response, error) {
			index, err := client.Index(ctx, s.url)
			return response{data: string(index)}, withoutURL(err)
		})
		if err != nil {
			return response{}, err
		}
		found, err := callWorker(ctx, s.url, workerRequest{Lookup: &lookup{Index: index.data, Name: name, Version: version}})
		return response{entry: found.Entry, time: index.time}, err
	})
	return found.entry, err
}

// chart returns the archive of a chart. A version is not expected to change, so it stays in the cache until it is evicted.
func (f *Fetcher) chart(ctx context.Context, request Request) (string, error) {
	s, record, err := f.version(ctx, request)
	if err != nil {
		return "", err
	}
	key := s.credentials.key("chart", s.url, record.Name, record.Resolved)
	archive, err := f.Cache.get(ctx, f.Cache.results, key, freshness{failure: f.Since}, func(ctx context.Context) (response, error) {
		archive, err := f.downloadChart(ctx, s, record)
		if err == nil && !strings.HasPrefix(string(archive), gzipMagic) {
			err = errors.New("the server's response is not a chart archive")
		}
		return response{data: string(archive)}, withoutURL(err)
	})
	if err != nil {
		return "", err
	}
	record.Digest = digestOf(archive.data)
	f.record(record)
	return archive.data, nil
}

func (f *Fetcher) downloadChart(ctx context.Context, s server, record Record) ([]byte, error) {
	client, err := f.client(ctx, s)
	if err != nil {
		return nil, err
	}
	if s.address.Scheme == "oci" {
		archive, _, err := client.FromRegistry(ctx, s.url, record.Resolved)
		return archive, err
	}
	entry, err := f.find(ctx, s, record.Name, record.Resolved)
	if err != nil {
		return nil, err
	}
	return client.FromRepository(ctx, s.url, entry)
}
