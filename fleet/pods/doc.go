// Package pods runs the pods of a Deployment as host processes, for clusters with simulated nodes.
// Each process gets the command, arguments, environment and volumes of its container, and a token
// for its ServiceAccount, so it runs with the permissions it would have in a real cluster.
//
// Like the kubelet, the package restarts processes and refreshes tokens and mounted Secrets. Like the
// Deployment controller, it reacts to scaling, template changes and deletion.
//
// Start with Follow, then pod.runOnce.
package pods
