package identity

import (
	"fmt"

	"wheelwright.dev/wheelwright/internal/component/permission"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Describe returns the reason and message of the Verified condition, which explain the Component's permissions.
func (i Identity) Describe() (reason, message string) {
	switch {
	case i.Dispatched && i.Account.Name != "" && i.Parent == nil:
		return condition.ReasonFromHub, fmt.Sprintf("The hub delivered it, and it has the permissions of ServiceAccount %s.", i.Account)
	case i.Dispatched && i.Account.Name != "":
		return condition.ReasonComposed, fmt.Sprintf(
			"It is part of Component %s/%s, which the hub delivered, and has the permissions of ServiceAccount %s, which its spec sets.",
			i.Parent.Namespace, i.Parent.Name, i.Account)
	case i.Dispatched && i.Parent != nil:
		return condition.ReasonComposed, fmt.Sprintf("It is part of Component %s/%s, which the hub delivered, and has the agent's permissions.",
			i.Parent.Namespace, i.Parent.Name)
	case i.Dispatched:
		return condition.ReasonFromHub, "The hub delivered it, and it has the agent's permissions."
	}
	return condition.ReasonStandalone, fmt.Sprintf("A user applied it, and it has the permissions of ServiceAccount %s.", i.Account)
}

// Hint returns a message suffix that explains how to grant a missing permission, or "" if err is not a permission
// error.
func (i Identity) Hint(err error) string {
	if err == nil {
		return ""
	}
	if fix := permission.Parse(err.Error()).Fix(i.Account); fix != "" {
		return "; " + fix
	}
	return ""
}
