// Package variants computes what each cluster gets from an Application and its loaded definitions. It does not access the API.
//
//   - parameters.go and variants.go resolve parameters, overrides and cluster values
//   - problems.go, check.go and open.go find what a spoke would refuse
//   - build.go, snapshot.go and names.go build the content of a work, and objects.go passes it to package rollout
//   - builder.go validates and builds each distinct component once
package variants
