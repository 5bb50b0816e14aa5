// Package undo detects whether later revisions of a package revert the changes of an earlier one. It compares values, not commits, so it
// treats a git revert, a force push and a manual edit alike, even among unrelated changes. Start at Find.
package undo
