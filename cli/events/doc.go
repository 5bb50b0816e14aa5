// Package events shows the Kubernetes Events of a Component and the objects that it owns. Start at List and Follow.
package events
