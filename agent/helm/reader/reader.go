// Package reader reads and renders what others wrote for Helm, in worker processes: a few lines of a template, or of YAML, can take all
// memory.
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

// Processes are worker processes that answer by Answer. What takes too much is an *evaluate.LimitError. Key says who asks.
type Processes interface {
	Ask(ctx context.Context, key, name string, question []byte) ([]byte, error)
}

// Workers read and render in Processes.
type Workers struct{ Processes Processes }

// prefix tells the questions of this package from others.
const prefix = "helm "

// question has an Index, a Record, or a Chart.
type question struct {
	// Index of a repository, in which Version of the chart Name is looked for.
	Index         []byte
	Name, Version string
	Record        []byte
	Chart         Chart
	// Release and Namespace are those that the chart is rendered for, with Values, which are JSON.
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

type answer struct {
	Version Version
	Record  Record
	Preview Preview
	Patched chartpatch.Result
	Failure string
	// MissingSchema is the URL of a document that validation needs, and Invalid is why validation failed.
	MissingSchema, Invalid string
}

// Version is what the index of a repository says of a version of a chart.
type Version = chartrepo.Version

// Find looks a version of a chart up in the index of a repository. Without a version it is the latest that is no pre-release.
func (w Workers) Find(ctx context.Context, key string, index []byte, chart, version string) (Version, error) {
	got, err := w.ask(ctx, key, "the repository's index", question{Index: index, Name: chart, Version: version})
	return got.Version, err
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

func (t Trial) question(chart Chart, assumed *Assumptions) (question, error) {
	values, err := json.Marshal(t.Values)
	if err != nil {
		return question{}, fmt.Errorf("encoding the values of a chart: %w", err)
	}
	return question{
		Chart: chart, Release: t.Release, Namespace: t.Namespace, Values: values, Integers: helmvalues.Integers(t.Values),
		InstallOnly: t.InstallOnly, Validate: t.Validate, Schemas: map[string][]byte{}, Assumed: assumed,
		Patches: t.Patches, Test: t.Test,
	}, nil
}

// Check makes sure that a chart can be read and rendered, and can also validate values. What else is wrong with it is left for Helm to
// say. Objects that templates look up are not there. The error wraps ErrSchema if they are rejected.
func (w Workers) Check(ctx context.Context, key string, chart Chart, trial Trial) error {
	asked, err := trial.question(chart, nil)
	if err != nil {
		return err
	}
	for size := 0; size <= MaxSchemaSize && len(asked.Schemas) <= maxSchemas; {
		got, err := w.ask(ctx, key, "the chart", asked)
		if got.Invalid != "" {
			return fmt.Errorf("%w: %s", ErrSchema, got.Invalid)
		}
		if err != nil || got.MissingSchema == "" {
			return err
		}
		document, err := trial.FetchSchema(ctx, got.MissingSchema)
		if err != nil {
			return fmt.Errorf("downloading %s for values.schema.json: %w; %s", got.MissingSchema, err, skipHint)
		}
		asked.Schemas[got.MissingSchema] = document
		size += len(document)
	}
	return fmt.Errorf("%w: it refers to more than %d documents or %d bytes; %s", ErrSchema, maxSchemas, MaxSchemaSize, skipHint)
}

// Objects returns the objects in the record of a release as JSON, in Helm's install order and without hooks.
func (w Workers) Objects(ctx context.Context, key string, record []byte) ([][]byte, error) {
	read, err := w.Release(ctx, key, record, true)
	return read.Objects, err
}

// Release reads the record of a release. Without exact, a block scalar at the end of a document loses its final newline, as it did for
// earlier agents.
func (w Workers) Release(ctx context.Context, key string, record []byte, exact bool) (Record, error) {
	got, err := w.ask(ctx, key, recordName, question{Record: record, WantObjects: true, Exact: exact})
	return got.Record, err
}

// TryRecord makes sure that the record of a release, as it is in its Secret, can be read.
func (w Workers) TryRecord(ctx context.Context, key string, record []byte) error {
	_, err := w.ask(ctx, key, recordName, question{Record: record})
	return err
}

// Read reads the record of a release and holds it against a spec.
func (w Workers) Read(ctx context.Context, key string, record []byte, spec map[string]any) (Record, error) {
	encoded, err := json.Marshal(spec)
	if err != nil {
		return Record{}, fmt.Errorf("encoding a spec: %w", err)
	}
	got, err := w.ask(ctx, key, recordName, question{Record: record, Values: encoded})
	return got.Record, err
}

const recordName = "the record of a Helm release"

func (w Workers) ask(ctx context.Context, key, name string, asked question) (answer, error) {
	encoded := bytes.NewBufferString(prefix)
	if err := gob.NewEncoder(encoded).Encode(asked); err != nil {
		return answer{}, fmt.Errorf("encoding %s: %w", name, err)
	}
	answered, err := w.Processes.Ask(ctx, "helm "+key, name, encoded.Bytes())
	if err != nil {
		return answer{}, err
	}
	var got answer
	if err := gob.NewDecoder(bytes.NewReader(answered)).Decode(&got); err != nil {
		return answer{}, fmt.Errorf("decoding what %s came to: %w", name, err)
	}
	if got.Failure != "" {
		return answer{}, errors.New(got.Failure)
	}
	return got, nil
}

func init() {
	workers.RegisterHandler(prefix, func(question []byte) []byte {
		answered, _ := Answer(question)
		return answered
	})
}

// Answer answers a question of Workers in a worker process, and gives false for those of others.
func Answer(encoded []byte) ([]byte, bool) {
	rest, ours := bytes.CutPrefix(encoded, []byte(prefix))
	if !ours {
		return nil, false
	}
	var asked question
	var got answer
	err := gob.NewDecoder(bytes.NewReader(rest)).Decode(&asked)
	switch {
	case err != nil:
	case asked.Index != nil:
		got.Version, err = chartrepo.Find(asked.Index, asked.Name, asked.Version)
	case asked.Assumed != nil:
		got.Preview, err = asked.preview()
	case asked.Chart.Archive != nil || asked.Chart.Files != nil:
		got = asked.try()
	case asked.Patches != nil:
		got, err = asked.patch()
	case asked.Values != nil || asked.WantObjects:
		got.Record, err = read(asked.Record, asked.Values, asked.Exact)
	default:
		err = tryRecord(asked.Record)
	}
	if err != nil {
		got = answer{Failure: err.Error()}
	}
	var answered bytes.Buffer
	if err := gob.NewEncoder(&answered).Encode(got); err != nil { // it has strings and bytes alone
		panic(err)
	}
	return answered.Bytes(), true
}
