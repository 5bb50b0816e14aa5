workflow: {
	create: [{
		type: "helm-upgrade"
		properties: {
			managed:      true
			correctDrift: *true | bool
			upgradeCRDs:  *true | bool
			for key, value in context.parameters if key != "releaseName" {
				(key): value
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
