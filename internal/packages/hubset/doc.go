// Package hubset computes the objects that a Space with target.hub applies to the hub. Start with Of. Kinds lists the supported kinds.
package hubset
