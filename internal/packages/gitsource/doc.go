// Package gitsource turns the files of a commit into the package of a Space. The hub and wheel diff --git share it, so that a preview
// has the files that the hub publishes. Start with Source.Selection and Source.Build.
package gitsource
