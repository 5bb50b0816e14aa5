package vela

import (
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"

	"wheelwright.dev/wheelwright/shared/exact"
)

// integerLimit is the magnitude from which KubeVela treats every number as a float, so that int parameters reject it.
const integerLimit = 1e21

// canonical re-encodes JSON with sorted keys, and with numbers formatted as after KubeVela's round trip through Go.
func canonical(content []byte) ([]byte, error) {
	var value any
	if err := exact.Decode(content, &value); err != nil {
		return nil, fmt.Errorf("decoding JSON: %w", err)
	}
	return json.Marshal(normalizeNumbers(value))
}

func normalizeNumbers(value any) any {
	switch value := value.(type) {
	case map[string]any:
		for key, field := range value {
			value[key] = normalizeNumbers(field)
		}
	case []any:
		for i, item := range value {
			value[i] = normalizeNumbers(item)
		}
	case json.Number:
		return json.RawMessage(normalizeNumber(value.String()))
	}
	return value
}

// normalizeNumber formats whole numbers such as 8080.0 or 1e3 as integers, and numbers beyond integerLimit as floats,
// without losing digits.
func normalizeNumber(literal string) string {
	isInteger := !strings.ContainsAny(literal, ".eE")
	approximate, err := strconv.ParseFloat(literal, 64)
	switch {
	case err != nil: // out of range; evaluation reports the error
		return literal
	case math.Abs(approximate) >= integerLimit:
		if isInteger {
			return literal + ".0"
		}
		return literal
	case isInteger || approximate != math.Trunc(approximate):
		return literal
	case approximate == 0: // includes underflow
		return "0"
	}
	// The precision holds every integer below the limit exactly.
	number, _, err := big.ParseFloat(literal, 10, 256, big.ToNearestEven)
	if err != nil || !number.IsInt() {
		return literal
	}
	integer, _ := number.Int(nil)
	return integer.String()
}
