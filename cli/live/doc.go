// Package live builds the tree of a Component's live objects and their health. It is read-only and uses the caller's permissions;
// forbidden objects are marked as unreadable. Start at Tree and Node.
package live
