package peerimport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

func isFleetFile(name string) bool {
	return path.Base(name) == "fleet.yaml" || path.Base(name) == "fleet.yml"
}

type fleetTarget struct {
	Name, ClusterName field[string]
	ClusterSelector   field[metav1.LabelSelector]
}

type gitRepo struct {
	header
	Spec struct {
		Repo, Branch, Revision, ClientSecretName, PollingInterval, TargetNamespace, ServiceAccount field[string]
		Paused                                                                                     field[bool]
		Paths                                                                                      field[[]string]
		Targets                                                                                    field[[]fleetTarget]
	}
}

type fleetFile struct {
	bundleOptions
	Name      field[string]
	Paused    field[bool]
	Labels    field[map[string]string]
	DependsOn field[[]struct {
		Name     string
		Selector *metav1.LabelSelector
	}]
	TargetCustomizations field[[]customization]
}

type customization struct {
	fleetTarget
	bundleOptions
	DoNotDeploy field[bool]
}

// fleetReader collects Fleet's files and objects. Bundles are converted last, when their GitRepos are known.
type fleetReader struct {
	files   []string
	repos   []*fleetRepo
	bundles []*bundle
}

// fleetRepo is a converted GitRepo, or an assumed one if the input has none.
type fleetRepo struct {
	*origin
	git                changev1alpha1.GitSource
	patterns           []string
	targets            []selection
	namespace, account string
}

type bundle struct {
	*origin
	repo   *fleetRepo
	dir    string
	labels map[string]string
	spec   *fleetFile
}

// targeted returns the clusters of a target. selectsAny is false if it selects nothing, or only a cluster group.
func (c *converter) targeted(target fleetTarget) (s selection, selectsAny bool, err error) {
	target.Name.get()
	if target.ClusterSelector.isSet() {
		s, err = selecting(target.ClusterSelector.get())
	}
	if name := target.ClusterName.get(); name != "" {
		s.names = []string{c.cluster(name)}
	}
	return s, s.names != nil || target.ClusterSelector.isSet(), err
}

func (c *converter) addFleetObject(obj object, cluster string, parent *origin) {
	if obj.kind != kindGitRepo {
		c.add(&origin{kind: kindPath, name: obj.file}).gap("%s %s has no equivalent: import a GitRepo and its fleet.yaml files", obj.kind, obj.name)
		return
	}
	o := c.declare(obj, cluster, parent)
	if o == nil {
		return
	}
	convert(o, obj.json, func(object *gitRepo) error {
		spec := object.Spec
		repo := &fleetRepo{origin: o, namespace: spec.TargetNamespace.get(), account: spec.ServiceAccount.get(), patterns: spec.Paths.get()}
		repo.git, o.isSuspended = changev1alpha1.GitSource{Repo: c.withoutCredentials(spec.Repo.get()), Branch: spec.Branch.get()}, spec.Paused.get()
		setAccess(o, &repo.git, spec.PollingInterval.get(), spec.ClientSecretName.get())
		if revision := spec.Revision.get(); commitID.MatchString(revision) {
			o.gap("%v", errCommit)
		} else if repo.git.Branch = cmp.Or(repo.git.Branch, "master"); revision != "" {
			repo.git.Branch = ""
			if err := followTag(&repo.git, revision); err != nil {
				o.gap("%v", err)
			}
		}
		var earlier []selection
		for _, target := range spec.Targets.get() {
			s, selectsAny, err := c.targeted(target)
			var parts []selection
			if err == nil && selectsAny {
				parts, err = s.except(earlier)
				earlier = append(earlier, s)
			}
			if repo.targets = append(repo.targets, parts...); err != nil {
				return err
			}
		}
		switch {
		case len(repo.targets) > 0:
		case o.namespace == "fleet-local":
			repo.targets = []selection{named(o.cluster)}
		default:
			repo.targets = []selection{{}}
			o.gap("it selects its clusters by a group: narrow spec.target of its Spaces to these")
		}
		c.fleet.repos = append(c.fleet.repos, repo)
		return nil
	})
}

