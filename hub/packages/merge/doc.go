// Package merge upgrades a package with a three-way merge of upstream and local changes, and reports conflicts.
//
// Start with Upgrade in strategy.go, which implements the four strategies. output.go separates local edits from
// pipeline output, and rendered.go recombines them. files.go merges file by file, match.go pairs the three states of
// each object, resources.go merges them and assigns them to files, fields.go merges one object, and kptfile.go has the
// special rules for Kptfiles.
package merge
