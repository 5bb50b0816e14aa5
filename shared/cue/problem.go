package cue

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"cuelang.org/go/cue"
	"cuelang.org/go/cue/errors"
	"cuelang.org/go/cue/token"
)

// maxShown bounds the problems in an error's text; Error.Problems has them all.
const maxShown = 20

// Problem is a single error in a definition or its input.
type Problem struct {
	// Position in the definition, such as webservice/template.cue:12:5. It is empty for errors in the input.
	Position string
	// Path of the value, such as outputs[0].value.spec.replicas, or port for a parameter. It is empty for errors about
	// a whole file.
	Path string
	// Message describes the error and, if known, the expected value. For a parameter, it includes the path.
	Message string
}

// String formats the problem as "position: path: message".
func (p Problem) String() string {
	parts := make([]string, 0, 3)
	if p.Position != "" {
		parts = append(parts, p.Position)
	}
	if p.Path != "" && !strings.Contains(p.Message, strconv.Quote(p.Path)) {
		parts = append(parts, p.Path)
	}
	return strings.Join(append(parts, p.Message), ": ")
}

// Error is a deduplicated list of problems in a stable order.
type Error struct {
	Problems []Problem
}

// Error lists the problems, separated by semicolons.
func (e *Error) Error() string {
	shown := make([]string, 0, maxShown+1)
	for i, problem := range e.Problems {
		if i == maxShown {
			shown = append(shown, fmt.Sprintf("and %d more", len(e.Problems)-maxShown))
			break
		}
		shown = append(shown, problem.String())
	}
	return strings.Join(shown, "; ")
}

// NewError returns an *Error with the problems sorted and deduplicated, or nil if there are none.
func NewError(problems []Problem) error {
	if len(problems) == 0 {
		return nil
	}
	slices.SortFunc(problems, func(a, b Problem) int {
		return cmp.Or(
			comparePositions(a.Position, b.Position),
			cmp.Compare(a.Path, b.Path),
			cmp.Compare(a.Message, b.Message),
		)
	})
	return &Error{Problems: slices.Compact(problems)}
}

// comparePositions orders by file, then by line and column as numbers.
func comparePositions(a, b string) int {
	fileA, lineA, columnA := splitPosition(a)
	fileB, lineB, columnB := splitPosition(b)
	return cmp.Or(cmp.Compare(fileA, fileB), cmp.Compare(lineA, lineB), cmp.Compare(columnA, columnB))
}

func splitPosition(position string) (file string, line, column int) {
	file, rest, _ := strings.Cut(position, ":")
	// A position without line and column sorts as 0:0.
	_, _ = fmt.Sscanf(rest, "%d:%d", &line, &column)
	return file, line, column
}

// ProblemsOf converts a CUE error to problems. It drops the uninformative summary that precedes the errors of a failed
// disjunction.
func ProblemsOf(err error) []Problem {
	if err == nil {
		return nil
	}
	if cueErr := errors.Error(nil); !errors.As(err, &cueErr) {
		return []Problem{{Message: err.Error()}}
	}
	var problems []Problem
	list := errors.Errors(err)
	for i, item := range list {
		path := formatPath(item.Path())
		heading := strings.Contains(messageOf(item), "errors in empty disjunction")
		if heading && i+1 < len(list) && strings.HasPrefix(formatPath(list[i+1].Path()), path) {
			continue
		}
		problems = append(problems, Problem{Position: positionOf(item), Path: path, Message: messageOf(item)})
	}
	return problems
}

// messagesOf returns the messages of a CUE error without positions.
func messagesOf(err error) string {
	var messages []string
	for _, problem := range ProblemsOf(err) {
		messages = append(messages, problem.Message)
	}
	return strings.Join(messages, ", ")
}

// messageOf returns the message of err with its cause, such as the error of a builtin function.
func messageOf(err errors.Error) string {
	format, args := err.Msg()
	message := fmt.Sprintf(format, args...)
	if cause := errors.Unwrap(err); cause != nil && !strings.Contains(message, cause.Error()) {
		message += ": " + cause.Error()
	}
	if strings.HasPrefix(strings.TrimPrefix(message, "builtin "), `package "`) {
		return "the import cannot be resolved: a definition can import only CUE's standard library"
	}
	return message
}

// positionOf returns the first position of err that is in a file of the definition.
func positionOf(err errors.Error) string {
	for _, position := range append([]token.Pos{err.Position()}, errors.Positions(err)...) {
		if formatted := FormatPosition(position); formatted != "" {
			return formatted
		}
	}
	return ""
}

// FormatPosition returns file:line:column, or "" for injected input and generated code.
func FormatPosition(position token.Pos) string {
	pos := position.Position()
	if pos.Filename == "" || pos.Filename == InputFile {
		return ""
	}
	return fmt.Sprintf("%s:%d:%d", pos.Filename, pos.Line, pos.Column)
}

// formatPath joins path segments with dots, and puts list indexes in brackets.
func formatPath(segments []string) string {
	var path strings.Builder
	for _, segment := range segments {
		switch {
		case segment == schemaName:
			continue
		case isIndex(segment):
			fmt.Fprintf(&path, "[%s]", segment)
			continue
		case path.Len() > 0:
			path.WriteByte('.')
		}
		path.WriteString(segment)
	}
	return path.String()
}

func isIndex(segment string) bool {
	return segment != "" && strings.Trim(segment, "0123456789") == ""
}

// ProblemAt returns a problem with the position and path of value.
func ProblemAt(value cue.Value, message string) Problem {
	return Problem{Position: FormatPosition(value.Pos()), Path: pathOf(value), Message: message}
}

func pathOf(value cue.Value) string {
	var segments []string
	for _, selector := range value.Path().Selectors() {
		segments = append(segments, selector.String())
	}
	return formatPath(segments)
}

// problemsIn returns all conflicts and non-concrete values in value. CUE omits non-concrete values if there are
// conflicts, so each child is validated too. Further errors for an already reported path are duplicates.
func problemsIn(value cue.Value) []Problem {
	err := value.Validate(cue.Concrete(true))
	if err == nil {
		return nil
	}
	problems := ProblemsOf(err)
	known := map[string]int{}
	for i, problem := range problems {
		if problem.Position == "" && problem.Path == pathOf(value) {
			problems[i].Position = FormatPosition(value.Pos())
		}
		known[problem.Path] = i
	}
	for _, part := range partsOf(value) {
		for _, problem := range problemsIn(part) {
			if i, ok := known[problem.Path]; !ok {
				problems = append(problems, problem)
			} else if problems[i].Position == "" {
				problems[i].Position = problem.Position
			}
		}
	}
	return problems
}

// partsOf returns the fields of a struct or the items of a list, even if they have conflicts.
func partsOf(value cue.Value) []cue.Value {
	var parts []cue.Value
	if fields, err := value.Fields(); err == nil {
		for fields.Next() {
			parts = append(parts, fields.Value())
		}
	}
	for index := 0; ; index++ {
		item := value.LookupPath(cue.MakePath(cue.Index(index)))
		if !item.Exists() {
			return parts
		}
		parts = append(parts, item)
	}
}

// Guard, when deferred, converts a panic of the CUE evaluator to an *Error in err that names the definition. Some
// definitions crash the evaluator, and that must not stop the delivery of others.
func Guard(definition string, err *error) {
	if failure := recover(); failure != nil {
		*err = NewError([]Problem{{
			Position: definition,
			Message:  fmt.Sprintf("the CUE evaluator panicked on this definition and input: %v", failure),
		}})
	}
}
