package offline

import (
	"fmt"

	"github.com/pmezard/go-difflib/difflib"
)

// contextLines is the number of unchanged lines shown around a change.
const contextLines = 3

// Difference returns a line diff with "-" and "+" prefixes. Long unchanged runs are folded.
func Difference(first, second []string) []string {
	var diff []string
	add := func(mark string, lines []string) {
		for _, line := range lines {
			diff = append(diff, mark+line)
		}
	}
	next := 0 // index into first
	skip := func(to int) {
		if to > next {
			diff = append(diff, fmt.Sprintf("  … %d unchanged", to-next))
		}
	}
	for _, group := range difflib.NewMatcherWithJunk(first, second, false, nil).GetGroupedOpCodes(contextLines) {
		skip(group[0].I1)
		for _, part := range group {
			if part.Tag == 'e' { // equal
				add("  ", first[part.I1:part.I2])
			} else {
				add("- ", first[part.I1:part.I2])
				add("+ ", second[part.J1:part.J2])
			}
			next = part.I2
		}
	}
	skip(len(first))
	return diff
}
