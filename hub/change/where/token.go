package where

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// Error is a syntax error in an expression.
type Error struct {
	// Position is the 1-based column of the first invalid character.
	Position int
	Message  string
}

func (e *Error) Error() string { return fmt.Sprintf("column %d: %s", e.Position, e.Message) }

type tokenKind int

const (
	end tokenKind = iota
	// word is a keyword, an attribute, or a bare number.
	word
	// text is a quoted string.
	text
	// symbol is an operator, a comma or a parenthesis.
	symbol
)

type token struct {
	kind tokenKind
	text string
	// offset is the offset in bytes.
	offset int
}

// is reports whether the token is the given keyword, ignoring case.
func (t token) is(keyword string) bool { return t.kind == word && strings.EqualFold(t.text, keyword) }

// symbols are matched in this order, longest first.
var symbols = []string{"!~~", "!~*", "~~", "!~", "~*", "<=", ">=", "!=", "<>", "~", "<", ">", "=", "?", "(", ")", ","}

// maxLength bounds expressions in workflows. The ChangeWindow schema has the same limit.
const maxLength = 2000

func tokenize(expression string) ([]token, error) {
	if utf8.RuneCountInString(expression) > maxLength {
		return nil, &Error{Position: maxLength + 1, Message: fmt.Sprintf("an expression has at most %d characters: make it shorter, or add another stage", maxLength)}
	}
	var tokens []token
	for offset := 0; offset < len(expression); {
		rest := expression[offset:]
		switch {
		case strings.ContainsRune(" \t\r\n", rune(rest[0])):
			offset++
			continue
		case rest[0] == '\'':
			value, length := quoted(rest)
			if length == 0 {
				return nil, errorAt(expression, offset, "the quote is not closed")
			}
			tokens = append(tokens, token{text, value, offset})
			offset += length
			continue
		case rest[0] == '"':
			return nil, errorAt(expression, offset, "use single quotes, as in 'Production'")
		}
		if length := wordLength(rest); length > 0 {
			tokens = append(tokens, token{word, rest[:length], offset})
			offset += length
			continue
		}
		found := symbolAt(rest)
		if found == "" {
			unknown, _ := utf8.DecodeRuneInString(rest)
			return nil, errorAt(expression, offset, fmt.Sprintf("%q is not expected here", unknown))
		}
		tokens = append(tokens, token{symbol, found, offset})
		offset += len(found)
	}
	return append(tokens, token{kind: end, offset: len(expression)}), nil
}

// quoted scans a quoted string, in which a quote is escaped by doubling it. length is 0 if the string is unterminated.
func quoted(rest string) (value string, length int) {
	for offset := 1; offset < len(rest); offset++ {
		if rest[offset] != '\'' {
			continue
		}
		if offset+1 < len(rest) && rest[offset+1] == '\'' {
			offset++
			continue
		}
		return strings.ReplaceAll(rest[1:offset], "''", "'"), offset + 1
	}
	return "", 0
}

// wordLength returns the length of the attribute name or number at the start of rest.
func wordLength(rest string) int {
	for offset, character := range rest {
		isLetter := character >= 'a' && character <= 'z' || character >= 'A' && character <= 'Z' || character >= '0' && character <= '9'
		if !isLetter && !strings.ContainsRune("_./-", character) {
			return offset
		}
	}
	return len(rest)
}

func symbolAt(rest string) string {
	for _, candidate := range symbols {
		if strings.HasPrefix(rest, candidate) {
			return candidate
		}
	}
	return ""
}

// errorAt returns an Error for a byte offset.
func errorAt(expression string, offset int, message string) *Error {
	return &Error{Position: utf8.RuneCountInString(expression[:offset]) + 1, Message: message}
}
