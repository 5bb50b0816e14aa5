// Package rollouts watches and controls the rollout of an Application, like kubectl rollout does for workloads. Start at Watch.
// history.go has undo and pause.
package rollouts
