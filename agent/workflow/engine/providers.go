package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	cuelang "cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/build"
	"github.com/kubevela/pkg/cue/cuex"
	cuexruntime "github.com/kubevela/pkg/cue/cuex/runtime"
	cueutil "github.com/kubevela/pkg/cue/util"
	wfproviders "github.com/kubevela/workflow/pkg/providers"
	providertypes "github.com/kubevela/workflow/pkg/providers/types"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/shared/cue"
)

// providers holds the kubevela/workflow packages and agent actions that step templates can call.
type providers struct {
	packages []cuexruntime.Package
	actions  []string
}

func newProviders(actions []string) *providers {
	return &providers{packages: wfproviders.DefaultCompiler.Get().GetPackages(), actions: actions}
}

// compiler returns a new compiler for the given imports. Building mutates the syntax of an import, so each compiler
// parses its own copy. Unused packages are skipped because some are large.
func (p *providers) compiler(imports map[string]bool) (*cuex.Compiler, error) {
	guarded := []cuexruntime.Package{actionPackage{actions: p.actions}}
	for _, pkg := range p.packages {
		fresh := guardedPackage{Package: pkg}
		if imports[pkg.GetPath()] {
			templates := map[string]string{}
			for i, text := range pkg.GetTemplates() {
				templates[fmt.Sprintf("%s-%d.cue", pkg.GetName(), i)] = text
			}
			instance, err := cueutil.BuildImport(pkg.GetPath(), templates)
			if err != nil {
				return nil, fmt.Errorf("reading the engine's package %s: %w", pkg.GetPath(), err)
			}
			fresh.imports = []*build.Instance{instance}
		}
		guarded = append(guarded, fresh)
	}
	return cuex.NewCompilerWithInternalPackages(guarded...), nil
}

// check reports unknown imports, providers and functions.
func (p *providers) check(t *template) error {
	var problems []cue.Problem
	for _, path := range sortedKeys(t.imports) {
		if p.packageByPath(path) == nil && strings.HasPrefix(path, cuexruntime.VelaPrefix) {
			problems = append(problems, cue.Problem{Position: t.name, Message: fmt.Sprintf("there is no package %q", path)})
		}
	}
	t.walkCalls(func(field *ast.Field, name, provider string) {
		if message := p.missing(name, provider); message != "" {
			problems = append(problems, cue.Problem{Position: cue.FormatPosition(field.Pos()), Message: message})
		}
	})
	return cue.NewError(problems)
}

func (p *providers) missing(name, provider string) string {
	if name == "" { // a computed name is checked at run time
		return ""
	}
	if provider == "" {
		if slices.Contains(p.actions, name) {
			return ""
		}
		return unknownAction(name, p.actions)
	}
	found := p.packageByPath(cuexruntime.VelaPrefix + provider)
	if found == nil {
		return fmt.Sprintf("there is no provider %q", provider)
	}
	if found.GetProviderFn(name) == nil {
		return fmt.Sprintf("provider %q has no function %q", provider, name)
	}
	return ""
}

// packageByPath returns the package with an import path, or nil.
func (p *providers) packageByPath(path string) cuexruntime.Package {
	index := slices.IndexFunc(p.packages, func(pkg cuexruntime.Package) bool { return pkg.GetPath() == path })
	if index < 0 {
		return nil
	}
	return p.packages[index]
}

func unknownAction(name string, actions []string) string {
	known := "there are none"
	if len(actions) > 0 {
		known = "there are " + strings.Join(actions, ", ")
	}
	return fmt.Sprintf("there is no action %q: %s", name, known)
}

// guardedPackage wraps the functions of a provider package in guardedFunction.
type guardedPackage struct {
	cuexruntime.Package
	imports []*build.Instance
}

func (p guardedPackage) GetImports() []*build.Instance { return p.imports }

func (p guardedPackage) GetProviderFn(do string) cuexruntime.ProviderFn {
	if p.Package.GetProviderFn(do) == nil {
		return nil
	}
	return guardedFunction{provider: p.GetName(), name: do, inner: p.Package.GetProviderFn(do)}
}

type guardedFunction struct {
	provider, name string
	inner          cuexruntime.ProviderFn
}

// externalFunctions access the cluster or the network.
var externalFunctions = []string{"apply", "apply-in-parallel", "read", "list", "delete", "do", "send", "promCheck"}

// Call rejects unsupported calls, forwards external ones to the agent, and recovers from panics.
func (f guardedFunction) Call(ctx context.Context, value cuelang.Value) (result cuelang.Value, err error) {
	e := evaluationFrom(ctx)
	defer func() {
		if failure := recover(); failure != nil {
			err = fmt.Errorf("it panicked: %v", failure)
		}
		if err != nil && !isActionBreak(err) {
			e.err = fmt.Errorf("%s.%s: %w", f.provider, f.name, withoutPositions(err))
		}
	}()
	if err := f.checkSupported(value, e.Context); err != nil {
		return value, err
	}
	path := value.Path().String()
	if slices.Contains(externalFunctions, f.name) {
		arguments, err := value.MarshalJSON()
		if err != nil {
			return value, err
		}
		return e.resolve(ctx, value, Call{Path: path, Provider: f.provider, Name: f.name, Arguments: arguments})
	}
	cluster := proxyClient{evaluation: e, path: path}
	ctx = context.WithValue(ctx, providertypes.KubeClientKey, cluster)
	ctx = context.WithValue(ctx, providertypes.KubeHandlersKey, &providertypes.KubeHandlers{Apply: cluster.write})
	return f.inner.Call(ctx, value)
}

