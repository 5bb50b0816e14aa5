package peerimport

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/format/gitignore"

	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

type localReference struct{ Name string }

// chartSpec is the template of a HelmRelease, and the spec of a HelmChart.
type chartSpec struct {
	Chart, Version           field[string]
	SourceRef                field[reference]
	ValuesFiles              field[[]string]
	IgnoreMissingValuesFiles field[bool]
}

type sourceObject struct {
	header
	Spec struct {
		chartSpec
		URL, Type, Provider, Interval, Ignore field[string]
		Suspend                               field[bool]
		SecretRef, CertSecretRef              field[localReference]
		Ref                                   struct{ Branch, Tag, Semver, Name, Commit, Digest field[string] }
	}
}

// fluxSource is a converted source.
type fluxSource struct {
	*origin
	isUsed bool
	// git and ignore are set for a GitRepository.
	git    changev1alpha1.GitSource
	ignore string
	// These are set for a HelmRepository or an OCIRepository.
	url, version, digest, secret, certificates string
	// chart is set for a HelmChart.
	chart chartSource
}

// chartSource is a chartSpec that has been read.
type chartSource struct {
	name, version string
	source        reference
	valuesFiles   []string
	mayLackValues bool
}

func (s chartSpec) read(o *origin) chartSource {
	return chartSource{s.Chart.get(), s.Version.get(), s.SourceRef.get().from(o), s.ValuesFiles.get(), s.IgnoreMissingValuesFiles.get()}
}

func (f *fluxCluster) readSource(o *origin, text []byte) *fluxSource {
	s := &fluxSource{origin: o}
	convert(o, text, func(object *sourceObject) error {
		spec := object.Spec
		o.isSuspended = spec.Suspend.get()
		if spec.Provider.value == "generic" || spec.Provider.value == "github" { // a GitHub App has the same keys in its Secret
			spec.Provider.get()
		}
		switch o.kind {
		case "HelmChart":
			s.chart = spec.chartSpec.read(o)
			return nil
		case "GitRepository":
			s.git.Repo, s.ignore = f.withoutCredentials(spec.URL.get()), spec.Ignore.get()
			setAccess(o, &s.git, spec.Interval.get(), spec.SecretRef.get().Name)
			// Flux takes the first of these that is set.
			switch commit, name, versions, tag, branch := spec.Ref.Commit.get(), spec.Ref.Name.get(), spec.Ref.Semver.get(), spec.Ref.Tag.get(), spec.Ref.Branch.get(); {
			case commit != "":
				return errCommit
			case name != "":
				return followRevision(&s.git, name)
			case versions != "":
				s.git.Semver = versions
			case tag != "":
				return followTag(&s.git, tag)
			default:
				s.git.Branch = cmp.Or(branch, "master")
			}
			return nil
		case "OCIRepository":
			s.version, s.digest = cmp.Or(spec.Ref.Semver.get(), spec.Ref.Tag.get()), spec.Ref.Digest.get()
		default:
			spec.Type.get() // redundant with the URL scheme
		}
		s.url, s.secret, s.certificates = spec.URL.get(), spec.SecretRef.get().Name, spec.CertSecretRef.get().Name
		return nil
	})
	return s
}

// source returns the source that an object refers to. If the input lacks it, the whole repository is searched.
func (f *fluxCluster) source(referrer *origin, ref reference) *fluxSource {
	for _, name := range f.repository.listedFiles {
		if f.sources[ref] != nil || ref.Name == fluxSystem {
			break
		}
		if extension := path.Ext(name); extension != ".yaml" && extension != ".yml" {
			continue
		}
		text, _ := f.repository.read(name) // another file may have it
		if !strings.Contains(text, "source.toolkit.fluxcd.io/") || !strings.Contains(text, ref.Name) {
			continue
		}
		objects, _ := parse(name, text)
		for _, obj := range objects {
			if obj.isFlux() && obj.kind == ref.Kind && obj.name == ref.Name && cmp.Or(obj.namespace, ref.Namespace) == ref.Namespace {
				obj.namespace = ref.Namespace
				if o := f.add(obj, nil); o != nil {
					o.note("the input does not have it, so it is read from %s without any overlay", name)
				}
			}
		}
	}
	s := f.sources[ref]
	if s != nil {
		if s.isUsed, referrer.isSuspended = true, referrer.isSuspended || s.isSuspended; len(s.gaps) > 0 {
			referrer.gap("its source %s is not converted completely", s.origin)
		}
	}
	return s
}

