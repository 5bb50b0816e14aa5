package peerimport

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// handoverCommands are formats of the commands for one kind. They take the name and the namespace.
type handoverCommands struct{ suspend, remove []string }

var commandsByKind = map[string]handoverCommands{
	kindKustomization: {
		suspend: []string{"flux suspend kustomization %[1]s -n %[2]s"},
		remove: []string{
			`kubectl patch kustomizations.kustomize.toolkit.fluxcd.io %[1]s -n %[2]s --type merge -p '{"spec":{"suspend":true,"prune":false}}' && ` +
				"kubectl delete kustomizations.kustomize.toolkit.fluxcd.io %[1]s -n %[2]s",
		},
	},
	// Flux does not uninstall the release of a HelmRelease that is suspended.
	kindHelmRelease: {
		suspend: []string{"flux suspend helmrelease %[1]s -n %[2]s"},
		remove: []string{
			`kubectl patch helmreleases.helm.toolkit.fluxcd.io %[1]s -n %[2]s --type merge -p '{"spec":{"suspend":true}}' && ` +
				"kubectl delete helmreleases.helm.toolkit.fluxcd.io %[1]s -n %[2]s",
		},
	},
	kindApplication: {
		suspend: []string{`kubectl patch applications.argoproj.io %[1]s -n %[2]s --type merge -p '{"spec":{"syncPolicy":{"automated":null}}}'`},
		remove: []string{
			`kubectl patch applications.argoproj.io %[1]s -n %[2]s --type merge -p '{"metadata":{"finalizers":null}}' && kubectl delete applications.argoproj.io %[1]s -n %[2]s`,
		},
	},
	// An ApplicationSet would undo an edit of its Applications, so its template is edited too.
	kindApplicationSet: {
		suspend: []string{`kubectl patch applicationsets.argoproj.io %[1]s -n %[2]s --type merge -p '{"spec":{"template":{"spec":{"syncPolicy":{"automated":null}}}}}'`},
		remove:  []string{"kubectl delete applicationsets.argoproj.io %[1]s -n %[2]s --cascade=orphan"},
	},
	// A GitRepo that is paused no longer passes keepResources on to its clusters.
	kindGitRepo: {
		suspend: []string{
			`kubectl patch gitrepos.fleet.cattle.io %[1]s -n %[2]s --type merge -p '{"spec":{"keepResources":true}}'`,
			"# Repeat until each line ends with true:",
			"kubectl get bundledeployments.fleet.cattle.io -A -l fleet.cattle.io/repo-name=%[1]s,fleet.cattle.io/bundle-namespace=%[2]s --no-headers " +
				"-o custom-columns=:.metadata.name,:.spec.options.keepResources",
			`kubectl patch gitrepos.fleet.cattle.io %[1]s -n %[2]s --type merge -p '{"spec":{"paused":true}}'`,
		},
		remove: []string{"kubectl delete gitrepos.fleet.cattle.io %[1]s -n %[2]s"},
	},
}

// Handover returns the steps that move running workloads to the Spaces. apply is the command that applies the result.
func (r *Result) Handover(apply string) []string {
	var objects []*origin
	for _, o := range r.origins {
		for creator := o; len(o.deliveries) > 0 && creator != nil; creator = creator.parent {
			if _, isManaged := commandsByKind[creator.kind]; isManaged && !slices.Contains(objects, creator) {
				objects = append(objects, creator)
			}
		}
	}
	if len(objects) == 0 {
		return nil
	}
	// Parents come first, because they would revert changes to their children.
	slices.SortStableFunc(objects, func(a, b *origin) int {
		return cmp.Or(cmp.Compare(a.cluster, b.cluster), cmp.Compare(a.depth(), b.depth()))
	})
	lines := slices.Concat(
		[]string{
			"To hand over what is running:",
			"1. Compare. Give the agents permissions for the objects, run this import with --paused, and then on the hub:",
			"    " + apply,
			"    wheel diff --live --context CLUSTER -A   # for each cluster",
			"2. Suspend the previous tool. Begin with any object that applies these and is not listed, such as the Kustomization flux-system.",
			"   Commands after # are for objects that are not converted completely.",
		},
		commandsFor(objects, func(o *origin) ([]string, bool) { return commandsByKind[o.kind].suspend, o.anyIsReplaced() }),
		[]string{"3. Adopt. Run this import without --paused, and then on the hub:", "    " + apply, "    wheel get space -A   # until all are healthy"},
		[]string{"4. Delete the previous tool's objects without pruning. Only then remove their files from git."},
		commandsFor(objects, func(o *origin) ([]string, bool) { return commandsByKind[o.kind].remove, o.isReplaced() }),
	)
	for i := range lines {
		lines[i] = oneLine(lines[i])
	}
	return lines
}

func (o *origin) depth() int {
	if o.parent == nil {
		return 0
	}
	return o.parent.depth() + 1
}

// isReplaced reports whether Spaces fully replace an object. Its children have their own steps, except for bundles.
func (o *origin) isReplaced() bool {
	return len(o.allGaps()) == 0 && !slices.ContainsFunc(o.children, func(child *origin) bool { return child.kind == kindBundle && !child.isReplaced() })
}

// anyIsReplaced reports whether an object must be suspended, because it or a descendant is replaced.
func (o *origin) anyIsReplaced() bool {
	return o.isReplaced() || slices.ContainsFunc(o.children, func(child *origin) bool { return child.hasSpaces() && child.anyIsReplaced() })
}

func commandsFor(objects []*origin, commands func(*origin) (formats []string, isDue bool)) (lines []string) {
	for i, o := range objects {
		if i == 0 || objects[i-1].cluster != o.cluster {
			lines = append(lines, "   On "+o.cluster+":")
		}
		formats, isDue := commands(o)
		prefix := "    "
		switch {
		case o.isAssumed:
			lines = append(lines, prefix+"# Replace GITREPO and the namespace with those of your GitRepo:")
		case placeholders.MatchString(o.name):
			lines = append(lines, prefix+"# For each cluster, with its values in the name:")
		}
		if !isDue {
			prefix += "# "
		}
		for _, format := range formats {
			if strings.Contains(format, "%[") {
				format = fmt.Sprintf(format, quoted(readable(o.name)), quoted(o.namespace))
			}
			lines = append(lines, prefix+format)
		}
	}
	return lines
}

var shellSafe = regexp.MustCompile(`^\w[\w.-]*$`)

// quoted keeps a name from the repository from being run when the line is pasted into a shell.
func quoted(name string) string {
	if shellSafe.MatchString(name) {
		return name
	}
	return "'" + strings.ReplaceAll(strings.TrimLeft(name, "-"), "'", `'\''`) + "'"
}
