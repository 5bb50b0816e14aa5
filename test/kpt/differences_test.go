package kpt

const (
	options        = "the test is about options of kpt's command line"
	programs       = "exec and WebAssembly functions are not run"
	runner         = "the function needs a function runner"
	duplicateIndex = "an object with a duplicate path and index is appended to its file"
	otherFiles     = "YAML files without Kubernetes objects are left alone, since packages have values of charts and the like"
)

// differences maps the packages that render differently from kpt to the reason.
var differences = map[string]string{
	"basicpipeline-out-of-place":          options,
	"out-of-place-dir":                    options,
	"out-of-place-dir-exists-error":       options,
	"out-of-place-fnchain-stdout":         options,
	"out-of-place-fnchain-stdout-results": options,
	"out-of-place-fnchain-unwrap":         options, "out-of-place-stdout": options, "out-of-place-unwrap": options,
	"path-index-duplicate": duplicateIndex, "preserve-comments": runner,
	"basicpipeline-wasm":           programs,
	"exec-function-stderr":         programs,
	"exec-function-with-args":      programs,
	"no-op":                        runner,
	"non-krm-resource":             otherFiles,
	"non-krm-resource-no-pipeline": otherFiles,
}