// readFleet converts the bundles of all GitRepos, and the fleet.yaml files that none of them covers.
func (c *converter) readFleet(ctx context.Context) {
	covered := map[string]bool{}
	for i := 0; i < len(c.fleet.repos); i++ { // a bundle can have further GitRepos
		repo := c.fleet.repos[i]
		dirs := c.bundleDirs(repo)
		if len(dirs) == 0 || !c.isCheckoutRepo(repo.git.Repo, dirs...) {
			repo.gap("its files are not in this checkout: run wheel import in one of %s, and pass this file", repo.git.Repo)
			continue
		}
		for _, dir := range dirs {
			covered[dir] = true
			c.readBundle(ctx, repo, dir)
		}
	}
	assumed := &fleetRepo{git: c.checkoutSource(), targets: []selection{{}}}
	for _, name := range c.fleet.files {
		if !covered[path.Dir(name)] {
			if assumed.origin == nil {
				assumed.origin = &origin{kind: kindGitRepo, namespace: "fleet-default", name: "GITREPO", cluster: c.LocalCluster, isAssumed: true}
				c.result.note("The input has no GitRepo for some bundles, so their Spaces select all clusters. To keep its targets, pass its file too")
			}
			c.readBundle(ctx, assumed, path.Dir(name))
		}
	}
	for _, b := range c.fleet.bundles {
		c.orderBundle(b)
	}
}

// bundleDirs returns the directories with a fleet.yaml below the paths of a GitRepo, and each path that has other files of its own.
func (c *converter) bundleDirs(repo *fleetRepo) (dirs []string) {
	patterns := repo.patterns
	if len(patterns) == 0 {
		patterns = []string{"."}
	}
	for _, pattern := range patterns {
		pattern, _ := inRepository(pattern) // a path outside the repository matches nothing
		for _, dir := range c.repository.listedDirs {
			if isMatch, _ := path.Match(pattern, dir); !isMatch || dir == "." && pattern != "." {
				continue
			}
			for _, name := range c.repository.filesUnder(dir) {
				if isFleetFile(name) {
					dirs = appendNew(dirs, path.Dir(name))
				}
			}
			if len(c.bundleFiles(dir)) > 0 {
				dirs = appendNew(dirs, dir)
			}
		}
	}
	return dirs
}

var simpleName = regexp.MustCompile(`^[a-z0-9]+(-[a-z0-9]+)*$`)

func (c *converter) readBundle(ctx context.Context, repo *fleetRepo, dir string) {
	o := c.add(&origin{kind: kindBundle, name: dir, file: dir, parent: repo.origin, waits: true})
	b := &bundle{origin: o, repo: repo, dir: dir}
	text := ""
	for _, name := range []string{"fleet.yml", "fleet.yaml"} {
		if name = path.Join(dir, name); c.repository.isFile(name) {
			o.file = name
		}
	}
	var err error
	if o.file != dir {
		text, err = c.repository.read(o.file)
	}
	parsed, parseErr := parseValues(o.file, text)
	if err = cmp.Or(err, parseErr); err != nil {
		o.gap("%v", err)
		return
	}
	convert(o, toJSON(merged(nil, parsed)), func(file *fleetFile) error {
		b.spec, b.labels, o.isSuspended = file, file.Labels.get(), file.Paused.get() || repo.isSuspended
		file.Name.get()
		file.DependsOn.get()
		c.fleet.bundles = append(c.fleet.bundles, b)
		return c.readTargets(ctx, b)
	})
}

// fleetName is the name that Fleet gives a bundle, unless it has to shorten or escape that.
func (b *bundle) fleetName() string {
	return cmp.Or(b.spec.Name.get(), strings.ReplaceAll(path.Join(b.repo.name, b.dir), "/", "-"))
}

// bundleCase is a customization with the clusters that match it first. The last case is the default, without a
// customization.
type bundleCase struct {
	name     string
	custom   *customization
	clusters []selection
}

