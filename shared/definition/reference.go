package definition

import (
	"fmt"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

var (
	linePattern = regexp.MustCompile(`^v[1-9][0-9]*((alpha|beta)[1-9][0-9]*)?$`)
	// lineSuffix matches the API line that ObjectName appends.
	lineSuffix = regexp.MustCompile(`-(v[1-9][0-9]*(?:(?:alpha|beta)[1-9][0-9]*)?)$`)
)

// Reference identifies a component's definition by name and optional API line (KEP-2.20).
type Reference struct {
	// Line is the API line, or empty.
	Line string
	// Name of the definition.
	Name string
}

// ParseReference parses a component type such as "webservice" or "v1/webservice".
func ParseReference(typ string) (Reference, error) {
	line, name, found := strings.Cut(typ, "/")
	if !found {
		line, name = "", typ
	}
	reference := Reference{Line: line, Name: name}
	if found && !linePattern.MatchString(line) || !isObjectName(name) || !isObjectName(reference.ObjectName()) {
		return Reference{}, fmt.Errorf(
			"type %q is not a valid reference to a definition: use the name of a ComponentDefinition, such as webservice, or its API line and name, such as v1/webservice", typ)
	}
	return reference, nil
}

func isObjectName(name string) bool { return len(validation.IsDNS1123Subdomain(name)) == 0 }

// ObjectName returns the name of the ComponentDefinition. The API line becomes a suffix: v1/webservice is the object
// webservice-v1.
func (r Reference) ObjectName() string {
	if r.Line == "" {
		return r.Name
	}
	return r.Name + "-" + r.Line
}

// String formats the reference as a component type.
func (r Reference) String() string {
	if r.Line == "" {
		return r.Name
	}
	return r.Line + "/" + r.Name
}

// lineInName returns the API line suffix of an object name, or DefaultAPIVersion.
func lineInName(object string) string {
	if match := lineSuffix.FindStringSubmatch(object); match != nil {
		return match[1]
	}
	return DefaultAPIVersion
}
