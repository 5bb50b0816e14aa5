package hubcheck

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/cli/terminal"
)

// Result classifies a finding.
type Result string

const (
	OK Result = "ok"
	// Warning is a setup step that remains, or something that may be intended.
	Warning Result = "warning"
	// Error prevents installation or delivery.
	Error Result = "error"
	// Unknown means that the check could not read what it needs.
	Unknown Result = "unknown"
)

// Finding is one result of a check. It has a fix unless it is OK.
type Finding struct {
	Check   string `json:"check"`
	Result  Result `json:"result"`
	Message string `json:"message"`
	Fix     string `json:"fix,omitempty"`
}

// Findings are the results of one or more checks.
type Findings []Finding

func (f *Findings) add(result Result, message, fix string) {
	*f = append(*f, Finding{Result: result, Message: message, Fix: fix})
}

// Has reports whether any finding has the result.
func (f Findings) Has(result Result) bool {
	return slices.ContainsFunc(f, func(finding Finding) bool { return finding.Result == result })
}

// Print writes the findings for a terminal. It does not truncate lines, because users copy the fixes.
func (f Findings) Print(out io.Writer) error {
	var text strings.Builder
	for _, finding := range f {
		fmt.Fprintf(&text, "%-8s %s: %s\n", finding.Result, finding.Check, terminal.Clean(finding.Message))
		if finding.Fix != "" {
			fmt.Fprintf(&text, "%-8s fix: %s\n", "", terminal.Clean(finding.Fix))
		}
	}
	_, err := io.WriteString(out, text.String())
	return err
}

type hub struct {
	client.Reader
	namespace string // of the hub manager
	version   string // of Kubernetes
}

// Run runs all checks. It fails only if the hub is unreachable.
func Run(ctx context.Context, config *rest.Config, namespace string) (Findings, error) {
	h, err := connect(config, namespace)
	if err != nil {
		return nil, fmt.Errorf("connecting to the hub: %w; check KUBECONFIG and --context", err)
	}
	return runAll(ctx, []check{
		{"Kubernetes", h.checkKubernetes}, {"OCM", h.checkOCM}, {"CRDs", h.checkCRDs}, {"hub manager", h.checkManager},
		{"addon", h.checkAddon}, {"cluster sets", h.checkBindings},
	})
}

type check struct {
	name string
	run  func(context.Context, *Findings) error
}

func runAll(ctx context.Context, checks []check) (Findings, error) {
	var all Findings
	for _, check := range checks {
		var findings Findings
		switch err := check.run(ctx, &findings); {
		case meta.IsNoMatchError(err):
			findings.add(Unknown, "the hub lacks an API that this check needs", "fix the errors above, and run the check again")
		case apierrors.IsForbidden(err):
			findings.add(Unknown, err.Error(), "run the check as a user who can read this resource")
		case err != nil:
			findings.add(Unknown, err.Error(), "check the hub's API server and OCM's webhooks, and run the check again")
		}
		for _, finding := range findings {
			finding.Check = check.name
			all = append(all, finding)
		}
	}
	return all, ctx.Err()
}

func connect(config *rest.Config, namespace string) (*hub, error) {
	server, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return nil, err
	}
	info, err := server.ServerVersion()
	if err != nil {
		return nil, err
	}
	hubClient, err := live.Connect(config)
	if err != nil {
		return nil, err
	}
	err = errors.Join(apiextensionsv1.AddToScheme(hubClient.Scheme()), clusterv1beta2.Install(hubClient.Scheme()))
	return &hub{Reader: hubClient, namespace: namespace, version: info.GitVersion}, err
}

// listOptional leaves the list empty if its kind is not installed.
func (h *hub) listOptional(ctx context.Context, list client.ObjectList) error {
	if err := h.List(ctx, list); !meta.IsNoMatchError(err) {
		return err
	}
	return nil
}

// command formats a command line of kubectl or clusteradm for the context that was checked.
func command(format string, args ...any) string {
	return fmt.Sprintf(format, args...) + terminal.Context
}
