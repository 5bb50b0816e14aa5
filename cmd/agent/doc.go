// Command agent runs on a spoke. It renders, applies and tracks the cluster's Components, and assesses their health. Start at run in
// main.go, which calls agent.Setup.
package main
