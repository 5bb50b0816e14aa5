package commands

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/internal/preview"
	"wheelwright.dev/wheelwright/internal/preview/checkout"
	"wheelwright.dev/wheelwright/internal/wheel/deploy"
)

// gitDiff has the flags of wheel diff --git.
type gitDiff struct{ dir, repo, branch string }

// addGit adds --git, which replaces the command's other inputs.
func (o *diffOptions) addGit(command *cobra.Command) {
	g, flags := &gitDiff{}, command.Flags()
	flags.StringVar(&g.dir, "git", "", "git checkout to preview for all Spaces that follow its repository, in all namespaces or those of --namespace A,B")
	flags.StringVar(&g.repo, "repo", "", "with --git, URL of the repository as the Spaces have it; default: the remotes of the checkout")
	flags.StringVar(&g.branch, "branch", "", "with --git, target branch of the pull request: leaves out the Spaces that follow another one, or tags")
	_ = command.MarkFlagDirname("git") // it is defined above
	command.Use = strings.Replace(command.Use, "-f FILE", "(-f FILE | --git DIR)", 1)
	command.Example += "\n  wheel diff --git . --branch main -o markdown"
	run := command.RunE
	command.RunE = func(command *cobra.Command, args []string) error {
		switch {
		case flags.Changed("git"):
			return asDiffError(g.run(command, o))
		case flags.Changed("repo"), flags.Changed("branch"):
			return asDiffError(errors.New("--repo and --branch need --git"))
		}
		return run(command, args)
	}
}

func (g *gitDiff) run(command *cobra.Command, o *diffOptions) error {
	flags := command.Flags()
	for _, name := range []string{"filename", "live"} {
		if flags.Changed(name) {
			return fmt.Errorf("--git cannot be combined with --%s", name)
		}
	}
	for _, name := range []string{"git", "repo", "branch"} {
		if flags.Changed(name) && flags.Lookup(name).Value.String() == "" { // for example, from an unset CI variable
			return fmt.Errorf("--%s is empty", name)
		}
	}
	if err := checkDiffOutput(o.output); err != nil {
		return err
	}
	opened, err := checkout.Open(command.Context(), g.dir)
	if err != nil {
		return err
	}
	defer opened.Close()
	access, closeAccess := deploy.CallerAccess()
	defer closeAccess()
	options := preview.GitOptions{Checkout: opened, Repositories: opened.Remotes, Branch: strings.TrimPrefix(g.branch, "refs/heads/"), Access: access}
	if g.repo != "" {
		options.Repositories = []string{g.repo}
	} else if len(opened.Remotes) == 0 {
		return fmt.Errorf("the checkout in %s has no remote: pass the URL that the Spaces follow as --repo", g.dir)
	}
	if flags.Changed("namespace") {
		options.Namespaces = strings.FieldsFunc(o.namespace, func(r rune) bool { return r == ',' || r == ' ' })
	} else if o.namespace != flags.Lookup("namespace").DefValue { // set from the kubeconfig context
		options.Fallback = o.namespace
	}
	return o.show(command, func(ctx context.Context, differ *preview.Differ, hub packages.Hub) (*preview.Report, error) {
		return differ.Git(ctx, hub.Client, options)
	})
}
