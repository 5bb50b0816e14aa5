// +wheelwright:keep-null-values
// +wheelwright:helm-properties

workflow: {
	create: [{
		type: "helm-upgrade"
		properties: {
			managed:      true
			correctDrift: *true | bool
			upgradeCRDs:  *true | bool
			for key, value in context.parameters if key != "releaseName" && key != "integerValues" {
				(key): value
			}
			// Older agents reject these parameters, and pass all whole numbers as integers.
			if context.capabilities["helm-value-types"] != _|_ {
				floatValues: true
				if context.parameters.integerValues != _|_ {
					integerValues: context.parameters.integerValues
				}
			}
			if context.parameters.releaseName != _|_ {
				release: context.parameters.releaseName
			}
		}
	}]
	delete: [{
		type: "helm-uninstall"
		properties: {
			managed: true
			// These are the last properties that the Component had, even if they were invalid.
			for key, value in context.parameters if key == "timeout" || key == "disableHooks" || key == "takeOver"
			if (value & {timeout: string, disableHooks: bool, takeOver: bool}[key]) != _|_ {
				(key): value
			}
		}
	}]
}
