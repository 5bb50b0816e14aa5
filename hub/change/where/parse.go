package where

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"wheelwright.dev/wheelwright/shared/cue"
)

// Space holds the attributes that an expression can read.
type Space struct {
	// Slug is the name.
	Slug            string
	SpaceID         string
	UpstreamSpaceID string
	CreatedAt       time.Time
	Labels          map[string]string
	Annotations     map[string]string
}

// Expression selects Spaces.
type Expression struct {
	comparisons []comparison
}

// Matches reports whether all comparisons hold.
func (e *Expression) Matches(space Space) bool {
	return !slices.ContainsFunc(e.comparisons, func(c comparison) bool { return !c.holds(space) })
}

// Attributes returns the attributes that the expression reads, such as Labels.Stage.
func (e *Expression) Attributes() []string {
	var names []string
	for _, c := range e.comparisons {
		names = append(names, c.left.name)
		if c.right.name != "" {
			names = append(names, c.right.name)
		}
	}
	return names
}

// Wanted returns the values to which the expression restricts an attribute with = or IN, or nil.
func (e *Expression) Wanted(attribute string) []string {
	for _, c := range e.comparisons {
		if c.left.name == attribute && (c.operator == "=" || c.operator == "IN") && c.right.name == "" {
			return c.values
		}
	}
	return nil
}

// attributes lists the valid attribute names, without map keys.
var attributes = []string{"Annotations", "CreatedAt", "Labels", "Slug", "SpaceID", "UpstreamSpaceID"}

// operand is an attribute, or a literal if name is empty.
type operand struct {
	name     string
	isLength bool
}

// comparison is an operator and its operands.
type comparison struct {
	left     operand
	operator string
	right    operand
	values   []string
	isNumber bool // an unquoted number
	pattern  *regexp.Regexp
}

// Parse parses an expression. Errors are of type *Error.
func Parse(expression string) (*Expression, error) {
	tokens, err := tokenize(expression)
	if err != nil {
		return nil, err
	}
	p := &parser{expression: expression, tokens: tokens}
	parsed := &Expression{}
	for {
		c, err := p.comparison()
		if err != nil {
			return nil, err
		}
		parsed.comparisons = append(parsed.comparisons, c)
		switch next := p.take(); {
		case next.kind == end:
			return parsed, nil
		case next.is("AND"):
		case next.is("OR"):
			return nil, p.fail(next, "OR is not supported: use IN for several values of one attribute, as in Labels.Stage IN ('Staging', 'Production'), or add another stage")
		default:
			return nil, p.fail(next, fmt.Sprintf("AND is expected before %q", next.text))
		}
	}
}

type parser struct {
	expression string
	tokens     []token
}

func (p *parser) take() token {
	next := p.tokens[0]
	if next.kind != end {
		p.tokens = p.tokens[1:]
	}
	return next
}

func (p *parser) fail(at token, message string) error {
	return errorAt(p.expression, at.offset, message)
}

func (p *parser) comparison() (comparison, error) {
	left, err := p.attribute(p.take())
	if err != nil {
		return comparison{}, err
	}
	c := comparison{left: left}
	at := p.tokens[0]
	if c.operator, err = p.operator(); err != nil {
		return c, err
	}
	if slices.Contains([]string{"<", ">", "<=", ">="}, c.operator) && (left.name == "Labels" || left.name == "Annotations") && !left.isLength {
		return c, p.fail(at, fmt.Sprintf("%s has many values: name one of them, as in %s.Stage", left.name, left.name))
	}
	switch c.operator {
	case "IS NULL", "IS NOT NULL", "IS TRUE", "IS NOT TRUE", "IS FALSE", "IS NOT FALSE":
		return c, nil
	case "IN", "NOT IN":
		c.values, err = p.list()
		return c, err
	}
	return c, p.value(&c)
}

// attribute parses an attribute name, optionally wrapped in LEN.
func (p *parser) attribute(first token) (operand, error) {
	if first.is("LEN") && p.tokens[0].text == "(" {
		p.take()
		if first = p.take(); first.is("LEN") {
			return operand{}, p.fail(first, "LEN takes the name of an attribute, such as LEN(Slug)")
		}
		inner, err := p.attribute(first)
		if closing := p.take(); err == nil && closing.text != ")" {
			err = p.fail(closing, "the parenthesis of LEN is not closed")
		}
		return operand{inner.name, true}, err
	}
	switch {
	case first.text == "(":
		return operand{}, p.fail(first, "parentheses are not supported: all comparisons must hold, in any order")
	case first.kind == end:
		return operand{}, p.fail(first, "a comparison is expected, such as Labels.Stage = 'Production'")
	case first.kind != word:
		return operand{}, p.fail(first, fmt.Sprintf("the name of an attribute is expected, such as Labels.Stage, and not %q", first.text))
	}
	root, key, isKey := strings.Cut(first.text, ".")
	isMap := root == "Labels" || root == "Annotations"
	switch {
	case !slices.Contains(attributes, root):
		message := fmt.Sprintf("there is no attribute %s", root)
		if near := cue.Nearest(root, attributes); near != "" {
			message += ": did you mean " + near + "?"
		} else {
			message += ": there are " + strings.Join(attributes, ", ")
		}
		return operand{}, p.fail(first, message)
	case isKey && !isMap:
		return operand{}, p.fail(first, root+" has no parts")
	case isKey && key == "":
		return operand{}, p.fail(first, "the name of a label is missing after "+root+".")
	}
	return operand{name: first.text}, nil
}

