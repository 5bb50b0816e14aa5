// Package definitions syncs definitions between a folder and a cluster. Start at Read, which loads a folder for Apply and Diff. Import
// converts KubeVela's definitions to files.
package definitions
