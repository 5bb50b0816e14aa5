package resourceversion

import "strconv"

// Older reports whether resource version a precedes b. It returns false if either is not a number.
func Older(a, b string) bool {
	first, errFirst := strconv.ParseUint(a, 10, 64)
	second, errSecond := strconv.ParseUint(b, 10, 64)
	return errFirst == nil && errSecond == nil && first < second
}
