package reader

import (
	"bytes"
	"context"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"

	"wheelwright.dev/wheelwright/internal/component/chartpatch"
	"wheelwright.dev/wheelwright/internal/platform/chartrepo"
	"wheelwright.dev/wheelwright/internal/platform/helmvalues"
	"wheelwright.dev/wheelwright/internal/platform/workers"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Processes sends requests to worker processes, which handle them with Answer. key identifies the caller. A request
// that exceeds a limit fails with an *evaluate.LimitError.
type Processes interface {
	Ask(ctx context.Context, key, name string, request []byte) ([]byte, error)
}

// Workers read and render in Processes.
type Workers struct{ Processes Processes }

// prefix distinguishes this package's requests from others.
const prefix = "helm "

// request is the input of a worker. It has an Index, a Record, a Chart, or Patches.
type request struct {
	// Index is a repository index, in which to find Version of the chart Name.
	Index         []byte
	Name, Version string
	Record        []byte
	Chart         Chart
	// Release, Namespace and Values (as JSON) are the inputs for rendering the chart.
	Release, Namespace                 string
	Values                             []byte
	InstallOnly, Validate, WantObjects bool
	// Schemas are the documents that the schemas of the chart refer to, by URL.
	Schemas map[string][]byte
	// Integers are the pointers of the numbers in Values that are not floats.
	Integers []string
	// Assumed asks for a Preview.
	Assumed *Assumptions
	// Patches are for the Preview, or else for Documents.
	Patches   []corev1alpha1.HelmPatch
	Documents []string
	Test      bool
	// Exact is the argument of Workers.Release.
	Exact bool
}

type response struct {
	Version Version
	Record  Record
	Preview Preview
	Patched chartpatch.Result
	Failure string
	// MissingSchema is the URL of a document that validation needs, and Invalid is why validation failed.
	MissingSchema, Invalid string
}

// Version is a chart version's entry in a repository index.
type Version = chartrepo.Version

// Find looks up a chart version in a repository index. The default is the latest stable version.
func (w Workers) Find(ctx context.Context, key string, index []byte, chart, version string) (Version, error) {
	resp, err := w.call(ctx, key, "the repository's index", request{Index: index, Name: chart, Version: version})
	return resp.Version, err
}

// Try is Check without validation.
//
// Deprecated: Use Check.
func (w Workers) Try(ctx context.Context, key string, chart Chart, release, namespace string, values map[string]any) error {
	return w.Check(ctx, key, chart, Trial{Release: release, Namespace: namespace, Values: values})
}

// Trial describes how Check renders a chart.
type Trial struct {
	Release, Namespace string
	Values             map[string]any
	// InstallOnly skips rendering the chart as an upgrade.
	InstallOnly bool
	// Validate checks Values against the schemas of the chart. FetchSchema downloads the documents that they refer to.
	Validate    bool
	FetchSchema func(ctx context.Context, url string) ([]byte, error)
	// Patches and Test, which requires the chart to have tests, apply only to a preview.
	Patches []corev1alpha1.HelmPatch
	Test    bool
}

func (t Trial) request(chart Chart, assumed *Assumptions) (request, error) {
	values, err := json.Marshal(t.Values)
	if err != nil {
		return request{}, fmt.Errorf("encoding the values of a chart: %w", err)
	}
	return request{
		Chart: chart, Release: t.Release, Namespace: t.Namespace, Values: values, Integers: helmvalues.Integers(t.Values),
		InstallOnly: t.InstallOnly, Validate: t.Validate, Schemas: map[string][]byte{}, Assumed: assumed,
		Patches: t.Patches, Test: t.Test,
	}, nil
}

// Check verifies that a chart can be loaded and rendered within the limits, with lookup finding nothing. Other errors
// are left for Helm to report. If trial.Validate is set and the values are invalid, the error wraps ErrSchema.
func (w Workers) Check(ctx context.Context, key string, chart Chart, trial Trial) error {
	req, err := trial.request(chart, nil)
	if err != nil {
		return err
	}
	for size := 0; size <= MaxSchemaSize && len(req.Schemas) <= maxSchemas; {
		resp, err := w.call(ctx, key, "the chart", req)
		if resp.Invalid != "" {
			return fmt.Errorf("%w: %s", ErrSchema, resp.Invalid)
		}
		if err != nil || resp.MissingSchema == "" {
			return err
		}
		document, err := trial.FetchSchema(ctx, resp.MissingSchema)
		if err != nil {
			return fmt.Errorf("downloading %s for values.schema.json: %w; %s", resp.MissingSchema, err, skipHint)
		}
		req.Schemas[resp.MissingSchema] = document
		size += len(document)
	}
	return fmt.Errorf("%w: it refers to more than %d documents or %d bytes; %s", ErrSchema, maxSchemas, MaxSchemaSize, skipHint)
}

// Objects returns the objects in the record of a release as JSON, in Helm's install order and without hooks.
func (w Workers) Objects(ctx context.Context, key string, record []byte) ([][]byte, error) {
	parsed, err := w.Release(ctx, key, record, true)
	return parsed.Objects, err
}

// Release reads the record of a release. Without exact, a block scalar at the end of a document loses its final newline, as it did for
// earlier agents.
func (w Workers) Release(ctx context.Context, key string, record []byte, exact bool) (Record, error) {
	resp, err := w.call(ctx, key, recordName, request{Record: record, WantObjects: true, Exact: exact})
	return resp.Record, err
}

// TryRecord verifies that a release record, as stored in its Secret, can be parsed within the limits.
func (w Workers) TryRecord(ctx context.Context, key string, record []byte) error {
	_, err := w.call(ctx, key, recordName, request{Record: record})
	return err
}

// Read parses a release record and compares it with a spec.
func (w Workers) Read(ctx context.Context, key string, record []byte, spec map[string]any) (Record, error) {
	encoded, err := json.Marshal(spec)
	if err != nil {
		return Record{}, fmt.Errorf("encoding a spec: %w", err)
	}
	resp, err := w.call(ctx, key, recordName, request{Record: record, Values: encoded})
	return resp.Record, err
}

const recordName = "the record of a Helm release"

func (w Workers) call(ctx context.Context, key, name string, req request) (response, error) {
	encoded := bytes.NewBufferString(prefix)
	if err := gob.NewEncoder(encoded).Encode(req); err != nil {
		return response{}, fmt.Errorf("encoding %s: %w", name, err)
	}
	output, err := w.Processes.Ask(ctx, "helm "+key, name, encoded.Bytes())
	if err != nil {
		return response{}, err
	}
	var resp response
	if err := gob.NewDecoder(bytes.NewReader(output)).Decode(&resp); err != nil {
		return response{}, fmt.Errorf("decoding the result for %s: %w", name, err)
	}
	if resp.Failure != "" {
		return response{}, errors.New(resp.Failure)
	}
	return resp, nil
}

func init() {
	workers.RegisterHandler(prefix, func(input []byte) []byte {
		output, _ := Answer(input)
		return output
	})
}

// Answer handles a request of Workers in a worker process. It returns false for the requests of other packages.
func Answer(encoded []byte) ([]byte, bool) {
	rest, ours := bytes.CutPrefix(encoded, []byte(prefix))
	if !ours {
		return nil, false
	}
	var req request
	var resp response
	err := gob.NewDecoder(bytes.NewReader(rest)).Decode(&req)
	switch {
	case err != nil:
	case req.Index != nil:
		resp.Version, err = chartrepo.Find(req.Index, req.Name, req.Version)
	case req.Assumed != nil:
		resp.Preview, err = req.preview()
	case req.Chart.Archive != nil || req.Chart.Files != nil:
		resp = req.trialRender()
	case req.Patches != nil:
		resp, err = req.patch()
	case req.Values != nil || req.WantObjects:
		resp.Record, err = parseRecord(req.Record, req.Values, req.Exact)
	default:
		err = tryRecord(req.Record)
	}
	if err != nil {
		resp = response{Failure: err.Error()}
	}
	var output bytes.Buffer
	if err := gob.NewEncoder(&output).Encode(resp); err != nil { // it has only strings and bytes
		panic(err)
	}
	return output.Bytes(), true
}
