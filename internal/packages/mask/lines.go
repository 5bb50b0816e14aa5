package mask

import (
	"regexp"
	"strings"
)

var (
	secretKind = regexp.MustCompile(`\bkind["']?\s*:\s*["']?Secret(List)?\b`)
	dataKey    = regexp.MustCompile(`(^|[\s{,"'])(data|stringData)["']?\s*:`)
	entryKey   = regexp.MustCompile(`^\s*["']?([-\w.]|\{\{.*?\}\})+["']?:\s`)
	action     = regexp.MustCompile(`\{\{.*?\}\}`)
	// literalInAction matches a template action that puts a string of its own into the data.
	literalInAction = regexp.MustCompile(`\{\{-?\s*"[^"]|\b(b64enc|default)\s+"[^"]`)
)

// maskLines masks the data of Secrets in a document that is not valid YAML, such as a template. It relies on indentation.
func (m *masker) maskLines(file, text string) string {
	if !secretKind.MatchString(text) {
		return text
	}
	isFlow := strings.HasPrefix(strings.TrimSpace(text), `{`) && !strings.HasPrefix(strings.TrimSpace(text), "{{")
	var masked strings.Builder
	block, entries := -1, -1 // the indentation of the data's key and of its entries, or -1
	for line := range strings.Lines(text) {
		trimmed := strings.TrimSpace(line)
		indent, from := len(line)-len(strings.TrimLeft(line, " \t")), len(line)
		isNeutral := trimmed == "" || strings.HasPrefix(trimmed, "{{") || trimmed[0] == '#'
		if indent <= block && !isNeutral && !isFlow {
			block = -1
		}
		if block >= 0 {
			if entries < 0 && !isNeutral {
				entries = indent
			}
			if from = indent; entries < 0 || indent == entries {
				from = max(from, len(entryKey.FindString(line)))
			}
		} else if at := dataKey.FindStringIndex(line); at != nil && !strings.HasPrefix(trimmed, "#") {
			block, entries, from = indent, -1, at[1]
		}
		if value := strings.TrimSpace(line[from:]); isLiteral(value) {
			line = line[:from] + strings.Replace(line[from:], value, m.replace(file+"\x00"+line[:from], value, secretData), 1)
		}
		masked.WriteString(line)
	}
	return masked.String()
}

// isLiteral reports whether a part of a line has more than syntax and references to values.
func isLiteral(value string) bool {
	return strings.Trim(action.ReplaceAllString(value, ""), " \t\"'|>-{}") != "" || literalInAction.MatchString(value)
}
