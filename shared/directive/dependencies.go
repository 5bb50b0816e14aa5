package directive

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
)

// Dependencies returns the distinct components that directives in properties refer to. Invalid input is ignored.
func Dependencies(properties []byte) []string {
	return recordLookups(properties).components()
}

// Source is a ConfigMap or Secret that a directive names.
type Source struct {
	// Kind is ConfigMap or Secret.
	Kind, Name string
}

// Sources returns the distinct ConfigMaps and Secrets that directives in properties refer to. Invalid input is ignored.
func Sources(properties []byte) []Source {
	return slices.SortedFunc(maps.Keys(recordLookups(properties).sources), func(a, b Source) int {
		return cmp.Or(strings.Compare(a.Kind, b.Kind), strings.Compare(a.Name, b.Name))
	})
}

func recordLookups(properties []byte) *recordingLookup {
	recorder := &recordingLookup{names: map[string]bool{}, sources: map[Source]bool{}}
	if _, err := Resolve(properties, recorder); err != nil {
		if unresolved := (*UnresolvedError)(nil); !errors.As(err, &unresolved) {
			return &recordingLookup{}
		}
	}
	return recorder
}

// recordingLookup is a Lookup that finds nothing and records each request.
type recordingLookup struct {
	names   map[string]bool
	sources map[Source]bool
}

func (l *recordingLookup) components() []string { return slices.Sorted(maps.Keys(l.names)) }

func (l *recordingLookup) Parameter(string) (any, bool, error) { return nil, false, nil }

func (l *recordingLookup) Source(kind, name string) (map[string]any, bool, error) {
	l.sources[Source{Kind: kind, Name: name}] = true
	return nil, false, nil
}

func (l *recordingLookup) Dependency(component string) (map[string]any, bool, error) {
	l.names[component] = true
	return nil, false, nil
}

// Strip removes all directives from properties, including any list that contains one. open lists the removed paths,
// whose values are not known yet; "" is the root. The error is an *UnresolvedError for malformed directives, or a
// *cue.Error if properties is not a map.
func Strip(properties []byte) (stripped []byte, open []string, err error) {
	s := &stripper{}
	stripped, err = s.strip(properties)
	return stripped, s.open, err
}
