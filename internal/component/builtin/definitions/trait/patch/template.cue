// Changes outputs with a strategic merge patch or a JSON patch.
// +wheelwright:requires=data-patches

parameters: {
	// The objects to patch. Defaults to the component's first output.
	target: {
		kind?:      string
		name?:      string
		namespace?: string
	}
	// As for kubectl patch: containers merge by name, and null removes a field. Lists of custom resources are replaced.
	strategicMergePatch?: {...}
	// RFC 6902 operations, applied after strategicMergePatch.
	jsonPatch?: [...{
		op:     "add" | "remove" | "replace" | "move" | "copy" | "test"
		path:   string
		from?:  string
		value?: _
	}]
}

patch: outputs: [parameters]
