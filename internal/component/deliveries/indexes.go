package deliveries

import (
	"fmt"
	"strconv"
	"strings"
)

// formatIndexes writes ascending numbers as ranges, like the completedIndexes of a Job: 0-4,7.
func formatIndexes(indexes []int) string {
	var ranges []string
	for first, last := 0, 0; first < len(indexes); first = last + 1 {
		last = first
		for last+1 < len(indexes) && indexes[last+1] == indexes[last]+1 {
			last++
		}
		text := strconv.Itoa(indexes[first])
		if last > first {
			text += "-" + strconv.Itoa(indexes[last])
		}
		ranges = append(ranges, text)
	}
	return strings.Join(ranges, ",")
}

// pick returns the names that ranges of indexes refer to.
func pick(names []string, ranges string) (picked []string, err error) {
	if ranges == "" {
		return nil, nil
	}
	next := 0
	for text := range strings.SplitSeq(ranges, ",") {
		from, to, isRange := strings.Cut(text, "-")
		if !isRange {
			to = from
		}
		first, firstErr := strconv.Atoi(from)
		last, lastErr := strconv.Atoi(to)
		if firstErr != nil || lastErr != nil || first < next || last < first || last >= len(names) {
			return nil, fmt.Errorf("%q is not an ascending range of indexes below %d", text, len(names))
		}
		picked, next = append(picked, names[first:last+1]...), last+1
	}
	return picked, nil
}
