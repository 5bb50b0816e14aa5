// Package api_test checks the generated CRDs with the API server's own validators. Start at TestSchemaValidation.
package api_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	crdvalidation "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/validation"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/apimachinery/pkg/runtime"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// kind holds the Go type of a Wheelwright kind, and the API server's validators for its CRD.
type kind struct {
	decoded reflect.Type
	schema  *schema.Structural
	fields  validation.SchemaValidator
	rules   *cel.Validator
}

func readKinds(t *testing.T) map[string]kind {
	t.Helper()
	scheme := runtime.NewScheme()
	testkit.Must(t, errors.Join(corev1alpha1.AddToScheme(scheme), packagev1alpha1.AddToScheme(scheme), changev1alpha1.AddToScheme(scheme), valdv1.AddToScheme(scheme)))
	files, err := filepath.Glob("../../manifests/crds/*.yaml")
	testkit.Must(t, err)
	found := map[string]kind{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		testkit.Must(t, err)
		external, crd := &apiextensionsv1.CustomResourceDefinition{}, &apiextensions.CustomResourceDefinition{}
		testkit.Must(t, yaml.Unmarshal(text, external))
		version := external.Spec.Versions[0]
		external.Status.StoredVersions = []string{version.Name}
		apiextensionsv1.SetObjectDefaults_CustomResourceDefinition(external)
		testkit.Must(t, apiextensionsv1.Convert_v1_CustomResourceDefinition_To_apiextensions_CustomResourceDefinition(external, crd, nil))
		testkit.Must(t, crdvalidation.ValidateCustomResourceDefinition(t.Context(), crd).ToAggregate())
		properties := crd.Spec.Validation.OpenAPIV3Schema
		object, err := scheme.New(runtimeschema.GroupVersionKind{Group: crd.Spec.Group, Version: version.Name, Kind: crd.Spec.Names.Kind})
		testkit.Must(t, err)
		k := kind{decoded: reflect.TypeOf(object).Elem()}
		k.schema, err = schema.NewStructural(properties)
		testkit.Must(t, err)
		k.fields, _, err = validation.NewSchemaValidator(properties)
		testkit.Must(t, err)
		k.rules = cel.NewValidator(k.schema, true, celconfig.PerCallLimit)
		found[crd.Spec.Names.Kind] = k
	}
	return found
}

// validate returns the API server's validation errors for an object. old is nil on create.
func (k kind) validate(t *testing.T, object, old map[string]any) []string {
	defaulting.Default(object, k.schema)
	ruleErrs, _ := k.rules.Validate(t.Context(), nil, k.schema, object, old, celconfig.RuntimeCELCostBudget)
	var messages []string
	for _, fieldErr := range append(validation.ValidateCustomResource(nil, object, k.fields), ruleErrs...) {
		messages = append(messages, fieldErr.Field+": "+fieldErr.Detail)
	}
	return messages
}

func (k kind) decode(object map[string]any) error {
	text, err := json.Marshal(object)
	return errors.Join(err, json.Unmarshal(text, reflect.New(k.decoded).Interface()))
}

// visit calls found for each leaf field, with a function that builds an object in which only that field is set.
func visit(typ reflect.Type, path string, build func(any) map[string]any, found func(path string, build func(any) map[string]any)) {
	for typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}
	within := func(typ reflect.Type, name string, wrap func(any) any) {
		visit(typ, path+name, func(value any) map[string]any { return build(wrap(value)) }, found)
	}
	switch {
	case reflect.PointerTo(typ).Implements(reflect.TypeFor[json.Unmarshaler]()), typ == reflect.TypeFor[[]byte]():
		found(path, build)
	case typ.Kind() == reflect.Slice:
		within(typ.Elem(), "[]", func(value any) any { return []any{value} })
	case typ.Kind() == reflect.Map:
		within(typ.Elem(), "[]", func(value any) any { return map[string]any{"key": value} })
	case typ.Kind() == reflect.Struct:
		for i := range typ.NumField() {
			field := typ.Field(i)
			if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
				within(field.Type, "."+name, func(value any) any { return map[string]any{name: value} })
			} else {
				visit(field.Type, path, build, found)
			}
		}
	default:
		found(path, build)
	}
}

