// Package takeover describes how Flux, Argo CD, Rancher Fleet and Helm mark and own objects, and detects whether they still reconcile
// one. The agent uses these rules to adopt objects, and wheel diff to predict the result. Start with Finder.CheckReleased in source.go,
// then Transfer in fields.go.
package takeover
