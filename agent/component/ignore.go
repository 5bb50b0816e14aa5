package component

import (
	"context"

	"wheelwright.dev/wheelwright/internal/component/ignore"
	"wheelwright.dev/wheelwright/shared/condition"
)

// checkIgnoreFields stops at a malformed path, because applying would overwrite the field that it was meant to protect.
func checkIgnoreFields(_ context.Context, pass *pass) *halt {
	if err := ignore.Validate(pass.component.Spec.IgnoreFields); err != nil {
		return stop(condition.Rendered, condition.ReasonInvalidProperties, "spec.%v", err)
	}
	return nil
}