// Lists are decoded as a whole, so one object that the API server accepts and Go cannot decode stops a controller for
// all users. CRD formats are more lenient than Go, so fields such as times need a rule or a pattern. Statuses are
// skipped: only controllers write them.
func TestAcceptedValuesDecode(t *testing.T) {
	values := []any{
		true, int64(2), int64(1 << 40), int64(-1 << 40), "AAAA", "AAA", "", "1m", "1d",
		"2026-01-31T09:30:00Z", "2026-01-31t09:30:00z", "2026-01-31T09:30:00.000000Z", "2026-01-31t09:30:00.000000z",
	}
	kinds := readKinds(t)
	delete(kinds, "ChangeRecord")             // only the hub writes them
	delete(kinds, "ResourceTracker")          // only the agent writes them
	delete(kinds, "PackageRevisionResources") // they are read one at a time, for the revision that names them
	for name, kind := range kinds {
		spec, _ := kind.decoded.FieldByName("Spec")
		inSpec := func(value any) map[string]any {
			return map[string]any{"metadata": map[string]any{"name": "a"}, "spec": value}
		}
		visit(spec.Type, name+".spec", inSpec, func(path string, build func(any) map[string]any) {
			isDecoded := func(value any) bool { return kind.decode(build(value)) == nil }
			valid := values[slices.IndexFunc(values, isDecoded)]
			baseline := kind.validate(t, build(valid), nil) // since all other fields are missing
			for _, value := range values {
				isRejected := func() bool {
					return slices.ContainsFunc(kind.validate(t, build(value), nil), func(message string) bool { return !slices.Contains(baseline, message) })
				}
				if !isDecoded(value) && !isRejected() {
					t.Errorf("%s can be %#v, which cannot be decoded: %v", path, value, kind.decode(build(value)))
				}
			}
		})
	}
}

// The API server does not revalidate stored objects, and one that cannot be decoded stops the hub's cache.
func TestLegacyChangeOrderDecodes(t *testing.T) {
	if err := json.Unmarshal([]byte(`{"status": {"revision": "shop.shop.v2", "number": 2}}`), &changev1alpha1.ChangeOrder{}); err != nil {
		t.Error(err)
	}
}

