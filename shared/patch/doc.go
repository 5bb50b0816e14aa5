// Package patch merges patches into objects like KubeVela v1: by CUE unification, controlled by the comment tags
// "+patchKey" and "+patchStrategy". The rules are verified against KubeVela's engine, which also implements the top-level strategies
// jsonMergePatch and jsonPatch. Start with Object.Merge.
//
// Plain objects take a fast path that unifies ASTs without CUE's evaluator (plain.go, export.go). A warm render of a web service with two
// traits takes 2.6 ms with it, and 4.8 ms without (record render-warm of test/bench).
package patch
