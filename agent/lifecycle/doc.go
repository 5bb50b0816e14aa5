// Package lifecycle classifies changes to a Component as creates or upgrades (KEP-2.2), and builds the context that definitions see. It
// is pure. Start at Next.
package lifecycle
