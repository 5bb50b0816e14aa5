// Package promquery sends instant queries to the Prometheus servers that the hub's administrator allows. See
// Servers.Query.
package promquery

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/api"
	prometheusv1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
	"k8s.io/apimachinery/pkg/util/validation"
)

const (
	timeout     = 20 * time.Second
	maxResponse = 1 << 20
)

// Servers are the allowed servers, by name. It is a flag.Value; nil and the zero value have no server.
type Servers struct {
	byName map[string]prometheusv1.API
}

// String lists the names.
func (s *Servers) String() string {
	if s == nil {
		return ""
	}
	return strings.Join(slices.Sorted(maps.Keys(s.byName)), ", ")
}

// Set adds a server that is given as NAME=URL.
func (s *Servers) Set(text string) error {
	name, address, _ := strings.Cut(text, "=")
	parsed, err := url.Parse(address)
	switch {
	case len(validation.IsDNS1123Label(name)) > 0 || err != nil || parsed.Host == "" || parsed.Scheme != "http" && parsed.Scheme != "https":
		return errors.New("use NAME=URL with a lower-case name, such as main=http://prometheus.monitoring:9090")
	case parsed.User != nil || parsed.RawQuery != "":
		return errors.New("the URL must have no credentials and no query, since errors show it to users: use a proxy that adds them")
	case s.byName[name] != nil:
		return fmt.Errorf("there are two servers named %s", name)
	}
	client, err := api.NewClient(api.Config{Address: address, Client: &http.Client{
		Transport: bounded{api.DefaultRoundTripper},
		CheckRedirect: func(*http.Request, []*http.Request) error {
			return errors.New("the server redirects, which the hub does not follow: an administrator must list its final URL")
		},
	}})
	if err != nil {
		return err
	}
	if s.byName == nil {
		s.byName = map[string]prometheusv1.API{}
	}
	s.byName[name] = prometheusv1.NewAPI(client)
	return nil
}

// bounded limits the size of responses, which the Prometheus client reads into memory whole.
type bounded struct{ http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (b bounded) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := b.RoundTripper.RoundTrip(request)
	if err == nil {
		response.Body = http.MaxBytesReader(nil, response.Body, maxResponse)
	}
	return response, err
}

// find returns the named server, or the only one if the name is empty.
func (s *Servers) find(name string) (prometheusv1.API, error) {
	switch {
	case s == nil || len(s.byName) == 0:
		return nil, errors.New("the hub has no Prometheus server: an administrator must add one to the chart value prometheusServers")
	case name == "" && len(s.byName) > 1:
		return nil, fmt.Errorf("the check must name its server: one of %s", s)
	case name == "":
		name = s.String()
	case s.byName[name] == nil:
		return nil, fmt.Errorf("the hub has no Prometheus server %s: it allows %s", name, s)
	}
	return s.byName[name], nil
}

// Query evaluates a query at the server's current time, and returns the values by the labels of their series. A result that the server
// warns about is an error, since it can be partial.
func (s *Servers) Query(ctx context.Context, server, query string) (map[string]float64, error) {
	client, err := s.find(server)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	value, warnings, err := client.Query(ctx, query, time.Time{}, prometheusv1.WithTimeout(timeout))
	if errors.As(err, new(*http.MaxBytesError)) {
		return nil, errors.New("the response is larger than 1 MiB: aggregate the query, for example with max()")
	}
	if err != nil {
		return nil, fmt.Errorf("the query failed: %w", err)
	}
	for _, warning := range warnings {
		if !strings.HasPrefix(warning, "PromQL info") { // hints about style, which some versions send as warnings
			return nil, fmt.Errorf("the server warns: %s", warning)
		}
	}
	return valuesOf(value)
}

func valuesOf(value model.Value) (map[string]float64, error) {
	switch value := value.(type) {
	case *model.Scalar:
		return map[string]float64{"": float64(value.Value)}, nil
	case model.Vector:
		values := make(map[string]float64, len(value))
		for _, sample := range value {
			if sample == nil || sample.Histogram != nil {
				return nil, errors.New("the result is not a number: for a histogram, use histogram_quantile()")
			}
			values[strings.TrimPrefix(sample.Metric.String(), "{}")] = float64(sample.Value)
		}
		return values, nil
	}
	return nil, errors.New("the result is not a scalar or an instant vector: reduce a range with a function such as max_over_time()")
}
