package commands

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/runtime"

	"wheelwright.dev/wheelwright/cli/offline"
	"wheelwright.dev/wheelwright/internal/wheel/deploy"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// renderSpaces implements wheel render --space.
func renderSpaces(command *cobra.Command, bench *offline.Workbench, options offline.Options, file, cluster, output string) (err error) {
	command.LocalNonPersistentFlags().VisitAll(func(flag *pflag.Flag) {
		if flag.Changed && !slices.Contains([]string{"space", "managed-cluster", "namespace", "output"}, flag.Name) {
			err = fmt.Errorf("--%s cannot be used with --space, which takes all settings from the Space", flag.Name)
		}
	})
	if err != nil {
		return err
	}
	spaces, err := readSpaces(command, file)
	if err != nil {
		return err
	}
	var objects []rendered
	renderer := newRenderer(command, bench, options, &objects)
	if cluster != "" {
		if renderer.Cluster, err = deploy.ReadCluster(command.Context(), cluster); err != nil {
			return err
		}
	}
	for _, space := range spaces {
		first := len(objects)
		if err := renderer.RenderSpace(command.Context(), options.Component, space); err != nil {
			return fmt.Errorf("rendering Space %s: %w", space.Name, err)
		}
		for i := first; i < len(objects); i++ {
			objects[i].from = "space: " + space.Name + ", " + objects[i].from
		}
	}
	return printObjects(command, objects, output)
}

// readSpaces reads the Spaces in a file. It skips other kinds, which wheel import also prints.
func readSpaces(command *cobra.Command, file string) (spaces []*changev1alpha1.Space, err error) {
	text, err := readImportFile(command.InOrStdin(), file)
	if err != nil {
		return nil, err
	}
	documents, err := readImport(file, text)
	for _, document := range documents {
		if err = errors.Join(err, document.Err); document.Object["kind"] == "Space" {
			spaces = append(spaces, &changev1alpha1.Space{})
			err = errors.Join(err, runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(document.Object, spaces[len(spaces)-1], true))
		}
	}
	if err == nil && len(spaces) == 0 {
		err = fmt.Errorf("%s has no Space", file)
	}
	return spaces, err
}