// withoutPositions strips the positions from a CUE error, since they point into kubevela/workflow's own sources.
func withoutPositions(err error) error {
	if permanent := (*workflow.FailureError)(nil); errors.As(err, &permanent) {
		return err
	}
	return errors.New(reasonOf(err))
}

// checkSupported rejects calls that only work in KubeVela.
func (f guardedFunction) checkSupported(value cuelang.Value, stepContext json.RawMessage) error {
	if f.provider == "config" || strings.HasSuffix(f.name, "-config") {
		return failed(workflow.ReasonAction, "KubeVela's configs are not supported: read a ConfigMap or a Secret instead")
	}
	for _, style := range []string{"$params.", ""} {
		if cluster, err := value.LookupPath(cuelang.ParsePath(style + "cluster")).String(); err == nil && !isOwnCluster(cluster, stepContext) {
			return failed(workflow.ReasonAction, "cluster %q cannot be reached: a workflow acts on the cluster that it runs on", cluster)
		}
		condition, err := value.LookupPath(cuelang.ParsePath(style + "condition")).String()
		if f.name == "promCheck" && err == nil && !comparison.MatchString(condition) {
			return failed(workflow.ReasonAction, "condition %q is not a comparison with a number, such as >= 0.95", condition)
		}
	}
	return nil
}

// isOwnCluster accepts KubeVela's names for the local cluster, and context.cluster.
func isOwnCluster(name string, stepContext json.RawMessage) bool {
	var own struct{ Cluster string }
	return name == "" || name == "local" || json.Unmarshal(stepContext, &own) == nil && own.Cluster == name
}

// comparison restricts the condition of a Prometheus query, because it is evaluated as CUE in the agent's own process.
var comparison = regexp.MustCompile(`^ *(==|!=|<=?|>=?) *-?[0-9]+(\.[0-9]+)? *$`)

// actionPackage is the unnamed provider that serves a bare `#do`.
type actionPackage struct{ actions []string }

var _ cuexruntime.Package = actionPackage{}

func (actionPackage) GetName() string               { return "" }
func (actionPackage) GetPath() string               { return "" }
func (actionPackage) GetTemplates() []string        { return nil }
func (actionPackage) GetImports() []*build.Instance { return nil }
func (p actionPackage) GetProviderFn(do string) cuexruntime.ProviderFn {
	return actionFunction{name: do, actions: p.actions}
}

type actionFunction struct {
	name    string
	actions []string
}

// Call starts or polls the action. Its result appears in $returns, and in context.steps for later steps.
func (f actionFunction) Call(ctx context.Context, value cuelang.Value) (result cuelang.Value, err error) {
	e := evaluationFrom(ctx)
	defer func() {
		if err != nil && !isActionBreak(err) {
			e.err = fmt.Errorf("%s: %w", f.name, err)
		}
	}()
	if !slices.Contains(f.actions, f.name) {
		return value, failed(workflow.ReasonRendering, "%s", unknownAction(f.name, f.actions))
	}
	parameters, err := parametersOf(value)
	if err != nil {
		return value, err
	}
	arguments, err := encode(parameters)
	if err != nil {
		return value, err
	}
	return e.resolve(ctx, value, Call{Path: value.Path().String(), Name: f.name, Arguments: arguments})
}

// reservedFields are template fields that are not passed to actions.
var reservedFields = map[string]bool{parameterField: true, parametersField: true, "context": true, "$returns": true}

// parametersOf returns the fields of $params if it exists, and otherwise the siblings of #do.
func parametersOf(value cuelang.Value) (map[string]any, error) {
	explicit := value.LookupPath(cuelang.ParsePath("$params"))
	if explicit.Exists() {
		value = explicit
	}
	fields, err := value.Fields()
	if err != nil {
		return nil, fmt.Errorf("its parameters cannot be read: %s", reasonOf(err))
	}
	parameters := map[string]any{}
	for fields.Next() {
		name, field := fields.Selector().Unquoted(), fields.Value()
		isCall := field.LookupPath(cuelang.ParsePath(doField)).Exists()
		if isCall || !explicit.Exists() && reservedFields[name] {
			continue
		}
		encoded, err := field.MarshalJSON()
		if err != nil {
			return nil, fmt.Errorf("%s is not known: %s", name, reasonOf(err))
		}
		parameters[name] = plain(encoded)
	}
	return parameters, nil
}
