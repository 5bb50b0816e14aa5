package helm

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"helm.sh/helm/v3/pkg/chartutil"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/platform/helmvalues"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const (
	defaultTimeout    = 5 * time.Minute
	maxTimeout        = time.Hour // a long operation blocks others
	defaultMaxHistory = 10
)

// parameters holds the fields next to #do. Each action accepts a subset.
type parameters struct {
	// Release defaults to the Component's name.
	Release string `json:"release"`
	// Namespace can only be the Component's.
	Namespace string `json:"namespace"`
	// TargetNamespace is where the chart is installed. Empty means the Component's.
	TargetNamespace string `json:"targetNamespace"`
	CreateNamespace bool   `json:"createNamespace"`
	chartReference
	// Values bypass JSON decoding, which would turn integers into floats.
	Values map[string]any `json:"-"`
	// FloatValues makes the numbers in Values floats, as in a values file, except those at the pointers in IntegerValues.
	FloatValues   bool     `json:"floatValues"`
	IntegerValues []string `json:"integerValues"`
	// Patches change what the chart renders.
	Patches []corev1alpha1.HelmPatch `json:"patches"`
	// Test makes the chart's tests a part of health. TestTimeout bounds them together.
	Test        bool   `json:"test"`
	TestTimeout string `json:"testTimeout"`
	// Timeout bounds each part of the operation, as it does in Helm.
	Timeout string `json:"timeout"`
	// Wait makes Helm wait until the objects are ready. Wheelwright assesses health separately, after dispatch.
	Wait              bool `json:"wait"`
	RollbackOnFailure bool `json:"rollbackOnFailure"`
	SkipCRDs          bool `json:"skipCRDs"`
	DisableHooks      bool `json:"disableHooks"`
	MaxHistory        *int `json:"maxHistory"`
	// Install lets helm-upgrade install a missing release. Default: true.
	Install *bool `json:"install"`
	// TakeOver allows adopting a release of another Component or a user.
	TakeOver    bool `json:"takeOver"`
	KeepHistory bool `json:"keepHistory"`

	CorrectDrift         bool `json:"correctDrift"`
	UpgradeCRDs          bool `json:"upgradeCRDs"`
	SkipSchemaValidation bool `json:"skipSchemaValidation"`
	// Managed selects the rules of the helm type, in managed.go.
	Managed bool `json:"managed"`

	FromVersion string         `json:"fromVersion"`
	ToVersion   string         `json:"toVersion"`
	ToParams    map[string]any `json:"toParams"`

	timeout, testTimeout time.Duration
}

// chartReference identifies the source of a chart.
type chartReference struct {
	// Chart is the name in the repository, an oci:// reference, or a path in one of the agent's chart directories.
	Chart string `json:"chart"`
	// Repository is the URL of a chart repository.
	Repository string `json:"repository"`
	Version    string `json:"version"`
	// Digest is the digest of the archive or of the OCI manifest.
	Digest string `json:"digest"`
	// CredentialsSecretRef names a Secret of the Component's namespace with username and password.
	CredentialsSecretRef *secretReference `json:"credentialsSecretRef"`
	// CASecretRef names a Secret of the Component's namespace with certificates in ca.crt.
	CASecretRef           *secretReference `json:"caSecretRef"`
	InsecureSkipTLSVerify bool             `json:"insecureSkipTLSVerify"`
}

type secretReference struct {
	Name string `json:"name"`
}

var (
	commonFields = []string{"release", "namespace", "timeout"}
	chartFields  = []string{
		"chart", "repository", "version", "digest", "credentialsSecretRef", "caSecretRef", "insecureSkipTLSVerify",
	}
	deployFields = []string{
		"values", "wait", "rollbackOnFailure", "skipCRDs", "disableHooks", "maxHistory", "takeOver",
		"correctDrift", "upgradeCRDs", "skipSchemaValidation", "managed", "floatValues", "integerValues",
		"patches", "targetNamespace", "createNamespace", "test", "testTimeout",
	}
	upgradeFields   = []string{"install"}
	uninstallFields = []string{"keepHistory", "takeOver", "disableHooks", "managed"}
	migrateFields   = []string{"fromVersion", "toVersion", "fromParams", "toParams", "values"}
)

func installParameters(request workflow.Request) (*parameters, error) {
	return deployParameters(request, commonFields, chartFields, deployFields)
}

func upgradeParameters(request workflow.Request) (*parameters, error) {
	return deployParameters(request, commonFields, chartFields, deployFields, upgradeFields)
}

func deployParameters(request workflow.Request, known ...[]string) (*parameters, error) {
	params, err := readParameters(request, known...)
	if err == nil {
		err = params.chartReference.check()
	}
	if err == nil && params.Managed {
		err = params.chartReference.checkExact()
	}
	return params, err
}

