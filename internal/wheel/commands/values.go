package commands

import (
	"errors"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"helm.sh/helm/v3/pkg/cli/values"
)

// addSetFlags adds Helm's flags for single values.
func addSetFlags(flags *pflag.FlagSet, options *values.Options) {
	flags.StringArrayVar(&options.Values, "set", nil, "value for the chart, such as image.tag=v2")
	flags.StringArrayVar(&options.StringValues, "set-string", nil, "value for the chart that is always a string")
	flags.StringArrayVar(&options.FileValues, "set-file", nil, "value for the chart from a file, such as config=app.conf")
	flags.StringArrayVar(&options.JSONValues, "set-json", nil, "value for the chart in JSON, such as ports=[80,443]")
	flags.StringArrayVar(&options.LiteralValues, "set-literal", nil, "string for the chart in which commas and backslashes have no meaning")
}

// renderFiles are the arguments of wheel render's -f and --values, in order. In Helm, both name values files, but the first -f can also be
// the path to render.
type renderFiles []renderFile

type renderFile struct {
	name       string
	isFilename bool
}

// renderFilesFlag is one of the two flags.
type renderFilesFlag struct {
	files      *renderFiles
	isFilename bool
}

func (f renderFilesFlag) String() string { return "" }
func (f renderFilesFlag) Type() string   { return "string" }

func (f renderFilesFlag) Set(name string) error {
	if name != "" || f.isFilename {
		*f.files = append(*f.files, renderFile{name, f.isFilename})
	}
	return nil
}

// takePath removes the first -f, and returns it.
func (f *renderFiles) takePath() (string, error) {
	index := slices.IndexFunc(*f, func(file renderFile) bool { return file.isFilename })
	if index < 0 {
		return "", errors.New(`required flag(s) "filename" not set: pass the path to render`)
	}
	path := (*f)[index].name
	*f = slices.Delete(*f, index, index+1)
	return path, nil
}

func (f renderFiles) hasFilename() bool {
	return slices.ContainsFunc(f, func(file renderFile) bool { return file.isFilename })
}

// chartValues splits lists at commas, as Helm does, unless a file has that name.
func (f renderFiles) chartValues() (names []string) {
	for _, file := range f {
		if _, err := os.Stat(file.name); err == nil {
			names = append(names, file.name)
		} else {
			names = append(names, strings.Split(file.name, ",")...)
		}
	}
	return names
}

// context returns the file with the context of definitions, for a path that is not a chart. The last one wins.
func (f renderFiles) context() (string, error) {
	switch {
	case f.hasFilename():
		return "", errors.New("only a chart takes values files with -f: render one path at a time, and pass a context with --values")
	case len(f) == 0:
		return "", nil
	}
	return f[len(f)-1].name, nil
}

// diffDeployCommand returns an alias for wheel deploy --dry-run.
func diffDeployCommand() *cobra.Command {
	command := deployCommand()
	command.Use = "deploy NAME (PATH | --chart CHART --version VERSION)"
	command.Short = "Show what deploying manifests, a kustomization or a Helm chart would change"
	command.Long = command.Short + ".\nIt takes the arguments of the command deploy, including Helm's flags for values.\n" + diffExitCodes
	command.Example = "  wheel diff deploy podinfo ./chart -f values.yaml -f prod.yaml --set replicaCount=3 -n shop"
	flags := command.Flags()
	_ = flags.Set("dry-run", "true") // deployCommand defines it
	flags.Lookup("output").Usage = "json or markdown; default: text"
	for _, name := range append([]string{"dry-run"}, gitFlags...) {
		flags.Lookup(name).Hidden = true
	}
	run := command.RunE
	command.RunE = func(command *cobra.Command, args []string) error {
		if isDryRun, _ := flags.GetBool("dry-run"); !isDryRun {
			return asDiffError(errors.New("a diff is always a dry run: remove --dry-run=false"))
		}
		return run(command, args)
	}
	return command
}
