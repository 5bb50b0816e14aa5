// Package syncorder sorts the plain objects of a package into steps, by Argo CD's sync waves and hooks. The hub and the command line
// share it, so that they reject the same packages. Start with Steps.
package syncorder
