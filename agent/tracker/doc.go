// Package tracker stores the inventory of each Component's objects in a ResourceTracker. Objects are recorded before they are applied,
// so a crash cannot leak them. Start at Store.Record and Ledger.
//
// A tracker holds no object content, except for the final status of Jobs. Its checkpoint holds only data from the Component's status.
package tracker
