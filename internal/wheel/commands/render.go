package commands

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"unicode/utf8"

	"github.com/spf13/cobra"
	goyaml "go.yaml.in/yaml/v2"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/cli/offline"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/wheel/deploy"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// fromContext is the value of --status without a file. The file may also follow the flag as a separate argument.
const fromContext = "context"

func renderCommand() *cobra.Command {
	var options offline.Options
	var release deploy.Release
	var chart deploy.RemoteChart
	var files renderFiles
	var part manifestset.Part
	var output, live, cluster, spaces string
	var hub bool
	command := &cobra.Command{
		Use:   "render [-f] PATH [--definitions DIR]",
		Short: "Print the objects of a Component, an Application, manifests, a kustomization or a chart, without a cluster",
		Example: "  wheel render application.yaml\n  wheel render ./chart -f values.yaml -f prod.yaml --set replicaCount=3\n  wheel render deploy --path overlays/prod\n" +
			"  wheel render --chart podinfo --repo https://charts.example.com --version 6.7.0 --patches patches.yaml",
		Args: func(command *cobra.Command, args []string) (err error) {
			if chart != (deploy.RemoteChart{}) {
				if chart.Name == "" || len(args) > 0 || !reflect.ValueOf(part).IsZero() {
					return errors.New("--repo, --version and the other flags of a download need --chart, and no path, --path or --values-file")
				}
				return nil
			}
			if isStatusFile := live == fromContext && files.hasFilename(); len(args) > 0 && !isStatusFile {
				if _, err := os.Stat(args[0]); err != nil && files.hasFilename() { // it may be a stray word after -f PATH
					return fmt.Errorf("%w, and not a path to render: %w", cobra.NoArgs(command, args), err)
				}
				options.Component, args = args[0], args[1:]
			} else if options.Component, err = files.takePath(); err != nil {
				return err
			}
			if live == fromContext {
				if live = ""; len(args) > 0 {
					live, args = args[0], args[1:]
				}
			}
			return cobra.NoArgs(command, args)
		},
		RunE: func(command *cobra.Command, args []string) error {
			if hub {
				return renderHub(command, options, files, output)
			}
			bench := offline.NewWorkbench(evaluate.Options{Size: 1})
			defer bench.Close()
			if spaces != "" {
				return renderSpaces(command, bench, options, spaces, cluster, output)
			}
			source := deploy.Source{Path: options.Component, Chart: chart, Release: release}
			if !reflect.ValueOf(part).IsZero() {
				source.Parts = []manifestset.Part{part}
			}
			if chart.Name != "" || !reflect.ValueOf(release).IsZero() || source.Parts != nil || cluster != "" || !isComponent(command.Context(), options.Component) {
				return renderSource(command, bench, options, source, files, cluster, output)
			}
			var err error
			if options.Context, err = files.context(); err != nil {
				return err
			}
			result, err := bench.Render(command.Context(), options)
			if err != nil {
				return err
			}
			for _, warning := range result.Warnings {
				fmt.Fprintln(terminal.Printable(command.ErrOrStderr()), "warning:", warning)
			}
			for _, waiting := range result.Waiting() {
				fmt.Fprintln(terminal.Printable(command.ErrOrStderr()), "warning:", waiting)
			}
			if command.Flags().Changed("status") {
				return printStatus(command, result, live, output)
			}
			objects := objectsOf(result)
			if err := newRenderer(command, bench, options, &objects).RenderRelease(command.Context(), result, nil); err != nil {
				return err
			}
			return printObjects(command, objects, output)
		},
	}
	command.Flags().VarP(renderFilesFlag{&files, true}, "filename", "f", "file of a Component or an Application, or a path that "+terminal.Program+" deploy accepts; after the path of a chart, a values file")
	command.Flags().StringVarP(&options.Namespace, "namespace", "n", "", `namespace of a chart, and of a Component or Application that has none (default "default")`)
	command.Flags().StringVar(&release.Name, "release-name", "", "name of the Helm release, if the path is a chart")
	command.Flags().StringVar(&options.Definitions, "definitions", "", "folder of definitions: component/<name>/*.cue, trait/<name>/*.cue, or files in KubeVela's form")
	command.Flags().Var(renderFilesFlag{&files, false}, "values", "file with values that override the definition's context: appName, clusterVersion, status, outputs, workflow, ...; and applicationParameters, sources and dependencies for from* directives. If the path is a chart, its values; later files win")
	command.Flags().StringVar(&part.Path, "path", "", "directory to render, relative to PATH, as in spec.path of a Space")
	command.Flags().StringArrayVar(&part.ValuesFiles, "values-file", nil, "entry of spec.valuesFiles of a Space, relative to PATH, such as 'optional:clusters/${name}.yaml'")
	addSetFlags(command.Flags(), &release.Values)
	addRenderingFlags(command.Flags(), &release)
	addDownloadFlags(command.Flags(), &chart)
	command.Flags().StringVar(&cluster, "managed-cluster", "", "file with the ManagedCluster to render for: it selects overrides, and has the Kubernetes version and the values of fromCluster and context.cluster")
	command.Flags().StringVar(&live, "status", "", "print isHealthy, message and exports instead, over the live objects in a file, by output name; without a file, over those in the context")
	command.Flags().Lookup("status").NoOptDefVal = fromContext
	command.Flags().StringVar(&spaces, "space", "", "file with Spaces that follow git, to render with their settings; PATH is then a checkout of the repository")
	command.Flags().BoolVar(&hub, "hub", false, "check and print the objects as a Space with target.hub applies them, in that order")
	command.Flags().StringVarP(&output, "output", "o", "yaml", "yaml or json")
	return command
}

