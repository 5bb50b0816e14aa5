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
			for key, value in context.parameters if key == "timeout" || key == "disableHooks" || key == "takeOver" {
				(key): value
			}
		}
	}]
}
