package v1alpha1

// RenderStatus is the result of running a package's functions.
type RenderStatus struct {
	// result of each function, up to the first one that failed.
	// +optional
	Result ResultList `json:"result,omitempty"`
	// error is why the package could not be rendered.
	// +optional
	Error string `json:"error,omitempty"`
}

// ResultList is kpt's FunctionResultList.
type ResultList struct {
	// exitCode is 0 if every function succeeded.
	// +optional
	ExitCode int32 `json:"exitCode"`
	// +listType=atomic
	// +optional
	Items []FunctionResult `json:"items,omitempty"`
}

// FunctionResult is what one function reported.
type FunctionResult struct {
	// image of the function.
	Image string `json:"image"`
	// +optional
	ExitCode int32 `json:"exitCode"`
	// stderr is what the function wrote before it failed.
	// +optional
	Stderr string `json:"stderr,omitempty"`
	// +listType=atomic
	// +optional
	Results []ResultItem `json:"results,omitempty"`
}

// ResultItem is one finding of a function.
type ResultItem struct {
	Message string `json:"message"`
	// severity is error, warning or info.
	// +optional
	Severity string `json:"severity,omitempty"`
	// +optional
	ResourceRef *ResourceRef `json:"resourceRef,omitempty"`
	// +optional
	Field *ResultField `json:"field,omitempty"`
	// +optional
	File *ResultFile `json:"file,omitempty"`
}

// ResourceRef names an object of the package.
type ResourceRef struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Name       string `json:"name"`
	// +optional
	Namespace string `json:"namespace,omitempty"`
}

// ResultField is the field that a finding is about.
type ResultField struct {
	Path string `json:"path"`
}

// ResultFile is the file that a finding is about.
type ResultFile struct {
	Path string `json:"path"`
	// +optional
	Index int32 `json:"index,omitempty"`
}
