package component

import (
	"maps"
	"slices"
)

// Limits of status.details, since definitions can produce details of any size.
const (
	maxDetails      = 32
	maxDetailLength = 256
)

// truncateDetails returns the first maxDetails entries by name, with long values truncated.
func truncateDetails(all map[string]string) map[string]string {
	bounded := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if len(bounded) == maxDetails {
			break
		}
		text := []rune(all[name])
		if len(text) > maxDetailLength {
			text = append(text[:maxDetailLength-1], '…')
		}
		bounded[name] = string(text)
	}
	return bounded
}
