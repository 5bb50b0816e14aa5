package commands

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"reflect"
	"runtime/debug"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/cli/offline"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/wheel/deploy"
)

// isComponent reports whether wheel render reads a path as a single Component. That includes pipes, which can be read only once.
func isComponent(ctx context.Context, path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return err != nil || !info.IsDir()
	}
	encoded, err := offline.ReadJSON(ctx, path)
	var kind metav1.TypeMeta
	return err == nil && (json.Unmarshal(encoded, &kind) != nil || kind.Kind == "" || kind.Kind == "Component")
}

// newRenderer returns a renderer that appends to objects, and prints its warnings.
func newRenderer(command *cobra.Command, bench *offline.Workbench, options offline.Options, objects *[]rendered) *deploy.Renderer {
	return &deploy.Renderer{
		Bench: bench, Options: options,
		Emit: func(from string, object *unstructured.Unstructured) {
			*objects = append(*objects, rendered{from, object.Object})
		},
		Warn: func(warning string) { fmt.Fprintln(terminal.Printable(command.ErrOrStderr()), "warning:", warning) },
	}
}

// printResolutions prints the resolved versions of ranges, tags and branches to stderr.
func printResolutions(command *cobra.Command, files content.Files) {
	for _, line := range deploy.Resolutions(files) {
		fmt.Fprintln(terminal.Printable(command.ErrOrStderr()), line)
	}
}

// renderSource prints the objects of an Application, or of anything that wheel deploy accepts.
func renderSource(
	command *cobra.Command, bench *offline.Workbench, options offline.Options, source deploy.Source, files renderFiles, cluster, output string,
) error {
	sourceName := cmp.Or(source.Path, source.Chart.Name)
	if command.Flags().Changed("status") {
		if cluster != "" {
			return errors.New("--status cannot be used with --managed-cluster: set cluster in the file of --values")
		}
		return fmt.Errorf("--status needs a file with one Component, which %s is not", sourceName)
	}
	if os.Getenv("GOGC") == "" { // the command is short-lived, and nearly all parsed data becomes garbage immediately
		defer debug.SetGCPercent(debug.SetGCPercent(400))
	}
	const name = "release-name" // as in helm template
	var folder *manifestset.Folder
	var err error
	if source.Chart.Name == "" {
		folder, err = deploy.Source{Path: source.Path, Parts: source.Parts}.Read(command.Context(), name)
	}
	switch {
	case err != nil:
	case folder == nil, folder.IsChart, source.Parts != nil && folder.Files.Layout().Charts[path.Join(folder.Entry, source.Parts[0].Path)] != "":
		source.Release.Values.ValueFiles = files.chartValues()
	default:
		options.Context, err = files.context()
	}
	if err == nil && (folder == nil || !reflect.ValueOf(source.Release).IsZero()) {
		folder, err = source.Read(command.Context(), name)
	}
	if err != nil {
		return err
	}
	printResolutions(command, folder.Files)
	var objects []rendered
	renderer := newRenderer(command, bench, options, &objects)
	if source.Parts != nil {
		renderer.Part = source.Parts[0]
	}
	if cluster != "" {
		if renderer.Cluster, err = deploy.ReadCluster(command.Context(), cluster); err != nil {
			return err
		}
	}
	if err := renderer.Render(command.Context(), name, folder); err != nil {
		return err
	}
	if len(objects) == 0 {
		fmt.Fprintln(terminal.Printable(command.ErrOrStderr()), "warning:", sourceName, "renders no objects")
	}
	return printObjects(command, objects, output)
}
