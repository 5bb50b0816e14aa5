// Package custody decides whether an object may be deleted, or may pass to another Component. It enforces two rules for outputs and Helm
// releases alike: an object that is still wanted is not deleted, and a deletion does not cascade to objects that must stay.
//
// Start with Guard.Check. Board records the objects that each Component wants.
package custody
