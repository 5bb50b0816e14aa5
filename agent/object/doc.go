// Package object provides pure helpers for the objects that a Component renders: their identity (Key), ownership
// (OwnerOf), apply order (Rank) and content hash (Hash).
package object
