// Package valdoperator is a stand-in for Vald's Helm operator, whose image cannot run on an embedded fleet. Like an
// Operator SDK Helm operator, it installs a Helm release for each ValdRelease, upgrades it when the rendered objects
// change, and reports conditions. It uses a small chart with idle pods.
//
// Start with Run and operator.Reconcile.
package valdoperator
