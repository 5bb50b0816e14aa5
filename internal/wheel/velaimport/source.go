package velaimport

import (
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// These types have the fields of KubeVela's API (core.oam.dev) that the conversion reads or reports. Decoding reports all others.

type application struct {
	metav1.TypeMeta `json:",inline"`
	Metadata        metav1.ObjectMeta `json:"metadata"`
	Spec            struct {
		Components []component `json:"components"`
		Policies   []policy    `json:"policies"`
		Workflow   workflow    `json:"workflow"`
	} `json:"spec"`
	Status json.RawMessage `json:"status"`
}

type component struct {
	Name       string            `json:"name"`
	Type       string            `json:"type"`
	Properties json.RawMessage   `json:"properties"`
	Traits     []trait           `json:"traits"`
	DependsOn  []string          `json:"dependsOn"`
	Inputs     []json.RawMessage `json:"inputs"`
	Outputs    []json.RawMessage `json:"outputs"`
}

type trait struct {
	Type       string          `json:"type"`
	Properties json.RawMessage `json:"properties"`
	// Disable is for overrides only.
	Disable bool `json:"disable"`
}

// policy is an entry of spec.policies, or the content of a Policy object.
type policy struct {
	Name       string          `json:"name"`
	Type       string          `json:"type"`
	Properties json.RawMessage `json:"properties"`
}

type topologyProperties struct {
	Clusters             []string          `json:"clusters"`
	ClusterLabelSelector map[string]string `json:"clusterLabelSelector"`
	ClusterSelector      map[string]string `json:"clusterSelector"`
	Namespace            string            `json:"namespace"`
	// AllowEmpty needs no conversion: an Application whose selector matches nothing waits for clusters.
	AllowEmpty bool `json:"allowEmpty"`
}

type overrideProperties struct {
	Components []component `json:"components"`
	Selector   []string    `json:"selector"`
}

// workflow is spec.workflow, or the content of a Workflow object.
type workflow struct {
	Ref  string `json:"ref"`
	Mode struct {
		Steps    string `json:"steps"`
		SubSteps string `json:"subSteps"`
	} `json:"mode"`
	Steps []step `json:"steps"`
}

type step struct {
	Name       string            `json:"name"`
	Type       string            `json:"type"`
	Meta       json.RawMessage   `json:"meta"`
	Properties json.RawMessage   `json:"properties"`
	If         string            `json:"if"`
	Timeout    string            `json:"timeout"`
	DependsOn  []string          `json:"dependsOn"`
	Inputs     []json.RawMessage `json:"inputs"`
	Outputs    []json.RawMessage `json:"outputs"`
	Mode       string            `json:"mode"`
	SubSteps   []step            `json:"subSteps"`
}

type deployProperties struct {
	Auto           *bool    `json:"auto"`
	Policies       []string `json:"policies"`
	InlinePolicies []policy `json:"inlinePolicies"`
	// Parallelism bounds KubeVela's own requests, and Terraform components have no definition to import: neither needs a conversion.
	Parallelism              int  `json:"parallelism"`
	IgnoreTerraformComponent bool `json:"ignoreTerraformComponent"`
}

type applyComponentProperties struct {
	Component string `json:"component"`
	Cluster   string `json:"cluster"`
	Namespace string `json:"namespace"`
}
