package peerimport

import (
	"encoding/hex"
	"regexp"
	"strings"

	"wheelwright.dev/wheelwright/shared/directive"
)

// A placeholder stands for a value of whichever cluster gets a Space. It has only letters and digits, so it survives templates and YAML.
var placeholders = regexp.MustCompile(`wheelcluster((?:[0-9a-f]{2})+)x`)

// serverKey is the one value of a cluster that fromCluster does not have.
const serverKey = "server"

// placeholder returns the placeholder for a fromCluster key, such as labels.region.
func placeholder(key string) string { return "wheelcluster" + hex.EncodeToString([]byte(key)) + "x" }

func keyOf(placeholder string) string {
	key, _ := hex.DecodeString(placeholders.FindStringSubmatch(placeholder)[1]) // the pattern matches only hex
	return string(key)
}

// readable writes placeholders as in a template of fromCluster.
func readable(text string) string {
	return placeholders.ReplaceAllStringFunc(text, func(match string) string { return "${" + keyOf(match) + "}" })
}

// withDirectives replaces the strings that have placeholders with fromCluster.
func withDirectives(value any) any {
	switch value := value.(type) {
	case string:
		if placeholders.MatchString(value) && !strings.Contains(value, placeholder(serverKey)) {
			return values{"fromCluster": values{"template": readable(strings.ReplaceAll(value, "${", "$${"))}}
		}
	case []any:
		items := make([]any, len(value))
		for i, item := range value {
			items[i] = withDirectives(item)
		}
		return items
	case values:
		fields := values{}
		for key, field := range value {
			fields[key] = withDirectives(field)
		}
		return fields
	}
	return value
}

// inFileName rewrites placeholders in the syntax of spec.valuesFiles. Unsupported ones are left unchanged.
func inFileName(name string) string {
	return placeholders.ReplaceAllStringFunc(name, func(match string) string {
		if key := keyOf(match); key == directive.ClusterName || strings.HasPrefix(key, directive.LabelPrefix) {
			return readable(match)
		}
		return match
	})
}
