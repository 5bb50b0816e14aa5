// Package posix wraps the system calls that Windows lacks, so that wheel compiles there. Only the local fleet depends on them. posix.go
// has the implementations, and posix_windows.go the stubs.
package posix
