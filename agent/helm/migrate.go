package helm

// migrate applies the CRDs of the target chart. Helm never upgrades the crds directory, so objects of a new API version
// would be rejected. Nothing is removed, and no object is rewritten: the API server rejects a CRD that drops a stored
// version.
func (o *operation) migrate() (map[string]any, error) {
	names := []any{}
	returns := func() map[string]any {
		return map[string]any{"fromVersion": o.parameters.FromVersion, "toVersion": o.parameters.ToVersion, "crds": names}
	}
	if o.parameters.FromVersion == o.parameters.ToVersion {
		return returns(), nil
	}
	fetched, err := o.chart(false)
	if err != nil {
		return nil, err
	}
	crds, err := fetched.crds(o.values())
	if err != nil {
		return nil, err
	}
	for _, crd := range crds {
		if crd.Kind != crdKind.Kind {
			return nil, permanentf("%s of chart %s contains a %s: only CustomResourceDefinitions can be migrated", crd.file, fetched.Name(), crd.Kind)
		}
		names = append(names, crd.Name)
	}
	return returns(), o.applyCRDs(crds)
}