func (c *converter) casesOf(b *bundle) ([]bundleCase, error) {
	var cases []bundleCase
	var earlier []selection
	customizations := b.spec.TargetCustomizations.get()
	for i := range len(customizations) + 1 {
		next, s := bundleCase{name: "default"}, selection{}
		if i < len(customizations) {
			next = bundleCase{name: cmp.Or(customizations[i].Name.get(), fmt.Sprint(i+1)), custom: &customizations[i]}
			var selectsAny bool
			var err error
			if s, selectsAny, err = c.targeted(next.custom.fleetTarget); err != nil {
				return nil, err
			} else if !selectsAny {
				continue // its fields are reported as unused
			}
		}
		for _, target := range b.repo.targets {
			if both, isPossible := target.and(s); isPossible {
				parts, err := both.except(earlier)
				if next.clusters = append(next.clusters, parts...); err != nil {
					return nil, err
				}
			}
		}
		earlier, cases = append(earlier, s), append(cases, next)
	}
	return cases, nil
}

// readTargets writes one delivery if the customizations change only values, and otherwise one for each.
func (c *converter) readTargets(ctx context.Context, b *bundle) error {
	cases, err := c.casesOf(b)
	if err != nil {
		return err
	}
	onlyValues := !slices.ContainsFunc(cases, func(next bundleCase) bool { return next.custom != nil && !next.custom.changesOnlyValues() })
	if onlyValues {
		d, err := c.readOptions(ctx, b, b.origin, b.spec.bundleOptions, bundleOptions{})
		for _, next := range cases {
			if d != nil && next.custom != nil && d.git.Helm != nil {
				customValues := fleetValues(b.origin, next.custom.Helm.Values.get(), b.spec.Helm.DisablePreProcess.get())
				for _, s := range next.clusters {
					d.overrides = append(d.overrides, valuesOverride{s, customValues})
				}
			}
		}
		b.deliverTo(b.origin, d, "", b.repo.targets)
		return err
	}
	for _, next := range cases {
		o, custom := c.add(&origin{kind: kindBundle, name: b.name + " (" + next.name + ")", file: b.file, parent: b.origin, isSuspended: b.isSuspended}), bundleOptions{}
		if next.custom != nil {
			custom = next.custom.bundleOptions
		}
		d, err := c.readOptions(ctx, b, o, b.spec.bundleOptions, custom)
		switch {
		case next.custom != nil && next.custom.DoNotDeploy.get():
			o.gaps, o.skipped = nil, "it has doNotDeploy"
		case len(next.clusters) == 0:
			o.gaps, o.skipped = nil, "no cluster is left for it"
		case errors.Is(err, errOnlyOverlays) && next.custom == nil:
			o.skipped = "the directory has only overlays, so clusters that match no customization get nothing"
		case err != nil:
			o.gap("%v", err)
		default:
			b.deliverTo(o, d, next.name, next.clusters)
		}
	}
	return nil
}

// deliverTo adds a copy of a delivery, which may be nil, for each selection.
func (b *bundle) deliverTo(o *origin, d *delivery, variant string, clusters []selection) {
	for i := 0; d != nil && i < len(clusters); i++ {
		next := *d
		next.git, next.properties, next.clusters = *d.git.DeepCopy(), maps.Clone(d.properties), clusters[i]
		next.name = cmp.Or(b.spec.Name.get(), strings.TrimSuffix(path.Base(b.dir), "."), strings.TrimSuffix(path.Base(d.git.Repo), ".git"))
		if next.family, next.variant = next.name, path.Base(path.Dir(b.dir)); variant != "" {
			next.name += "-" + variant
			next.family = next.name
		}
		o.deliver(&next)
	}
}

func (c *converter) orderBundle(b *bundle) {
	for i, entry := range b.spec.DependsOn.get() {
		selector, err := metav1.LabelSelectorAsSelector(entry.Selector)
		before := len(b.after)
		for _, other := range c.fleet.bundles {
			// Without its GitRepo, only the end of a bundle's name is known.
			isNamed := entry.Name == other.fleetName() || other.repo.isAssumed && strings.HasSuffix(entry.Name, strings.TrimPrefix(other.fleetName(), other.repo.name))
			if other != b && (entry.Name != "" && isNamed || err == nil && selector.Matches(labels.Set(other.labels))) {
				b.after = append(b.after, other.origin)
			}
		}
		if len(b.after) == before {
			b.gap("dependsOn[%d]: the input has no such bundle. Import it too, or add its Space to spec.dependsOn", i)
		}
	}
}
