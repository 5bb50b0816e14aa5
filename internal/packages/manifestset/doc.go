// Package manifestset computes the objects that a package delivers to clusters, and reads a user's folder as a package. Start with Of.
// Select narrows a package to the part of one Space, ReadFolder reads from disk, and Folder.Complete downloads dependencies.
package manifestset
