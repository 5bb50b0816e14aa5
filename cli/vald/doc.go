// Package vald previews the objects that a ValdOperatorRelease delivers, without access to its clusters. Start at Render and Diff.
package vald
