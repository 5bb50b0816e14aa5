// Package simulated adds fake clusters to a real hub, for benchmarks and fault tests with more clusters than one machine can run. Join
// creates the clusters, and Agents reports their works as healthy and their addons as available.
package simulated
