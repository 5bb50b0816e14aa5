package directive

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// types lists the types that a label, ConfigMap or Secret value can be converted to.
var types = []string{"string", "integer", "number", "boolean"}

var jsonNumber = regexp.MustCompile(`^-?(0|[1-9][0-9]{0,63})(\.[0-9]{1,64})?([eE][-+]?[0-9]{1,2})?$`)

func readType(from string, value any) (string, error) {
	typ, _ := value.(string)
	if !slices.Contains(types, typ) {
		return "", fmt.Errorf("%s.type must be one of %s", from, strings.Join(types, ", "))
	}
	return typ, nil
}

// convert converts text to typ. On failure, want describes the expected format without quoting text, which may be
// secret.
func convert(text, typ string) (value any, want string) {
	trimmed := strings.TrimSpace(text) // a value created from a file ends with a newline
	switch typ {
	case "integer":
		number, err := strconv.ParseInt(trimmed, 10, 64)
		if err != nil {
			return nil, "an integer"
		}
		return json.Number(strconv.FormatInt(number, 10)), ""
	case "number":
		if !jsonNumber.MatchString(trimmed) {
			return nil, "a number"
		}
		return json.Number(trimmed), ""
	case "boolean":
		if trimmed != "true" && trimmed != "false" {
			return nil, "true or false"
		}
		return trimmed == "true", ""
	}
	return text, ""
}

// HasTypedSource reports whether a fromSource directive in properties has a type.
func HasTypedSource(properties []byte) bool {
	typed := false
	forEach(properties, fromSource, func(d directive) { typed = typed || d.typ != "" })
	return typed
}
