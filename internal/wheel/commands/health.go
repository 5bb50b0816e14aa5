package commands

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/component/assessment"
)

// objectHealth is an element of the output of wheel health.
type objectHealth struct {
	Kind    string           `json:"kind"`
	Name    string           `json:"name"`
	State   assessment.State `json:"state"`
	Message string           `json:"message"`
}

func healthCommand() *cobra.Command {
	var files, ruleFiles []string
	var output string
	command := &cobra.Command{
		Use:   "health [-f] FILE... [--rules FILE]",
		Short: "Assess the health of objects in files, as the agent does, without a cluster",
		Long: "Assess the health of objects in files, as the agent does, without a cluster. A file holds YAML documents, JSON, or a List.\n" +
			"The exit code is 0 if all objects are healthy, 1 if one is not, and 2 if the input cannot be read.",
		Example: "  kubectl get deployments,certificates -o yaml | " + terminal.Program + " health -f -\n" +
			"  " + terminal.Program + " health -f database.yaml --rules rules.yaml -o json",
		RunE: func(command *cobra.Command, args []string) error {
			allHealthy, err := printHealth(command, slices.Concat(files, args), ruleFiles, output)
			switch {
			case err != nil:
				return &exitError{code: exitUnknown, err: err}
			case !allHealthy:
				return &exitError{code: exitNotHealthy}
			}
			return nil
		},
	}
	command.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return &exitError{code: exitUnknown, err: err} })
	command.Flags().StringArrayVarP(&files, "filename", "f", nil, "file of objects with their status, or - for standard input; can be repeated")
	command.Flags().StringArrayVar(&ruleFiles, "rules", nil, "file with a list of health rules, or with a map that has the key healthRules; can be repeated")
	command.Flags().StringVarP(&output, "output", "o", "", "json or yaml (default: a table)")
	return command
}

func printHealth(command *cobra.Command, files, ruleFiles []string, output string) (allHealthy bool, err error) {
	if len(files) == 0 {
		return false, errors.New("no input: name a file with -f, or use -f - for standard input")
	}
	if !slices.Contains([]string{"", "json", "yaml"}, output) {
		return false, fmt.Errorf("unknown output %q: use json or yaml, or omit it for a table", output)
	}
	rules, err := readHealthRules(command.Context(), ruleFiles)
	if err != nil {
		return false, err
	}
	objects, err := readLiveObjects(command.Context(), command.InOrStdin(), files)
	if err != nil {
		return false, err
	}
	allHealthy = true
	results, rows := make([]objectHealth, 0, len(objects)), [][]string{{"OBJECT", "STATE", "MESSAGE"}}
	for _, live := range objects {
		result := rules.Assess(live)
		allHealthy = allHealthy && result.State == assessment.Healthy
		results = append(results, objectHealth{Kind: live.GetKind(), Name: live.GetName(), State: result.State, Message: result.Message})
		rows = append(rows, []string{terminal.Clean(object.KeyOf(live).String()), string(result.State), terminal.Clean(result.Message)})
	}
	if output == "" {
		return allHealthy, terminal.Table(command.OutOrStdout(), rows)
	}
	return allHealthy, printValue(command, results, output)
}
