// Command soak renders distinct inputs repeatedly, and tracks the memory of this process and its workers. It fails if the second half of
// the run needs significantly more than the first. Start with run in main.go.
package main
