// Package merge upgrades a package: it brings what changed upstream and what changed locally together, and reports the values that
// both sides changed.
//
// strategy.go has the four strategies, output.go separates local edits from the output of the pipeline, and rendered.go puts both together
// again. files.go decides file by file, match.go finds the three states of each object, resources.go merges and places them,
// fields.go merges one object, and kptfile.go says what is different about Kptfiles.
package merge
