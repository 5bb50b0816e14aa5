package component

import (
	"errors"
	"strings"

	"wheelwright.dev/wheelwright/shared/condition"
)

// withHint limits the length of a condition's message, and appends the fix if it reports a missing permission.
func (p *pass) withHint(message string) string {
	hint := p.identity.Hint(errors.New(message))
	if hint == "" {
		return condition.Message(message)
	}
	message = strings.TrimSuffix(strings.TrimSuffix(message, "."), hint) // a condition may be carried over from the last pass
	if room := condition.MaxMessage - len(hint+"…."); len(message) > room {
		message = strings.ToValidUTF8(message[:room], "") + "…"
	}
	return message + hint + "."
}
