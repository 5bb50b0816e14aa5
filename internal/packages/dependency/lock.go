package dependency

import (
	"cmp"
	"slices"

	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

// maxLock bounds a lock file that is parsed, in bytes.
const maxLock = 1 << 20

type lock struct {
	Dependencies []Record `json:"dependencies"`
}

// Locked returns the records in the lock file of a package.
func Locked(files content.Files) []Record {
	var parsed lock
	if text := files[content.LockFile]; len(text) > maxLock || yaml.Unmarshal([]byte(text), &parsed) != nil {
		return nil // no build depends on it, and the next download replaces it
	}
	return parsed.Dependencies
}

// Lock adds records to the lock file of a package. They replace earlier records of the same requests.
func Lock(files content.Files, records []Record) error {
	if len(records) == 0 {
		return nil
	}
	text, err := yaml.Marshal(lock{sorted(slices.Concat(records, Locked(files)))})
	files[content.LockFile] = string(text)
	return err
}

// sorted keeps the first record of each request.
func sorted(records []Record) []Record {
	slices.SortStableFunc(records, compareRequests)
	return slices.CompactFunc(records, func(a, b Record) bool { return compareRequests(a, b) == 0 })
}

func compareRequests(a, b Record) int {
	return cmp.Or(cmp.Compare(a.Type, b.Type), cmp.Compare(a.URL, b.URL), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Requested, b.Requested))
}
