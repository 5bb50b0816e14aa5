package commands

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"wheelwright.dev/wheelwright/internal/wheel/deploy"
)

// gitFlags are the names of the flags that addGitFlags adds.
var gitFlags = []string{"git", "path", "branch", "semver", "tag-prefix", "git-secret", "dependency-secret", "git-values", "poll"}

func addGitFlags(command *cobra.Command, git *deploy.Git) {
	flags := command.Flags()
	flags.StringVar(&git.Repo, "git", "", "URL of a git repository for the hub to follow; the other settings default to those of the last run")
	flags.StringVar(&git.Directory, "path", "", "with --git, directory in the repository; default: its root")
	flags.StringVar(&git.Branch, "branch", "", "with --git, branch to follow; default: the repository's default branch")
	flags.StringVar(&git.Semver, "semver", "", "with --git, follow the highest tag in a range such as 1.x")
	flags.StringVar(&git.TagPrefix, "tag-prefix", "", "with --semver, text before the version in each tag, such as shop/")
	flags.StringVar(&git.Secret, "git-secret", "", "with --git, Secret on the hub with read-only credentials")
	flags.StringArrayVar(&git.DependencySecrets, "dependency-secret", nil, `with --git, Secret on the hub for the charts and bases at or below an address, as URL=SECRET, or "" for none`)
	flags.StringSliceVar(&git.ValuesFiles, "git-values", nil, "with --git, values file for a chart, relative to the root of the repository")
	flags.DurationVar(&git.Poll, "poll", 0, "with --git, interval between checks for new commits; default: 1m")
	command.MarkFlagsMutuallyExclusive("branch", "semver")
}

// useGit makes the deployment follow git if --git is set, and refuses flags that would be ignored.
func (o *deployOptions) useGit(command *cobra.Command) error {
	if o.git.Repo == "" {
		for _, name := range gitFlags {
			if command.Flags().Changed(name) {
				return fmt.Errorf("--%s needs the URL of a repository in --git", name)
			}
		}
		return nil
	}
	if o.source.Path != "" || o.source.Chart != (deploy.RemoteChart{}) {
		return errors.New("--git cannot be combined with a local path or --chart and its flags: name the directory with --path, and credentials with --git-secret")
	}
	o.git.Release, o.git.Changed, o.deployment.Git = o.source.Release, command.Flags().Changed, &o.git
	return nil
}
