// Package packages implements the command line's operations on packages. Start at Hub for revisions on the hub, and at Read and Write
// for local folders.
package packages
