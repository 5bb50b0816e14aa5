package peerimport

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

const (
	groupArgo  = "argoproj.io"
	groupFleet = "fleet.cattle.io"
	// bootstrapFile marks the directory of a cluster that flux bootstrap has set up.
	bootstrapFile = "flux-system/gotk-sync.yaml"
)

const mentionsVersion = `apiVersion["']?\s*:\s*["']?`

// These choose the files to parse.
var (
	mentionsFlux     = regexp.MustCompile(mentionsVersion + `(\w+\.(toolkit|extensions)\.fluxcd\.io|fluxcd\.controlplane\.io)\\?/`)
	mentionsArgo     = regexp.MustCompile(mentionsVersion + `argoproj\.io\\?/`)
	mentionsArgoKind = regexp.MustCompile(`\bkind["']?\s*:\s*["']?(Application|ApplicationSet|AppProject)\b`)
	mentionsFleet    = regexp.MustCompile(mentionsVersion + `fleet\.cattle\.io\\?/`)
	mentionsPath     = regexp.MustCompile(`\bpath: *["']?([\w./-]+)`)
)

// searchable lets patterns match the ASCII characters of UTF-16, which PowerShell writes.
func searchable(text string) string { return strings.ReplaceAll(text, "\x00", "") }

func hasArgo(text string) bool {
	text = searchable(text)
	return strings.Contains(text, groupArgo) && mentionsArgo.MatchString(text) && mentionsArgoKind.MatchString(text)
}

func hasFleet(text string) bool {
	text = searchable(text)
	return strings.Contains(text, groupFleet) && mentionsFleet.MatchString(text)
}

// Recognizes reports whether a file is a fleet.yaml, or has objects that Convert reads.
func Recognizes(name, text string) bool {
	text = searchable(text)
	return isFleetFile(name) || strings.Contains(text, "fluxcd.") && mentionsFlux.MatchString(text) || hasArgo(text) || hasFleet(text)
}

func (o object) isFlux() bool {
	return strings.HasSuffix(o.group, ".fluxcd.io") || o.group == "fluxcd.controlplane.io"
}

// isToolConfig reports whether an object configures one of the tools, so that no Space should deliver it.
func (o object) isToolConfig() bool {
	return o.isFlux() || o.group == groupFleet || o.group == groupArgo && slices.Contains([]string{kindApplication, kindApplicationSet, "AppProject"}, o.kind)
}

type entryType int

const (
	entryBootstrap entryType = iota
	entryKustomization
	entryChart
	entryFile
)

// entry is a starting point for reading: a path that no kustomization includes. An object that is read earlier may turn
// out to deliver it.
type entry struct {
	typ entryType
	// path is a file or a directory, and file the one that a build of it reads.
	path, file string
	// hasOnlyFlux is set if it declares nothing for another tool.
	hasOnlyFlux bool
	rank        int
}

// Entry ranks, in reading order. rankNamed is for paths that another object refers to.
const (
	rankBootstrap = iota
	rankOfCluster
	rankOther
	rankNamed
)

// readInputs reads files as they are, and searches directories.
func (c *converter) readInputs(ctx context.Context) error {
	var entries []entry
	for _, input := range c.Inputs {
		name, isInside := c.repository.relative(input.Path)
		switch {
		case !isInside && (input.IsDir || isFleetFile(input.Path)):
			return fmt.Errorf("%s is outside the repository %s: import one repository at a time", input.Path, c.repository.dir)
		case input.IsDir:
			entries = append(entries, c.search(name)...)
		case isFleetFile(input.Path):
			c.fleet.files = appendNew(c.fleet.files, name)
		case isInside:
			c.used[name] = true
			c.readFile(ctx, name, input.Text, c.clusterOf(name, false))
		default:
			c.readFile(ctx, input.Path, input.Text, c.LocalCluster)
		}
	}
	hasFluxRoot := false
	for _, e := range entries {
		for _, name := range sortedKeys(c.flux) { // a waiting Kustomization may deliver this entry
			c.flux[name].run(ctx, e.rank == rankNamed || e.rank == rankOther && hasFluxRoot)
		}
		isFollowed := func(dir string) bool { return isWithin(e.path, dir) && dir != "." && c.kustomizationIn(dir) != "" }
		switch {
		case c.used[e.file]:
		case e.typ != entryBootstrap && (e.hasOnlyFlux && hasFluxRoot && !isClusterPath(e.path) || slices.ContainsFunc(slices.Collect(maps.Keys(c.followed)), isFollowed)):
			c.add(&origin{kind: kindPath, name: e.path, skipped: "nothing that is converted refers to it. To convert it all the same, pass its path"})
		default:
			before := len(c.result.origins)
			c.readEntry(ctx, e)
			hasFluxRoot = hasFluxRoot || e.rank <= rankOfCluster && slices.ContainsFunc(c.result.origins[before:], func(o *origin) bool { return o.kind == kindKustomization })
		}
	}
	return ctx.Err()
}

