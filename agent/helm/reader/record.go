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

// Record is the parsed record of a release.
type Record struct {
	Status release.Status
	// Namespace is the target namespace, and Description is what helm history shows.
	Namespace, Description string
	// Objects holds the rendered objects as JSON, without hooks.
	Objects [][]byte
	// Carries is true if the release matches the given spec.
	Carries bool
}

// tryRecord does the parsing that Helm would do, and rejects a record that lacks fields which Helm or the agent
// dereferences.
func tryRecord(record []byte) error {
	stored, err := decode(record)
	switch {
	case err != nil:
		return fmt.Errorf("it is not a release record: %w", err)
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

func parseRecord(record, spec []byte, exact bool) (Record, error) {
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
	found.Carries, err = matchesSpec(stored, values)
	return found, err
}

// decode reverses Helm's record encoding. Like Helm, it also accepts uncompressed records.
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

// matchesSpec reports whether a release reflects a spec. An operator creates no revision if a new spec renders the same
// objects, so the recorded values may be older. In that case the recorded chart is rendered with both.
func matchesSpec(stored *release.Release, spec map[string]any) (bool, error) {
	desired, err := spechash.Of(spec)
	if err != nil {
		return false, err
	}
	recorded, err := spechash.Of(stored.Config)
	if err != nil || recorded == desired {
		return err == nil, err
	}
	if stored.Chart == nil {
		return false, nil
	}
	upgrade := renderer{release: chartutil.ReleaseOptions{Name: stored.Name, Namespace: stored.Namespace, Revision: stored.Version, IsUpgrade: true}}
	before, err := upgrade.render(stored.Chart, stored.Config)
	if err != nil {
		return false, nil // a chart that fails to render cannot match
	}
	after, err := upgrade.render(stored.Chart, spec)
	return err == nil && maps.Equal(before, after), nil
}
