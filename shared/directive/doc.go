// Package directive resolves references in a component's properties (KEP-2.21): fromParameter, fromSource,
// fromDependency and fromCluster. It does no I/O: a Lookup supplies the values. Start with Resolve.
//
// A directive is a map whose only key is one of these; a map with more keys is a plain map. It stands for a value, at
// any depth, and never for a key:
//
//	fromParameter: size                                      a parameter of the Application
//	fromParameter: {name: size, default: 1}
//	fromSource: settings.host                                a key of a ConfigMap in the component's own namespace
//	fromSource: secret/database.password                     a key of a Secret in that namespace
//	fromSource: {kind: Secret, name: database, path: password, default: ""}
//	fromSource: {name: settings, path: size, type: integer}
//	fromCluster: {label: region}                             or annotation, claim; with type and default
//	fromCluster: {template: "shop.${name}.${labels.region}"}
//	fromDependency: database.host                            an export of another component
//	fromDependency: {component: database, path: host, default: localhost}
//
// A default replaces a missing key or parameter. It does not apply if the whole ConfigMap, Secret or component
// is missing, because the value is then unknown. Resolved values are data, and are not searched for further
// directives.
package directive
