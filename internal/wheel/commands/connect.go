package commands

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	_ "k8s.io/client-go/plugin/pkg/client/auth/oidc" // for kubeconfigs with auth-provider: oidc
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/internal/platform/connection"
	"wheelwright.dev/wheelwright/internal/wheel/bypass"
)

// kubeconfig loads a context as kubectl does. An empty name selects the current context.
func kubeconfig(context string) (*rest.Config, error) {
	config, err := connection.Context(context).ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("reading the kubeconfig: %w; set KUBECONFIG or --kubeconfig, or select a context with --context", err)
	}
	// client-go drops the impersonation when it falls back to a pod's ServiceAccount.
	if as := connection.Overrides().AuthInfo; as.Impersonate != "" {
		config.Impersonate = rest.ImpersonationConfig{UserName: as.Impersonate, Groups: as.ImpersonateGroups}
	}
	return config, nil
}

// connectionAnnotation marks the flags that addConnectionFlags added, because wheel check has an --as of its own.
const connectionAnnotation = "connection"

// addConnectionFlags adds kubectl's --kubeconfig, --as and --as-group to each command that connects to a cluster.
func addConnectionFlags(command *cobra.Command) {
	for _, child := range command.Commands() {
		addConnectionFlags(child)
	}
	if context := command.Flag("context"); context == nil || context.Hidden {
		return
	}
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.String("kubeconfig", "", "kubeconfig file; default: $KUBECONFIG or ~/.kube/config")
	flags.String("as", "", "user to impersonate, or system:serviceaccount:NAMESPACE:NAME")
	flags.StringArray("as-group", nil, "with --as, a group to impersonate; can be repeated")
	flags.VisitAll(func(flag *pflag.Flag) { flag.Annotations = map[string][]string{connectionAnnotation: nil} })
	command.Flags().AddFlagSet(flags)
}

// useConnectionFlags applies the connection flags process-wide, and returns them formatted for suggested commands.
func useConnectionFlags(command *cobra.Command) (hint string, err error) {
	var chosen connection.Flags
	command.Flags().Visit(func(flag *pflag.Flag) {
		if _, isConnectionFlag := flag.Annotations[connectionAnnotation]; !isConnectionFlag {
			return
		}
		values := []string{flag.Value.String()}
		switch flag.Name {
		case "kubeconfig":
			chosen.Kubeconfig = values[0]
		case "as":
			if chosen.User = values[0]; chosen.User == "" { // an unset shell variable must not fall back to the caller's own permissions
				err = errors.New("--as must name a user")
			}
		case "as-group":
			values, _ = command.Flags().GetStringArray(flag.Name) // the flag is a string array
			chosen.Groups = values
		}
		for _, value := range values {
			hint += " --" + flag.Name + " " + shellWord(value)
		}
	})
	if chosen.User == "" && len(chosen.Groups) > 0 {
		err = errors.New("--as-group needs a user: add --as")
	}
	connection.Use(chosen)
	return hint, err
}

var plainWord = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

func shellWord(text string) string {
	if plainWord.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// flagHint formats a flag for suggested commands, or returns "" if it is not set.
func flagHint(command *cobra.Command, name string) string {
	if flag := command.Flag(name); flag != nil && flag.Changed {
		return " --" + name + " " + flag.Value.String()
	}
	return ""
}

// chooseNamespace defaults --namespace to the namespace of the kubeconfig context, as kubectl does.
func chooseNamespace(command *cobra.Command) {
	namespace, context := command.Flag("namespace"), command.Flag("context")
	if namespace == nil || context == nil || namespace.Changed || namespace.DefValue != metav1.NamespaceDefault {
		return
	}
	if chosen, _, err := connection.Context(context.Value.String()).Namespace(); err == nil { // the command reports kubeconfig errors
		_ = namespace.Value.Set(chosen) // cannot fail for a string flag
	}
}

// clusterClient returns a client for a kubeconfig context.
func clusterClient(context string) (client.WithWatch, error) {
	config, err := kubeconfig(context)
	if err != nil {
		return nil, err
	}
	kubeClient, err := live.Connect(config)
	if err != nil {
		return nil, err
	}
	return bypass.Client{WithWatch: kubeClient, Warnings: os.Stderr}, nil
}
