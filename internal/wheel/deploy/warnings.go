package deploy

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/ignore"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/packages/mask"
)

// StoredOnly begins a line about files that a package has and that no cluster gets. "Not delivered" is for files that are not uploaded.
const StoredOnly = "Stored on the hub, but not applied to clusters: "

// safeHiddenFiles hold only patterns, names or nothing.
var safeHiddenFiles = []string{".gitignore", ".gitattributes", ".gitkeep", ignore.HelmIgnore, content.IgnoreFile, content.ExecutablesFile}

// Warnings names the files of a folder that the user may not want on the hub. location is where it was read from, or empty.
func Warnings(folder *manifestset.Folder, location string) []string {
	// onDisk returns a file's path as the user knows it.
	onDisk := func(name string) string {
		if folder.IsChart {
			return strings.TrimPrefix(name, folder.Entry+"/")
		}
		return name
	}
	var hidden, ignored, secrets []string
	layout, git := folder.Files.Layout(), newGitIgnore(location)
	for _, name := range folder.Files.Paths() {
		isInChart := layout.Roles[name] == content.RoleChart
		isDependency := isInChart && path.Base(path.Dir(name)) == "charts" && path.Ext(name) == ".tgz" || path.Base(name) == "Chart.lock"
		switch {
		case !isInChart && !folder.IsPackage, isDependency, slices.Contains(safeHiddenFiles, path.Base(name)): // other files are there because they are used
		case strings.Contains("/"+name, "/."):
			hidden = append(hidden, onDisk(name))
		case git.ignores(onDisk(name)):
			ignored = append(ignored, onDisk(name))
		}
	}
	for _, name := range mask.SecretFiles(folder.Files) {
		secrets = append(secrets, onDisk(name))
	}
	advice := "list them in the chart's " + ignore.HelmIgnore
	if folder.IsPackage {
		advice = "move them out of the folder"
	}
	var warnings []string
	if len(hidden) > 0 {
		warnings = append(warnings, fmt.Sprintf("hidden files are stored on the hub: %s. If they are private, %s", manifestset.Enumerate(hidden), advice))
	}
	if len(ignored) > 0 {
		warnings = append(warnings, fmt.Sprintf("files that git ignores are stored on the hub: %s. If they are private, %s", manifestset.Enumerate(ignored), advice))
	}
	return append(warnings, secretWarnings(secrets)...)
}

func secretWarnings(files []string) []string {
	if len(files) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the Secret data in %s is stored unencrypted, for everyone who can read the package or its Application. "+
		"Create the Secret on the hub instead, and deliver it with %s deploy --secret NAME, or with spec.secrets of the Space", manifestset.Enumerate(files), terminal.Program)}
}
