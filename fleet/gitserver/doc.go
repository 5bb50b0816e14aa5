// Package gitserver serves git repositories on loopback with git-http-backend, for tests and demos.
//
// Start serves a folder of writable repositories, and Serve one existing checkout, read-only.
package gitserver
