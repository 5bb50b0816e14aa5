// Package reader parses and renders untrusted charts, repository indexes and release records in worker processes, because a few lines of
// a template or of YAML can exhaust memory.
//
// Start with Workers, the caller's side, and Answer, the worker's side.
package reader