func uninstallParameters(request workflow.Request) (*parameters, error) {
	params, err := readParameters(request, commonFields, uninstallFields)
	if err != nil && request.Parameters["managed"] == true {
		// The helm type passes on the properties of the last change. If that failed on them, they must not block the deletion too.
		request.Parameters = maps.Clone(request.Parameters)
		delete(request.Parameters, "timeout")
		return readParameters(request, commonFields, uninstallFields)
	}
	return params, err
}

// migrateParameters defaults the chart to the one in toParams, the Component's new properties.
func migrateParameters(request workflow.Request) (*parameters, error) {
	params, err := readParameters(request, commonFields, chartFields, migrateFields)
	if err != nil {
		return nil, err
	}
	if params.FromVersion == "" || params.ToVersion == "" {
		return nil, errors.New("it needs fromVersion and toVersion")
	}
	if params.Chart == "" {
		params.Chart, _ = params.ToParams["chart"].(string)
		params.Repository, _ = params.ToParams["repository"].(string)
		params.Version, _ = params.ToParams["version"].(string)
	}
	if values, ok := params.ToParams["values"].(map[string]any); ok && params.Values == nil {
		params.Values = values
	}
	params.SkipSchemaValidation = true // the values only select subcharts, and may be incomplete
	if params.FromVersion == params.ToVersion {
		return params, nil
	}
	return params, params.chartReference.check()
}

// readParameters decodes the parameters. It rejects unknown fields, so that a typo is not silently ignored.
func readParameters(request workflow.Request, known ...[]string) (*parameters, error) {
	fields := maps.Clone(request.Parameters)
	allowed := slices.Concat(known...)
	for name := range fields {
		if !slices.Contains(allowed, name) {
			return nil, fmt.Errorf("it has no parameter %s", name)
		}
	}
	params := &parameters{}
	if values, found := fields["values"]; found && values != nil {
		typed, ok := values.(map[string]any)
		if !ok {
			return nil, errors.New("values must be a struct, as in a chart's values.yaml")
		}
		params.Values = runtime.DeepCopyJSON(typed)
		delete(fields, "values")
	}
	encoded, err := json.Marshal(fields)
	if err != nil {
		return nil, fmt.Errorf("its parameters cannot be encoded: %w", err)
	}
	if err := json.NewDecoder(bytes.NewReader(encoded)).Decode(params); err != nil {
		return nil, fmt.Errorf("invalid parameters: %s", strings.TrimPrefix(err.Error(), "json: "))
	}
	if params.FloatValues {
		params.Values = helmvalues.WithTypes(params.Values, params.IntegerValues)
	}
	return params, params.complete(request.Identity.Component)
}

// complete validates the common parameters and sets defaults.
func (p *parameters) complete(component workflow.Component) error {
	if p.Release == "" {
		p.Release = component.Name
		if p.Managed {
			p.Release = defaultReleaseName(component.Name)
		}
	}
	if err := chartutil.ValidateReleaseName(p.Release); err != nil {
		return fmt.Errorf("release %q is not a valid release name: %w", p.Release, err)
	}
	if p.Namespace != "" && p.Namespace != component.Namespace {
		return fmt.Errorf("namespace %s is not the Component's: releases live in the Component's namespace, %s; to install elsewhere, set targetNamespace",
			p.Namespace, component.Namespace)
	}
	if p.TargetNamespace != "" && len(validation.IsDNS1123Label(p.TargetNamespace)) > 0 {
		return fmt.Errorf("targetNamespace %q is not a valid name of a namespace", p.TargetNamespace)
	}
	var err error
	if p.timeout, err = parseTimeout("timeout", p.Timeout); err != nil {
		return err
	}
	if p.testTimeout, err = parseTimeout("testTimeout", p.TestTimeout); err != nil {
		return err
	}
	if p.testTimeout < time.Second {
		return fmt.Errorf("testTimeout %s is too short: set at least 1s", p.TestTimeout)
	}
	if p.MaxHistory == nil {
		history := defaultMaxHistory
		p.MaxHistory = &history
	}
	if *p.MaxHistory < 1 {
		return errors.New("maxHistory must be at least 1")
	}
	return nil
}

func parseTimeout(name, text string) (time.Duration, error) {
	if text == "" {
		return defaultTimeout, nil
	}
	timeout, err := time.ParseDuration(text)
	if err != nil || timeout <= 0 {
		return 0, fmt.Errorf("%s %q is not a duration such as 10m", name, text)
	}
	if timeout > maxTimeout {
		return 0, fmt.Errorf("%s %s is too long: set at most 1h", name, text)
	}
	return timeout, nil
}
