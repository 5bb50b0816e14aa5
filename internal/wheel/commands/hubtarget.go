package commands

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"wheelwright.dev/wheelwright/cli/offline"
	"wheelwright.dev/wheelwright/internal/wheel/deploy"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// addHub adds --hub to wheel deploy.
func (o *deployOptions) addHub(command *cobra.Command) {
	command.Flags().BoolVar(&o.hub, "hub", false,
		"with --git, apply the directory's Spaces, Namespaces and other objects of the fleet to the hub itself; creates a ServiceAccount NAME for that unless --service-account is set")
	for _, other := range []string{"clusters", "cluster-selector"} {
		command.MarkFlagsMutuallyExclusive("hub", other)
	}
}

func (o *deployOptions) useHub() error {
	if !o.hub {
		return nil
	}
	if o.git.Repo == "" {
		return errors.New("--hub needs --git: the hub applies only commits to itself")
	}
	o.deployment.Target = &corev1alpha1.ApplicationPlacement{Hub: true}
	return nil
}

// renderHub implements wheel render --hub.
func renderHub(command *cobra.Command, options offline.Options, files renderFiles, output string) (err error) {
	command.LocalNonPersistentFlags().VisitAll(func(flag *pflag.Flag) {
		if flag.Changed && !slices.Contains([]string{"hub", "filename", "namespace", "output"}, flag.Name) {
			err = fmt.Errorf("--%s cannot be used with --hub", flag.Name)
		}
	})
	if err != nil {
		return err
	}
	if len(files.chartValues()) > 0 {
		return errors.New("--hub takes one path, and no values files")
	}
	folder, err := deploy.Source{Path: options.Component}.Read(command.Context(), "fleet")
	if err != nil {
		return err
	}
	var objects []rendered
	if err := newRenderer(command, nil, options, &objects).RenderHub(command.Context(), folder); err != nil {
		return err
	}
	return printObjects(command, objects, output)
}
