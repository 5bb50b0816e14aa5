package main

import (
	"os"
	"slices"
	"time"

	"wheelwright.dev/wheelwright/test/internal/released"
)

// shortFlag selects a smoke test with few rounds. Its figures are meaningless.
const shortFlag = "--short"

func isShort() bool { return slices.Contains(os.Args, shortFlag) }

// rounds returns short in a short run, and full otherwise.
func rounds(full, short int) int {
	if isShort() {
		return short
	}
	return full
}

// smallFlag selects a fifth of the clusters, orders and Spaces on a hub, so that each measurement takes less than ten minutes.
const smallFlag = "--small"

// hubSize is like rounds, but also honors smallFlag.
func hubSize(full, short int) int {
	if slices.Contains(os.Args, smallFlag) {
		full /= 5
	}
	return rounds(full, short)
}

// idlePeriod returns how long a process must use almost no CPU to count as idle.
func idlePeriod() time.Duration {
	if isShort() {
		return time.Second
	}
	return 3 * time.Second
}

// measurementTimeout keeps a hanging measurement from blocking the others.
func measurementTimeout() time.Duration {
	if isShort() {
		return 5 * time.Minute
	}
	return 90 * time.Minute // scale takes about 70 on two cores
}

// baselineRelease is the release to compare with. A short run takes the latest, which the upgrade test has built already: the baseline has
// other dependencies, and compiling them takes longer than the whole run.
func baselineRelease() string {
	if isShort() {
		return released.Latest
	}
	return released.Baseline
}
