// Package testplane provides a control plane shared by the tests of a package.
//
// Start with Run, which is called from TestMain.
package testplane
