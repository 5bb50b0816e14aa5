// Package notify implements the notify workflow action, which posts a Component's events to an HTTP endpoint. Start at Notifier.notify.
//
// Delivery is at least once. If a response is lost, the request is resent with the same Idempotency-Key, so receivers can deduplicate.
package notify
