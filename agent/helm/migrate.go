package helm

// migrate applies the CRDs of the chart that the Component moves to. Helm installs those of a chart's crds folder once and
// never changes them again, so the objects of a new API line would be refused. Nothing is removed, and no object is rewritten:
// the API server itself refuses a CRD without a version that objects are still stored in.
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
			return nil, refused("%s of chart %s contains a %s: only CustomResourceDefinitions can be migrated", crd.file, fetched.Name(), crd.Kind)
		}
		names = append(names, crd.Name)
	}
	return returns(), o.applyCRDs(crds)
}