// rendered is an object with a description of its source.
type rendered struct {
	from   string
	object map[string]any
}

func objectsOf(result *offline.Result) []rendered {
	objects := make([]rendered, 0, len(result.Objects))
	for _, object := range result.Objects {
		objects = append(objects, rendered{"output: " + object.Name, object.Object.Object})
	}
	return objects
}

// printObjects prints input for kubectl apply -f -: a stream of YAML documents, or a JSON List.
func printObjects(command *cobra.Command, objects []rendered, output string) error {
	if output != "yaml" {
		items := make([]any, 0, len(objects))
		for _, item := range objects {
			items = append(items, item.object)
		}
		return printValue(command, map[string]any{"apiVersion": "v1", "kind": "List", "items": items}, output)
	}
	out := bufio.NewWriter(command.OutOrStdout())
	for i, item := range objects {
		if i > 0 {
			fmt.Fprintln(out, "---")
		}
		text, err := marshalYAML(item.object)
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "# %s\n%s", terminal.Clean(item.from), text)
	}
	return out.Flush()
}

// marshalYAML is like yaml.Marshal, but skips the JSON round trip if that would not affect the result.
func marshalYAML(object map[string]any) ([]byte, error) {
	if isPlainJSON(object) {
		return goyaml.Marshal(object)
	}
	return yaml.Marshal(object)
}

func isPlainJSON(value any) bool {
	switch value := value.(type) {
	case map[string]any:
		for key, field := range value {
			if !utf8.ValidString(key) || !isPlainJSON(field) {
				return false
			}
		}
		return value != nil
	case []any:
		return value != nil && !slices.ContainsFunc(value, func(item any) bool { return !isPlainJSON(item) })
	case string:
		return utf8.ValidString(value)
	case nil, bool, int, int64:
		return true
	}
	return false
}

// printValue prints a value as YAML or JSON.
func printValue(command *cobra.Command, value any, output string) error {
	switch output {
	case "json":
		encoder := json.NewEncoder(command.OutOrStdout())
		encoder.SetIndent("", "  ")
		encoder.SetEscapeHTML(false)
		return encoder.Encode(value)
	case "yaml":
		content, err := yaml.Marshal(value)
		if err != nil {
			return err
		}
		_, err = command.OutOrStdout().Write(content)
		return err
	}
	return fmt.Errorf("unknown output %q: use yaml or json", output)
}

func printStatus(command *cobra.Command, result *offline.Result, file, output string) error {
	status, err := result.Status(command.Context(), file)
	if err != nil {
		return err
	}
	return printValue(command, status, output)
}
