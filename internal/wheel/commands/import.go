package commands

import (
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/platform/yamlstream"
	"wheelwright.dev/wheelwright/internal/wheel/velaimport"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func importCommand() *cobra.Command {
	var localCluster string
	var peers, defaults peerImport
	command := &cobra.Command{
		Use:   "import PATH|-...",
		Short: "Convert from Flux, Argo CD, Fleet or KubeVela, and list what cannot be converted",
		Long: "Convert the objects of Flux or Argo CD, and the fleet.yaml files of Rancher Fleet, to Spaces that follow the same repository. PATH is a\n" +
			"directory or a file of a checkout. The report ends with the steps that hand over what is running. Nothing is downloaded.\n\n" +
			"Files with KubeVela Applications, and the Policy and Workflow objects that they refer to, are converted to Applications.\n\n" +
			"The result is printed as YAML. What cannot be converted is listed with its nearest equivalent; its Space or Application is then\n" +
			"paused, and the exit code is 1.",
		Example: "  wheel import . --to spaces\n  wheel import clusters/production --cluster production=prod-eu > spaces.yaml",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(command *cobra.Command, files []string) error {
			if len(validation.IsDNS1123Label(localCluster)) > 0 {
				return fmt.Errorf("--local-cluster %q is not the name of a ManagedCluster", localCluster)
			}
			inputs, err := readImportInputs(command.InOrStdin(), files)
			if err != nil {
				return err
			}
			if isForPeers(inputs) {
				return peers.run(command, inputs, localCluster)
			}
			if !reflect.DeepEqual(peers, defaults) {
				return errors.New("all flags but --local-cluster need an input with objects of Flux, Argo CD or Fleet, and none of KubeVela")
			}
			var input []yamlstream.Document
			for _, file := range inputs {
				documents, err := readImport(file.Path, file.Text)
				if err != nil {
					return err
				}
				input = append(input, documents...)
			}
			return printConverted(command.OutOrStdout(), command.ErrOrStderr(), velaimport.Convert(input, localCluster))
		},
	}
	command.Flags().StringVar(&localCluster, "local-cluster", "local-cluster", "ManagedCluster that KubeVela calls local, or that Flux or Argo CD runs on")
	peers.addFlags(command)
	defaults = peers
	return command
}

func readImport(name, text string) ([]yamlstream.Document, error) {
	documents, err := yamlstream.Read(strings.NewReader(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	for i := range documents {
		if documents[i].Err != nil {
			documents[i].Err = fmt.Errorf("%s: %w", name, documents[i].Err)
		}
	}
	return documents, nil
}

// printConverted writes the Applications to out, and the result for each object to report.
func printConverted(out, report io.Writer, results []velaimport.Result) error {
	reportf := func(format string, args ...any) { fmt.Fprintln(report, terminal.Clean(fmt.Sprintf(format, args...))) }
	complete, incomplete := 0, 0
	for _, result := range results {
		switch {
		case result.Err != nil && result.Object == "":
			incomplete++
			reportf("%v", result.Err)
		case result.Err != nil:
			incomplete++
			reportf("%s: failed: %v", result.Object, result.Err)
			continue
		case len(result.Applications) == 0:
			reportf("%s: skipped", result.Object)
		case len(result.Gaps) > 0:
			incomplete++
			reportf("%s: partly converted, and paused", result.Object)
		default:
			complete++
			reportf("%s: converted", result.Object)
		}
		for _, gap := range result.Gaps {
			fmt.Fprintln(report, "  not converted:", terminal.Clean(gap))
		}
		for _, note := range result.Notes {
			fmt.Fprintln(report, "  note:", terminal.Clean(note))
		}
		for _, app := range result.Applications {
			if err := printApplication(out, app, result.Gaps); err != nil {
				return err
			}
		}
	}
	switch {
	case incomplete > 0:
		return fmt.Errorf("%d of %d objects were not converted completely", incomplete, complete+incomplete)
	case complete == 0:
		return errors.New("the input has no Application of core.oam.dev")
	}
	return nil
}

func printApplication(out io.Writer, app *corev1alpha1.Application, gaps []string) error {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(app)
	if err != nil {
		return fmt.Errorf("encoding Application %s: %w", app.Name, err)
	}
	delete(content, "status")
	unstructured.RemoveNestedField(content, "metadata", "creationTimestamp")
	text, err := yaml.Marshal(content)
	if err != nil {
		return fmt.Errorf("encoding Application %s: %w", app.Name, err)
	}
	head := "---\n"
	for _, gap := range gaps {
		head += "# Not converted: " + terminal.Clean(gap) + "\n"
	}
	_, err = io.WriteString(out, head+string(text))
	return err
}
