// Package kptfile reads and edits Kptfiles, which hold a package's metadata, upstream and function pipeline. Start with Read and Edit.
package kptfile
