// Command bench measures Wheelwright on an embedded fleet, compares the figures with their goals, and writes them to
// bench/results/latest.json. Arguments select measurements, which docs/performance.md lists; the default is all except scale. With
// --short, it runs a few rounds of each as a smoke test and writes nothing. Start with run in main.go, and with record for the meaning of
// floor and baseline.
package main
