// Package chartpatch applies kustomize-style patches to the output of a Helm chart. Unlike a kustomize build, it patches each object
// separately, so it accepts what Helm accepts: duplicate objects and keys, and unnamed hooks. A short patch can exhaust memory, so
// servers run it in a worker process. Start with Apply.
package chartpatch
