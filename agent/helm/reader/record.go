package reader

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/release"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/component/chartpatch"
	"wheelwright.dev/wheelwright/shared/spechash"
)

// Record is what is known of a release by its record.
type Record struct {
	Status release.Status
	// Namespace is the target namespace, and Description is what helm history shows.
	Namespace, Description string
	// Objects are those that the chart rendered, but for hooks, as JSON.
	Objects [][]byte
	// Carries tells whether it was made from the spec that was given.
	Carries bool
}

// tryRecord takes what Helm takes to go by the record, and refuses one without what Helm, or this agent, takes to be there.
func tryRecord(record []byte) error {
	stored, err := decode(record)
	switch {
	case err != nil:
		return fmt.Errorf("it is no record of a release: %w", err)
	case stored.Info == nil:
		return errors.New("it has no info")
	case stored.Chart == nil || stored.Chart.Metadata == nil:
		return errors.New("it has no chart with metadata")
	case slices.Contains(stored.Hooks, nil):
		return errors.New("it has a hook that is null")
	}
	for _, hook := range stored.Hooks {
		objectsToApply(hook.Manifest)
	}
	objectsToApply(stored.Manifest)
	objectsIn(stored.Manifest)
	return nil
}

func read(record, spec []byte, exact bool) (Record, error) {
	stored, err := decode(record)
	if err != nil {
		return Record{}, err
	}
	found := Record{Status: release.StatusUnknown, Namespace: stored.Namespace}
	if stored.Info != nil {
		found.Status, found.Description = stored.Info.Status, stored.Info.Description
	}
	for _, document := range chartpatch.Split(stored.Manifest) {
		if !exact {
			document = strings.TrimSuffix(document, "\n")
		}
		object, err := yaml.YAMLToJSON([]byte(document))
		if err != nil {
			return Record{}, fmt.Errorf("reading its objects: %w", err)
		}
		if string(object) != "null" {
			found.Objects = append(found.Objects, object)
		}
	}
	if spec == nil {
		return found, nil
	}
	values := map[string]any{}
	if err := json.Unmarshal(spec, &values); err != nil {
		return Record{}, err
	}
	found.Carries, err = carries(stored, values)
	return found, err
}

// decode is the other way round than Helm's own encoding. Helm reads records without compression too.
func decode(record []byte) (*release.Release, error) {
	content, err := base64.StdEncoding.DecodeString(string(record))
	if err != nil {
		return nil, err
	}
	if unpacked, err := gzip.NewReader(bytes.NewReader(content)); err == nil {
		if content, err = io.ReadAll(unpacked); err != nil {
			return nil, err
		}
	}
	stored := &release.Release{}
	return stored, json.Unmarshal(content, stored)
}

// carries tells whether a release was made from a spec. An operator makes no new revision where another spec renders the same objects,
// so that the values which are recorded may be older ones; the chart, which is recorded too, tells whether that matters.
func carries(stored *release.Release, spec map[string]any) (bool, error) {
	wanted, err := spechash.Of(spec)
	if err != nil {
		return false, err
	}
	recorded, err := spechash.Of(stored.Config)
	if err != nil || recorded == wanted {
		return err == nil, err
	}
	if stored.Chart == nil {
		return false, nil
	}
	upgrade := rendering{release: chartutil.ReleaseOptions{Name: stored.Name, Namespace: stored.Namespace, Revision: stored.Version, IsUpgrade: true}}
	before, err := upgrade.render(stored.Chart, stored.Config)
	if err != nil {
		return false, nil // what cannot be rendered is not what runs
	}
	after, err := upgrade.render(stored.Chart, spec)
	return err == nil && maps.Equal(before, after), nil
}
