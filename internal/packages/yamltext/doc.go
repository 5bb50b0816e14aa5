// Package yamltext edits YAML and JSON text, preserving every byte that a change does not touch. Start with Patch in block.go. flow.go
// patches flow style and JSON, text.go splits files into documents, compare.go compares values, and encode.go encodes new values.
package yamltext
