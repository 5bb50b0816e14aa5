// Package local runs an embedded fleet in a state directory, which records its process and kubeconfig. Start at Run. Background starts
// it in a child process.
package local
