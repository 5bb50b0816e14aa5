// Package helmrecord signs the Secrets in which Helm records releases, and assigns them to Components. Start with Signature and Adopt.
// ReleaseOf in marks.go finds the release that an object belongs to.
package helmrecord
