// Package placeholder inserts the attributes of a Space into a PromQL query. Check validates a query, and Expand fills
// it in.
package placeholder

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

var (
	// token matches PromQL comments, the three kinds of string literals, and the regex match operators. It also matches
	// two errors: a placeholder outside a string, and an unclosed quote.
	token       = regexp.MustCompile("#.*|[=!]~|\"(?:[^\"\\\\\n]|\\\\.)*\"|'(?:[^'\\\\\n]|\\\\.)*'|`[^`]*`|\\{\\{|[\"'`]")
	placeholder = regexp.MustCompile(`\\.|\{\{.*?\}\}|\{\{`)
	// intervalPlaceholder is allowed anywhere, because the hub formats the duration itself.
	intervalPlaceholder = regexp.MustCompile(`\{\{ *interval *\}\}`)
)

// Check reports a placeholder that is unknown or that is not inside a double-quoted string.
func Check(query string) error {
	_, err := expand(query, &changev1alpha1.Space{}, time.Second, func(string) (string, bool) { return "", true })
	return err
}

// Expand replaces the placeholders. A value is escaped for its string, and after =~ or !~ for the regular expression as well.
func Expand(query string, space *changev1alpha1.Space, interval time.Duration) (string, error) {
	return expand(query, space, interval, func(key string) (string, bool) {
		value, found := space.Labels[key]
		return value, found
	})
}

func expand(query string, space *changev1alpha1.Space, interval time.Duration, label func(string) (string, bool)) (string, error) {
	query = intervalPlaceholder.ReplaceAllLiteralString(query, fmt.Sprintf("%ds", interval/time.Second))
	var failure error
	lookUp := func(name string) string {
		key, isLabel := strings.CutPrefix(name, "labels.")
		switch {
		case name == "space":
			return space.Name
		case name == "namespace":
			return cmp.Or(space.Spec.TargetNamespace, space.Namespace)
		case !isLabel || key == "":
			failure = cmp.Or(failure, fmt.Errorf("unknown placeholder {{ %s }}: use {{ space }}, {{ namespace }}, {{ labels.KEY }} or {{ interval }}", name))
			return ""
		}
		value, found := label(key)
		if !found {
			failure = cmp.Or(failure, fmt.Errorf("the query needs the label %s: set it on Space %s", key, space.Name))
		}
		return value
	}
	isPattern := false
	expanded := token.ReplaceAllStringFunc(query, func(text string) string {
		switch {
		case text[0] == '#':
			return text
		case text == "=~" || text == "!~":
			isPattern = true
			return text
		case len(text) == 1:
			failure = cmp.Or(failure, fmt.Errorf("a string that begins with %s is not closed", text))
		case text[0] == '"':
			text = placeholder.ReplaceAllStringFunc(text, func(found string) string {
				if found[0] == '\\' { // an escape sequence, which must not swallow the beginning of a value
					return found
				}
				value := lookUp(strings.Trim(found, "{} "))
				if isPattern {
					value = regexp.QuoteMeta(value)
				}
				quoted := strconv.Quote(value)
				return quoted[1 : len(quoted)-1]
			})
		case strings.Contains(text, "{{"):
			failure = cmp.Or(failure, errors.New(`a placeholder must be inside a double-quoted string, as in namespace="{{ namespace }}"`))
		}
		isPattern = false
		return text
	})
	if failure != nil {
		return "", failure
	}
	return expanded, nil
}
