package vald

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
)

// maxName is Helm's limit for release names. Vald's operator names the Helm release after the ValdRelease.
const maxName = 53

// releaseName joins the namespace and cluster name. A name that is too long is truncated, with a hash suffix for
// uniqueness.
func releaseName(namespace, cluster string) string {
	const digits = 8
	name := namespace + "-" + cluster
	if len(name) <= maxName {
		return name
	}
	sum := sha256.Sum256([]byte(name))
	return strings.TrimRight(name[:maxName-digits-1], "-.") + "-" + hex.EncodeToString(sum[:])[:digits]
}