// operator parses an operator and returns its canonical spelling.
func (p *parser) operator() (string, error) {
	first := p.take()
	switch {
	case first.kind == symbol:
		switch first.text {
		case "~~":
			return "LIKE", nil
		case "!~~":
			return "NOT LIKE", nil
		case "<>":
			return "!=", nil
		case "(", ")", ",":
			return "", p.fail(first, "an operator is expected, such as =")
		}
		return first.text, nil
	case first.is("IS"):
		not := ""
		if p.tokens[0].is("NOT") {
			p.take()
			not = "NOT "
		}
		if last := p.take(); last.is("NULL") || last.is("TRUE") || last.is("FALSE") {
			return "IS " + not + strings.ToUpper(last.text), nil
		} else {
			return "", p.fail(last, "NULL, TRUE or FALSE is expected after IS")
		}
	case first.is("NOT"):
		if last := p.take(); last.is("LIKE") || last.is("IN") || last.is("ILIKE") {
			return "NOT " + strings.ToUpper(last.text), nil
		} else {
			return "", p.fail(last, "LIKE, ILIKE or IN is expected after NOT")
		}
	case first.is("LIKE"), first.is("ILIKE"), first.is("IN"):
		return strings.ToUpper(first.text), nil
	}
	return "", p.fail(first, "an operator is expected, such as =, !=, LIKE, IN or IS NULL")
}

// value parses the right operand: a literal or another attribute.
func (p *parser) value(c *comparison) error {
	next := p.take()
	switch {
	case next.kind == end:
		return p.fail(next, "a value is expected, such as 'Production'")
	case next.kind == text:
		c.values = []string{next.text}
	case next.kind != word:
		return p.fail(next, fmt.Sprintf("a value is expected, such as 'Production', and not %q", next.text))
	case isNumber(next.text), next.is("TRUE"), next.is("FALSE"):
		c.values, c.isNumber = []string{strings.ToLower(next.text)}, isNumber(next.text)
	case !strings.Contains(next.text, ".") && !slices.Contains(attributes, next.text):
		return p.fail(next, fmt.Sprintf("put the value in single quotes: '%s'", next.text))
	default:
		right, err := p.attribute(next)
		if err != nil {
			return err
		}
		c.right = right
	}
	return p.check(next, c)
}

// check validates the right operand for the operator, and compiles patterns.
func (p *parser) check(at token, c *comparison) (err error) {
	isLiteral := c.right.name == ""
	switch {
	case strings.Contains(c.operator, "~"):
		if !isLiteral {
			return p.fail(at, "a regular expression in quotes is expected")
		}
		expression := c.values[0]
		if strings.HasSuffix(c.operator, "*") {
			expression = "(?i)" + expression
		}
		if c.pattern, err = compile(expression); err != nil {
			return p.fail(at, fmt.Sprintf("the regular expression cannot be read: %v", err))
		}
	case strings.HasSuffix(c.operator, "LIKE"):
		if !isLiteral {
			return p.fail(at, "a pattern in quotes is expected, in which % stands for any text")
		}
		c.pattern = like(c.values[0], strings.HasSuffix(c.operator, "ILIKE"))
	case c.left.isLength && isLiteral && !isNumber(c.values[0]):
		return p.fail(at, "a number is expected, since LEN returns a number")
	case c.left.name == "CreatedAt" && isLiteral:
		if _, ok := parseTime(c.values[0]); !ok {
			return p.fail(at, "a time is expected, such as '2026-02-18T23:16:34'")
		}
	}
	return nil
}

// list parses the values of IN.
func (p *parser) list() ([]string, error) {
	if opening := p.take(); opening.text != "(" || opening.kind != symbol {
		return nil, p.fail(opening, "a list is expected after IN, as in ('Staging', 'Production')")
	}
	var values []string
	for {
		value := p.take()
		if value.kind != text && !(value.kind == word && isNumber(value.text)) {
			return nil, p.fail(value, "a value in single quotes is expected in the list")
		}
		values = append(values, value.text)
		switch separator := p.take(); {
		case separator.kind == symbol && separator.text == ")":
			return values, nil
		case separator.kind != symbol || separator.text != ",":
			return nil, p.fail(separator, "a comma or ) is expected in the list")
		}
	}
}

func isNumber(text string) bool {
	_, err := strconv.ParseFloat(text, 64)
	return err == nil
}
