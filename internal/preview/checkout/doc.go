// Package checkout reads a git work tree as the commit that git add --all would prepare, without modifying the repository. Start at Open.
//
// It runs git, because only git applies all of a repository's ignore rules, attributes and sparse patterns.
package checkout
