// Package trust verifies that an object comes from the hub: it must be signed for this cluster and name, delivered by OCM, and no older
// than the last statement accepted for that name. Start at Trust.Accept. docs/security.md describes the threat model.
package trust