// search returns the entries of a directory. Entries that are likely to deliver others come first.
func (c *converter) search(dir string) []entry {
	texts, included, charts := map[string]string{}, map[string][]string{}, map[string]bool{}
	var entries []entry
	var names []string
	for _, name := range c.repository.filesUnder(dir) {
		isHidden := strings.Contains("/"+relativeTo(dir, name), "/.")
		if isHidden || !content.IsManifestName(name) && !isKustomizationName(name) {
			continue
		}
		text, err := c.repository.read(name)
		if err != nil {
			c.add(&origin{kind: kindPath, name: name, skipped: fmt.Sprintf("it cannot be read: %v", err)})
			continue
		}
		names = append(names, name)
		switch k := readKustomization(name, text); {
		case isFleetFile(name) && !Recognizes("", text) && !strings.Contains("\n"+text, "\nkind:"):
			c.fleet.files = appendNew(c.fleet.files, name)
		case path.Base(name) == content.ChartFile:
			charts[path.Dir(name)] = true
		case k != nil && strings.HasPrefix(k.APIVersion, "kustomize.config.k8s.io/"):
			included[path.Dir(name)] = includedBy(path.Dir(name), k)
			if k.Kind != types.ComponentKind {
				entries = append(entries, entry{typ: entryKustomization, path: path.Dir(name), file: name})
			}
		case Recognizes("", text):
			texts[name] = text
		}
		if cluster, isBootstrap := strings.CutSuffix("/"+name, "/"+bootstrapFile); isBootstrap {
			entries = append(entries, entry{typ: entryBootstrap, path: path.Clean("./" + cluster), file: name})
		}
	}
	isIncluded := map[string]bool{}
	for _, paths := range included {
		for _, name := range paths {
			isIncluded[name] = true
		}
	}
	entries = slices.DeleteFunc(entries, func(e entry) bool { return e.typ == entryKustomization && isIncluded[e.path] && e.path != dir })
	for _, name := range names {
		chart := outermost(charts, name)
		switch found := (entry{typ: entryChart, path: chart, file: path.Join(chart, content.ChartFile)}); {
		case texts[name] == "" || isIncluded[name]:
		case chart == "":
			entries = append(entries, entry{typ: entryFile, path: name, file: name, hasOnlyFlux: isOnlyFlux(texts[name])})
		case isWithin(name, path.Join(chart, "templates")) && hasArgo(texts[name]):
			entries = appendNew(entries, found)
		}
	}
	var kept []entry
	for _, e := range entries {
		if e.typ == entryKustomization {
			text := c.declarations(e.path, included, map[string]bool{})
			if e.hasOnlyFlux = isOnlyFlux(text); !Recognizes("", text) {
				continue
			}
		}
		kept = append(kept, e)
	}
	return sortEntries(kept, texts)
}

func isOnlyFlux(text string) bool { return !hasArgo(text) && !hasFleet(text) }

// includedBy returns the files and directories that a kustomization reads objects or patches from.
func includedBy(dir string, k *types.Kustomization) (paths []string) {
	names := slices.Concat(k.Resources, k.Components, k.Transformers, k.Generators)
	//lint:ignore SA1019 kustomize still reads the field
	for _, patch := range slices.Concat(k.Patches, k.PatchesJson6902) {
		names = append(names, patch.Path)
	}
	//lint:ignore SA1019 kustomize still reads the field
	for _, patch := range k.PatchesStrategicMerge {
		names = append(names, string(patch))
	}
	for _, name := range names {
		if name != "" {
			paths = append(paths, path.Join(dir, name))
		}
	}
	return paths
}

// declarations returns the texts of the tools' files that a path includes, directly or not.
func (c *converter) declarations(name string, included map[string][]string, seen map[string]bool) string {
	if seen[name] {
		return ""
	}
	seen[name] = true
	paths, isKnown := included[name]
	if file := c.kustomizationIn(name); !isKnown && file != "" { // it is outside the directory that is searched
		text, _ := c.repository.read(file) // the build reports it
		if k := readKustomization(file, text); k != nil {
			paths = includedBy(name, k)
		}
	}
	var all strings.Builder
	if text, err := c.repository.read(name); err == nil && Recognizes("", text) {
		all.WriteString(text + "\n")
	}
	for _, inner := range paths {
		all.WriteString(c.declarations(inner, included, seen))
	}
	return all.String()
}

func outermost(dirs map[string]bool, name string) (found string) {
	for dir := path.Dir(name); dir != name; name, dir = dir, path.Dir(dir) {
		if dirs[dir] {
			found = dir
		}
	}
	return found
}

