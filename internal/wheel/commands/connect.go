package commands

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	_ "k8s.io/client-go/plugin/pkg/client/auth/oidc" // for kubeconfigs with auth-provider: oidc
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/internal/wheel/bypass"
)

// kubeconfig reads a context of the kubeconfig as kubectl does; an empty one is the current one.
func kubeconfig(context string) (*rest.Config, error) {
	config, err := contextConfig(context).ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("reading the kubeconfig: %w; set KUBECONFIG, or choose a context of it by --context", err)
	}
	return config, nil
}

func contextConfig(context string) clientcmd.ClientConfig {
	return clientcmd.NewNonInteractiveDeferredLoadingClientConfig(
		clientcmd.NewDefaultClientConfigLoadingRules(), &clientcmd.ConfigOverrides{CurrentContext: context})
}

// given is a flag as a command was given it, for hints to repeat.
func given(command *cobra.Command, name string) string {
	if flag := command.Flag(name); flag != nil && flag.Changed {
		return " --" + name + " " + flag.Value.String()
	}
	return ""
}

// chooseNamespace takes the namespace of the kubeconfig's context where no other is given, as kubectl does.
func chooseNamespace(command *cobra.Command) {
	namespace, context := command.Flag("namespace"), command.Flag("context")
	if namespace == nil || context == nil || namespace.Changed || namespace.DefValue != metav1.NamespaceDefault {
		return
	}
	if chosen, _, err := contextConfig(context.Value.String()).Namespace(); err == nil { // the command itself says what is wrong
		_ = namespace.Value.Set(chosen) // it is a string
	}
}

// clusterClient reaches the cluster of a context.
func clusterClient(context string) (client.WithWatch, error) {
	config, err := kubeconfig(context)
	if err != nil {
		return nil, err
	}
	connected, err := live.Connect(config)
	if err != nil {
		return nil, err
	}
	return bypass.Client{WithWatch: connected, Warnings: os.Stderr}, nil
}