// locateSource sets a delivery to a directory of a GitRepository, or of an artifact that is copied from one.
func (f *fluxCluster) locateSource(o *origin, d *delivery, ref reference, dir string) error {
	dir, err := inRepository(dir)
	if err != nil {
		return err
	}
	if generated, isArtifact := f.artifacts[ref]; isArtifact {
		if ref, dir, err = generated.origin(dir); err != nil {
			return err
		}
	}
	if ref.Kind == "OCIRepository" && ref.Name == fluxSystem && dir != "." { // a pipeline pushes this repository, or a directory of it
		for current := o.file; current != path.Dir(current); current = path.Dir(current) {
			if root := path.Dir(current); f.repository.isDir(path.Join(root, dir)) {
				o.note("its files come from %s, which is taken for a copy of the directory %s of this repository. The Spaces follow git", ref, root)
				d.git = f.checkoutSource()
				d.isLocal = f.locate(o, &d.git, path.Join(root, dir))
				return nil
			}
		}
	}
	if ref.Kind != "GitRepository" {
		return fmt.Errorf("its files come from %s, and a Space follows only git: commit them, or publish them with wheel pkg publish", ref)
	}
	switch s := f.source(o, ref); {
	case s != nil && s.git.Repo != "":
		d.git = *s.git.DeepCopy()
		if d.isLocal = f.locate(o, &d.git, dir); !d.isLocal && ref.Name == fluxSystem && f.repository.isDir(dir) { // Flux reads it from this repository
			d.git.Repo, d.isLocal = cmp.Or(f.withoutCredentials(f.Repo), d.git.Repo), true
		}
	case f.repository.isDir(dir) && (dir != "." || ref.Name == fluxSystem):
		o.note("the input has no %s, so the Spaces follow the default branch of this repository", ref)
		d.git = f.checkoutSource()
		d.isLocal = f.locate(o, &d.git, dir)
	default:
		return fmt.Errorf("the input has no %s, and the repository no directory %s: pass the source's file too, or the repository's root with --root", ref, dir)
	}
	return nil
}

// checkIgnored reports files that Flux does not see, although a Space would deliver them.
func (f *fluxCluster) checkIgnored(o *origin, output *kustomizationOutput) {
	rules, _ := f.repository.read(".sourceignore") // most repositories have none
	for _, s := range f.sources {
		if s.ignore != "" && s.git.Repo == output.git.Repo && s.git.Branch == output.git.Branch && s.isUsed {
			rules += "\n" + s.ignore
		}
	}
	var patterns []gitignore.Pattern
	for line := range strings.Lines(rules) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			patterns = append(patterns, gitignore.ParsePattern(line, nil))
		}
	}
	matcher := gitignore.NewMatcher(patterns)
	ignored := slices.DeleteFunc(slices.Sorted(maps.Keys(output.used)), func(name string) bool {
		return !f.repository.isFile(name) || !matcher.Match(strings.Split(name, "/"), false)
	})
	if len(ignored) > 0 {
		o.gap("Flux ignores %s, which a Space would deliver: list the other files in spec.git.build.kustomize.resources", manifestset.Enumerate(ignored))
	}
}

type artifactGenerator struct {
	header
	Spec struct {
		Sources   field[[]struct{ Alias, Kind, Namespace, Name string }]
		Artifacts field[[]struct {
			Name, Revision, OriginRevision string
			Copy                           []struct{ From, To string }
		}]
	}
}

// artifact is an ExternalArtifact that consists of directories of other sources.
type artifact []copiedDirectory

type copiedDirectory struct {
	source   reference
	from, to string
}

func (f *fluxCluster) readGenerator(o *origin, generator *artifactGenerator) error {
	sources := map[string]reference{}
	for _, source := range generator.Spec.Sources.get() {
		sources["@"+source.Alias] = reference{Kind: source.Kind, Namespace: source.Namespace, Name: source.Name}.from(o)
	}
	for _, generated := range generator.Spec.Artifacts.get() {
		var copies artifact
		for _, rule := range generated.Copy {
			alias, from, _ := strings.Cut(rule.From, "/")
			from, isTree := strings.CutSuffix("/"+from, "/**")
			to := strings.TrimPrefix(rule.To, "@artifact")
			if !isTree && strings.HasSuffix(from, "/") {
				isTree, to = true, path.Join(to, path.Base(from))
			}
			var fromErr, toErr error
			from, fromErr = inRepository(from)
			to, toErr = inRepository(to)
			if !isTree || strings.ContainsAny(from, "*?[{") || errors.Join(fromErr, toErr) != nil {
				return fmt.Errorf("the artifact %s is not made of whole directories: set spec.git.directory of its Spaces by hand", generated.Name)
			}
			copies = append(copies, copiedDirectory{sources[alias], from, to})
		}
		f.artifacts[reference{Kind: "ExternalArtifact", Name: generated.Name}.from(o)] = copies
	}
	return nil
}

// origin returns where a directory of the artifact is copied from.
func (a artifact) origin(dir string) (reference, string, error) {
	covering := slices.DeleteFunc(slices.Clone(a), func(copied copiedDirectory) bool { return !isWithin(dir, copied.to) && !isWithin(copied.to, dir) })
	if len(covering) != 1 {
		return reference{}, "", fmt.Errorf("the directory %s of its artifact is not a copy of one directory: write a kustomization that combines them", dir)
	}
	if !isWithin(dir, covering[0].to) { // the directory has nothing but that copy, which Flux then finds
		return covering[0].source, covering[0].from, nil
	}
	return covering[0].source, path.Join(covering[0].from, relativeTo(covering[0].to, dir)), nil
}
