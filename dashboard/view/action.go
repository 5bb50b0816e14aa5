package view

import (
	"net/url"
	"strings"
)

// Action is an operation that a user can perform on an object. Each has an equivalent wheel command.
type Action struct {
	Kind, Namespace, Name, Verb string
	// Stage is the ChangeOrder stage that the verb applies to, if any.
	Stage string
}

func (a Action) with(verb, stage string) Action {
	a.Verb, a.Stage = verb, stage
	return a
}

// Label returns the text of the action's button.
func (a Action) Label() string {
	label := strings.ToUpper(a.Verb[:1]) + a.Verb[1:]
	switch {
	case a.Stage == "":
		return label
	case a.Verb == "reject":
		return label + " for " + a.Stage
	}
	return label + " to " + a.Stage
}

// Path returns the URL path of the confirmation page.
func (a Action) Path() string {
	query := url.Values{}
	if a.Stage != "" {
		query.Set("stage", a.Stage)
	}
	path := "/do/" + a.Kind + "/" + a.Namespace + "/" + a.Name + "/" + a.Verb
	if len(query) > 0 {
		path += "?" + query.Encode()
	}
	return path
}
