// Package worker runs calls in subprocesses of the program's own binary. A call that hangs, exhausts memory or
// overflows the stack kills only its worker.
//
// A program calls Serve at the start of main, which returns immediately unless the process is a worker. It sends
// requests with Pool.Call.
package worker
