// Package addon emulates Open Cluster Management's addon controllers. Start with Hub, the addon manager, and Agent, the
// part of the registration agent that reports addon availability. Addons built on addon-framework see the same objects,
// conditions and reasons as with OCM. Enable and Disable mirror `clusteradm addon enable` and `disable`.
//
// There is one deliberate difference: OCM checks an addon's lease every 30 seconds, whereas Agent also reacts to lease
// events, so an addon is available as soon as it starts. The grace period is the same.
//
// Not implemented: AddOnTemplates, hosted mode, hub certificates and kubeconfigs for addon agents, addon labels on
// ManagedClusters, and the rollouts and per-placement configurations of the Placements install strategy.
//
// Objects use the storage version, v1alpha1. An embedded hub also serves v1beta1, but has no conversion webhook, so
// writing v1beta1 loses the renamed fields.
package addon
