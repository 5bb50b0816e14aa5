// Package exact provides Decode, which decodes JSON without rounding numbers.
package exact

import (
	"bytes"
	"encoding/json"
)

// Decode decodes JSON into v. Numbers in interface values become json.Number.
func Decode(content []byte, v any) error {
	decoder := json.NewDecoder(bytes.NewReader(content))
	decoder.UseNumber()
	return decoder.Decode(v)
}
