// Command reference writes docs/reference from the CRDs, the charts, the Go sources and the programs in bin. With
// -check, it only reports pages that are out of date. Run it in the root of the repository.
//
// Start with generate, which lists the pages.
package main
