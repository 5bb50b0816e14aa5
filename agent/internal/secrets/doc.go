// Package secrets decrypts the EncryptedSecrets that the hub delivers, and keeps the corresponding Secrets and their copies in sync.
// Start at reconciler.Reconcile in controller.go.
package secrets
