// Package mask hides Secret data, and values that may become Secret data, in pages and diffs. As in kubectl diff, a masked value is
// marked if it differs between the two sides. Start with Files and Changes. rules.go decides which values are masked.
package mask
