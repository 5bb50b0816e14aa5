// Package signing lists and rotates the keys with which the hub signs its deliveries. Start at Hub.Rotate.
package signing