func sortEntries(entries []entry, texts map[string]string) []entry {
	isNamed := map[string]bool{}
	// Flux's own settings name the cluster's directory, and are delivered from there.
	for name, text := range texts {
		for _, match := range mentionsPath.FindAllStringSubmatch(text, -1) {
			if dir, err := inRepository(match[1]); err == nil && !isWithin(name, dir) && (isClusterPath(name) || !isClusterPath(dir)) {
				isNamed[dir] = true
			}
		}
	}
	rank := func(e entry) int {
		switch {
		case e.typ == entryBootstrap:
			return rankBootstrap
		case isNamed[e.path] || outermost(isNamed, e.path) != "":
			return rankNamed
		case isClusterPath(e.path):
			return rankOfCluster
		}
		return rankOther
	}
	for i := range entries {
		entries[i].rank = rank(entries[i])
	}
	slices.SortFunc(entries, func(a, b entry) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(strings.Count(a.file, "/"), strings.Count(b.file, "/")), cmp.Compare(a.path, b.path))
	})
	return entries
}

// isClusterPath reports whether a path is in a conventional directory for a cluster's bootstrap objects.
func isClusterPath(name string) bool {
	return slices.ContainsFunc(strings.Split(name, "/"), func(element string) bool { return element == "clusters" || element == "cluster" })
}

// clusterOf returns the cluster for a path such as clusters/prod/apps.yaml. With isWhole, the whole path is the
// cluster's directory.
func (c *converter) clusterOf(name string, isWhole bool) string {
	_, rest, found := strings.Cut("/"+name, "/clusters/")
	first, _, isDeeper := strings.Cut(rest, "/")
	switch {
	case found && isWhole:
		return c.cluster(strings.ReplaceAll(rest, "/", "-"))
	case found && (isDeeper || c.repository.isDir(name)):
		return c.cluster(first)
	case isWhole && name != "." && path.Base(name) != "cluster":
		return c.cluster(path.Base(name))
	}
	return c.LocalCluster
}

func (c *converter) readEntry(ctx context.Context, e entry) {
	var objects []object
	var err error
	switch e.typ {
	case entryFile:
		c.readFile(ctx, e.path, c.repository.cache[e.path], c.clusterOf(e.path, false))
		return
	case entryChart:
		delete(c.unused, "--values")
		if objects, err = c.renderChart(ctx, e.path, path.Base(e.path), "argocd", c.Values); err != nil {
			err = fmt.Errorf("%w; if it needs values, pass them with --values", err)
		}
	default:
		var output *built
		git := changev1alpha1.GitSource{Directory: e.path, Build: &changev1alpha1.GitBuild{Kustomize: &changev1alpha1.GitKustomize{}}}
		if output, err = c.build(ctx, git); err == nil {
			objects = output.objects
		}
	}
	switch {
	case err != nil:
		c.add(&origin{kind: kindPath, name: e.path}).gap("%v", err)
	case e.typ == entryBootstrap || slices.ContainsFunc(objects, func(obj object) bool { return syncs(obj, e.path) }):
		c.fluxOn(c.clusterOf(e.path, true)).bootstrap(ctx, e.path, objects)
	default:
		c.readLoose(ctx, e.path, objects, c.clusterOf(e.path, false))
	}
}

func (c *converter) readFile(ctx context.Context, name, text, cluster string) {
	objects, err := parse(name, text)
	if err != nil {
		c.add(&origin{kind: kindPath, name: name}).gap("%v", err)
		return
	}
	c.readLoose(ctx, name, objects, cluster)
}

// readLoose reads objects that no tool delivers.
func (c *converter) readLoose(ctx context.Context, location string, objects []object, cluster string) {
	var others []string
	for _, obj := range objects {
		if !obj.isToolConfig() {
			others = append(others, obj.kind+" "+obj.name)
		}
	}
	if len(others) > 0 && len(others) < len(objects) {
		c.add(&origin{kind: kindPath, name: location, skipped: "no tool delivers these objects in it, and so no Space does: " + manifestset.Enumerate(others)})
	}
	c.readObjects(ctx, objects, cluster, nil)
	if flux := c.flux[cluster]; flux != nil {
		flux.run(ctx, false)
	}
}

// readObjects passes objects to their readers. parent delivers them, and may be nil.
func (c *converter) readObjects(ctx context.Context, objects []object, cluster string, parent *origin) {
	hasFlux := c.flux[cluster] != nil || slices.ContainsFunc(objects, object.isFlux)
	var argo []object
	for _, obj := range objects {
		switch {
		case obj.group == "" && (obj.kind == "ConfigMap" || obj.kind == "Secret"):
			if hasFlux || parent == nil {
				c.fluxOn(cluster).addData(obj)
			}
		case !obj.isToolConfig():
		case otherKinds[obj.kind] != "":
			if o := c.declare(obj, cluster, parent); o != nil {
				o.gap("it has no equivalent in a Space: %s", otherKinds[obj.kind])
			}
		case obj.isFlux():
			c.fluxOn(cluster).add(obj, parent)
		case obj.group == groupArgo:
			argo = append(argo, obj)
		default:
			c.addFleetObject(obj, cluster, parent)
		}
	}
	c.readArgo(ctx, argo, cluster, parent)
}
