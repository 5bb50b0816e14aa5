// Package revisions stores the history of an Application in ControllerRevisions: its revisions (store.go), their locked definitions
// (locked.go), and the cluster values of each revision (ledger.go). Start at Store.Keep.
package revisions
