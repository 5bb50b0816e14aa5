package where

import (
	"fmt"
	"regexp"
	"regexp/syntax"
)

// maxPattern bounds the size of a regular expression with its repetitions expanded: (a{30}){30} counts as about 900
// characters, and needs as much memory.
const maxPattern = 2000

// compile is regexp.Compile with a size limit, for untrusted input.
func compile(expression string) (*regexp.Regexp, error) {
	if len(expression) <= maxPattern {
		parsed, err := syntax.Parse(expression, syntax.Perl)
		if err != nil {
			return nil, err
		}
		if sizeOf(parsed) <= maxPattern {
			return regexp.Compile(expression)
		}
	}
	return nil, fmt.Errorf("it is longer than %d characters, with its repetitions written out: make it shorter, or repeat less", maxPattern)
}

func sizeOf(expression *syntax.Regexp) int {
	size := 1
	if expression.Op == syntax.OpLiteral {
		size = len(expression.Rune)
	}
	for _, part := range expression.Sub {
		size += sizeOf(part)
	}
	if expression.Op == syntax.OpRepeat {
		size *= max(expression.Min, expression.Max, 1)
	}
	return size
}
