// Package process runs child processes that do not outlive their parent. On Linux this holds even if
// the parent crashes or is killed.
//
// The entry point is Start.
package process