func TestSchemaValidation(t *testing.T) {
	application := func(strategy string) string {
		return "{metadata: {name: shop}, spec: {components: [{name: web, type: web}], placement: {clusters: [a], rolloutStrategy: " + strategy + "}}}"
	}
	limited := func(limit string) string {
		return "{metadata: {name: shop}, spec: {components: [{name: web, type: web}], placement: {clusters: [a]}, removalLimit: " + limit + "}}"
	}
	placed := func(placement string) string {
		return "{metadata: {name: shop}, spec: {components: [{name: web, type: web}], placement: " + placement + "}}"
	}
	space := func(target string) string {
		return "{metadata: {name: shop}, spec: {package: {repository: r, name: shop}, target: " + target + "}}"
	}
	repository := func(spec string) string { return "{metadata: {name: shop}, spec: " + spec + "}" }
	order := func(extra string) string {
		return "{metadata: {name: change}, spec: {space: shop, workflow: {space: workflow}, author: alice, " + extra + "}}"
	}
	parse := func(text string) (object map[string]any) {
		raw, err := yaml.YAMLToJSON([]byte(text))
		if err := errors.Join(err, utiljson.Unmarshal(raw, &object)); err != nil {
			t.Fatal(err)
		}
		return object
	}
	kinds := readKinds(t)
	for name, row := range map[string]struct{ kind, object, old, want string }{
		"a strategy":              {"Application", application("{type: Progressive, progressive: {maxConcurrency: 10%, minSuccessTime: 1h30m, maxFailures: 2, progressDeadline: 15m}}"), "", ""},
		"zero strategy settings":  {"Application", application("{all: {minSuccessTime: '0', maxFailures: 0, progressDeadline: None}}"), "", ""},
		"settings without a type": {"Application", application("{progressive: {maxConcurrency: 1}}"), "", "settings of another type"},
		"another type's settings": {"Application", application("{type: ProgressivePerGroup, progressive: {maxConcurrency: 1}}"), "", "settings of another type"},
		"a time in days":          {"Application", application("{progressive: {minSuccessTime: 1d}}"), "", "minSuccessTime must be a time such as"},
		"a negative time":         {"Application", application("{progressivePerGroup: {minSuccessTime: -1m}}"), "", "minSuccessTime must be a time such as"},
		"a deadline in min":       {"Application", application("{all: {progressDeadline: 15min}}"), "", "progressDeadline must be None, or a time such as"},
		"a Space for the hub":     {"Space", space("{hub: true}"), "", ""},
		"a Space for clusters":    {"Space", space("{hub: false, clusters: [a]}"), "", ""},
		"a Space with no target":  {"Space", space("{hub: false}"), "", "exactly one of"},
		"the hub and clusters":    {"Space", space("{hub: true, clusters: [a]}"), "", "hub cannot be combined"},
		"the hub in batches":      {"Space", space("{hub: true, rolloutStrategy: {type: All}}"), "", "hub cannot be combined"},
		"an app for the hub":      {"Application", placed("{hub: true}"), "", "only a Space can set hub"},
		"an empty placement":      {"Application", placed("{}"), "", "exactly one of"},
		"a limit in percent":      {"Application", limited("10%"), "", ""},
		"a zero limit":            {"Application", limited("0"), "", ""},
		"a negative limit":        {"Application", limited("-1"), "", "removalLimit must be"},
		"a limit in words":        {"Application", limited("half"), "", "removalLimit must be"},
		"unqualified exception":   {"ChangeWindow", "{metadata: {name: freeze}, spec: {reason: r, exceptions: [fix-login]}}", "", "exceptions[0] in body should match"},
		"another git address":     {"Repository", repository("{type: git, git: {repo: b}}"), repository("{type: git, git: {repo: a}}"), "git.repo and git.directory cannot change"},
		"another git directory":   {"Repository", repository("{type: git, git: {repo: a, directory: b}}"), repository("{type: git, git: {repo: a}}"), "git.directory cannot change"},
		"git removed":             {"Repository", repository("{type: cluster}"), repository("{type: git, git: {repo: a}}"), "type, git.repo"},
		"another git branch":      {"Repository", repository("{type: git, git: {repo: a, branch: b}}"), repository("{type: git, git: {repo: a}}"), ""},
		"a repository with a dot": {"Repository", "{metadata: {name: team.shop}}", "", "at most 63 characters and no dots"},
		"fast without reverts":    {"ChangeOrder", order("fast: true"), "", "fast is only for an order that reverts another one"},
		"fast revert":             {"ChangeOrder", order("reverts: a, fast: true"), order("reverts: a, fast: true"), ""},
		"fast added later":        {"ChangeOrder", order("reverts: a, fast: true"), order("reverts: a"), "the revision and scope of a ChangeOrder cannot change"},
		"reverts changed":         {"ChangeOrder", order("reverts: b"), order("reverts: a"), "cannot change: create another one"},
		"scope narrowed":          {"ChangeOrder", order("inScopeSpaces: [a]"), order("inScopeSpaces: [a, b]"), "cannot change: create another one"},
		"order promoted":          {"ChangeOrder", order("inScopeSpaces: [a], fast: false, promoteTo: b, promotedBy: bob"), order("inScopeSpaces: [a]"), ""},
	} {
		messages := kinds[row.kind].validate(t, parse(row.object), parse(row.old))
		if row.want == "" && len(messages) > 0 || !strings.Contains(strings.Join(messages, "\n"), row.want) {
			t.Errorf("%s: got %q, want %q", name, messages, row.want)
		}
	}
}
