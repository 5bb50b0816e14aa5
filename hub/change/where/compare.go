package where

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// timeLayouts are the accepted time formats.
var timeLayouts = []string{time.RFC3339, "2006-01-02T15:04:05", "2006-01-02"}

func parseTime(text string) (time.Time, bool) {
	for _, layout := range timeLayouts {
		if parsed, err := time.Parse(layout, text); err == nil {
			return parsed, true
		}
	}
	return time.Time{}, false
}

// like compiles a LIKE pattern, in which % matches any text and _ any character.
func like(pattern string, ignoreCase bool) *regexp.Regexp {
	expression := strings.NewReplacer("%", ".*", "_", ".").Replace(regexp.QuoteMeta(pattern))
	if ignoreCase {
		return regexp.MustCompile("(?is)^" + expression + "$")
	}
	return regexp.MustCompile("(?s)^" + expression + "$")
}

// read returns the value of an attribute, and false if the Space lacks it.
func (o operand) read(space Space) (string, bool) {
	root, key, isKey := strings.Cut(o.name, ".")
	entries := space.Labels
	if root == "Annotations" {
		entries = space.Annotations
	}
	value, found := "", true
	switch root {
	case "Slug":
		value = space.Slug
	case "SpaceID":
		value = space.SpaceID
	case "UpstreamSpaceID":
		value, found = space.UpstreamSpaceID, space.UpstreamSpaceID != ""
	case "CreatedAt":
		value = space.CreatedAt.UTC().Format(time.RFC3339)
	default:
		if !isKey {
			return strconv.Itoa(len(entries)), len(entries) > 0
		}
		value, found = entries[key]
	}
	if o.isLength {
		return strconv.Itoa(len([]rune(value))), found
	}
	return value, found
}

// holds reports whether the comparison is true for a Space. A missing attribute behaves like NULL in SQL: every
// operator except IS fails.
func (c comparison) holds(space Space) bool {
	value, found := c.left.read(space)
	switch c.operator {
	case "IS NULL":
		return !found
	case "IS NOT NULL":
		return found
	case "IS TRUE", "IS FALSE":
		return strings.EqualFold(value, c.operator[len("IS "):])
	case "IS NOT TRUE", "IS NOT FALSE":
		return !strings.EqualFold(value, c.operator[len("IS NOT "):])
	case "?":
		return c.contains(space)
	}
	values := c.values
	if c.right.name != "" {
		other, otherFound := c.right.read(space)
		found, values = found && otherFound, []string{other}
	}
	if !found && !c.left.isLength {
		return false
	}
	switch c.operator {
	case "IN":
		return slices.Contains(values, value)
	case "NOT IN":
		return !slices.Contains(values, value)
	case "~", "~*", "LIKE", "ILIKE":
		return c.pattern.MatchString(value)
	case "!~", "!~*", "NOT LIKE", "NOT ILIKE":
		return !c.pattern.MatchString(value)
	}
	order := c.compare(value, values[0])
	switch c.operator {
	case "=":
		return order == 0
	case "!=":
		return order != 0
	case "<":
		return order < 0
	case "<=":
		return order <= 0
	case ">":
		return order > 0
	default:
		return order >= 0
	}
}

// contains implements the ? operator: a key lookup for maps, and a substring match for strings.
func (c comparison) contains(space Space) bool {
	switch {
	case len(c.values) == 0:
		return false
	case c.left.name == "Labels":
		_, found := space.Labels[c.values[0]]
		return found
	case c.left.name == "Annotations":
		_, found := space.Annotations[c.values[0]]
		return found
	}
	value, found := c.left.read(space)
	return found && strings.Contains(value, c.values[0])
}

// compare orders two values: as times for CreatedAt, as numbers if both parse and the comparison has LEN or an unquoted
// number, and otherwise as strings.
func (c comparison) compare(a, b string) int {
	if c.left.name == "CreatedAt" {
		first, _ := parseTime(a)
		second, _ := parseTime(b)
		return first.Compare(second)
	}
	first, errFirst := strconv.ParseFloat(a, 64)
	second, errSecond := strconv.ParseFloat(b, 64)
	if (c.left.isLength || c.isNumber) && errFirst == nil && errSecond == nil {
		return cmp.Compare(first, second)
	}
	return strings.Compare(a, b)
}
