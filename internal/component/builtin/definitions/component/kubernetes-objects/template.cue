// Kubernetes objects, applied as they are written.

import (
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"strings"
)

parameters: {
	// The objects. A List is replaced by its items. An entry {name, value} also names the object's output.
	objects!: [...{...}]
}

outputs: [
	for entry in parameters.objects if entry.kind == _|_ {entry},
	for entry in parameters.objects if entry.kind != _|_
	for object in [if strings.HasSuffix(entry.kind, "List") if entry.items != _|_ {entry.items}, [entry]][0] {
		// The name depends on the object's identity alone, so reordering the list changes nothing.
		let group = regexp.ReplaceAll("/?[^/]*$", object.apiVersion, "")
		let identity = "\(group) \(object.kind) \(*object.metadata.namespace | "") \(object.metadata.name)"
		name:  regexp.Find("^.{0,40}", strings.ToLower(object.kind)) + "-" + strings.SliceRunes(hex.Encode(sha256.Sum256(identity)), 0, 16)
		value: object
	},
]
