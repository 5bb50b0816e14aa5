package peerimport

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chartutil"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"wheelwright.dev/wheelwright/internal/platform/helmvalues"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// The limits of a Space.
const (
	maxName         = 45
	maxDependencies = 16
)

// repositoryName is the name of the Repository in each namespace.
const repositoryName = "default"

// space is a Space, and the deliveries that share it.
type space struct {
	object     *changev1alpha1.Space
	deliveries []*delivery
	after      []*space
}

// writeSpaces turns all deliveries into Spaces.
func (c *converter) writeSpaces(ctx context.Context) {
	specs := map[*delivery]*changev1alpha1.SpaceSpec{}
	for _, o := range c.result.origins {
		o.deliveries = slices.DeleteFunc(o.deliveries, func(d *delivery) bool {
			var err error
			if specs[d], err = c.specOf(ctx, d); errors.Is(err, errNoClusters) {
				o.note("no cluster of the fleet is selected, so it gets no Space")
			} else if err != nil {
				o.gap("%v", err)
			}
			return err != nil
		})
	}
	c.orderWaves()
	order := newOrder(c.result.origins)
	shared, spaceOf := map[string]*space{}, map[*delivery]*space{}
	for _, d := range order.sorted {
		spec := specs[d]
		spec.Paused = d.origin.isSuspended || len(d.origin.allGaps()) > 0
		next := &space{object: &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: d.namespace}, Spec: *spec}}
		var after []string
		for _, other := range order.after[d] {
			next.after, after = appendNew(next.after, spaceOf[other]), append(after, fmt.Sprintf("%p", spaceOf[other]))
		}
		settings := *spec
		settings.Target = nil
		key := string(toJSON([]any{d.namespace, d.family, settings, slices.Sorted(slices.Values(after))}))
		if equal := shared[key]; equal != nil && spec.Target.Clusters != nil && len(intersection(equal.object.Spec.Target.Clusters, spec.Target.Clusters)) == 0 {
			next = equal
			next.object.Spec.Target.Clusters = slices.Sorted(slices.Values(slices.Concat(equal.object.Spec.Target.Clusters, spec.Target.Clusters)))
		} else if c.result.spaces = append(c.result.spaces, next); spec.Target.Clusters != nil {
			shared[key] = next
		}
		next.deliveries, spaceOf[d] = append(next.deliveries, d), next
	}
	c.result.assignNames()
	for _, s := range c.result.spaces {
		s.finish()
		s.object.Spec.Paused = s.object.Spec.Paused || c.Paused
		if s.object.Spec.Git.Repo == unknownRepo {
			c.result.Gaps = appendNew(c.result.Gaps, "The address of the repository is unknown, so the Spaces follow "+unknownRepo+": pass it with --repo")
		}
	}
}

// specOf returns an error if the hub would not accept the Space at all.
func (c *converter) specOf(ctx context.Context, d *delivery) (*changev1alpha1.SpaceSpec, error) {
	o := d.origin
	if found := placeholders.Find(toJSON([]any{d.namespace, d.git, d.valuesFiles, d.ignoreFields, d.clusters.selector()})); found != nil {
		return nil, fmt.Errorf("its source or namespace depends on %s of each cluster: %s", found, adviceManagedClusters)
	}
	if len(validation.IsDNS1123Label(d.namespace)) > 0 {
		return nil, fmt.Errorf("%.80q is not the name of a namespace", d.namespace)
	}
	target, err := c.placement(o, d.clusters)
	if err != nil {
		return nil, err
	}
	spec := &changev1alpha1.SpaceSpec{
		Git: &d.git, Target: target, ServiceAccountName: d.serviceAccount,
		ValuesFiles: listed(d.valuesFiles), IgnoreFields: listed(d.ignoreFields), HealthRules: listed(d.healthRules),
	}
	if d.git.Directory == "." {
		d.git.Directory = ""
	}
	if helm := d.git.Helm; helm != nil {
		if helm.ReleaseName != "" && chartutil.ValidateReleaseName(helm.ReleaseName) != nil {
			return nil, fmt.Errorf("%.80q is not the name of a Helm release", helm.ReleaseName)
		}
		customized, _ := d.properties["values"].(values)
		helm.TakeOver, helm.IntegerValues = true, helmvalues.Integers(merged(d.values, customized))
		if len(d.values) > 0 {
			helm.Values = raw(withDirectives(d.values).(values))
		}
		spec.Overrides = listed(c.overridesOf(d))
		c.result.note("Charts have takeOver, so that they adopt their releases. Remove it after the handover")
	}
	if found := placeholders.Find(toJSON(spec)); found != nil {
		return nil, fmt.Errorf("its values use %s in a way that fromCluster cannot: %s", found, adviceManagedClusters)
	}
	if err := checkLimits(spec); err != nil {
		return nil, err
	}
	if len(o.allGaps()) == 0 || d.git.Helm == nil {
		c.check(ctx, d, d.valuesFiles)
	}
	return spec, nil
}

func (c *converter) overridesOf(d *delivery) (overrides []corev1alpha1.Override) {
	change := func(properties values) []corev1alpha1.ComponentOverride {
		return []corev1alpha1.ComponentOverride{{Name: chartComponent, Properties: raw(withDirectives(properties).(values))}}
	}
	if len(d.properties) > 0 {
		overrides = append(overrides, corev1alpha1.Override{Components: change(d.properties)})
	}
	for _, override := range d.overrides {
		if target, err := c.placement(d.origin, override.clusters); err == nil && len(override.values) > 0 { // it fails only without clusters
			overrides = append(overrides, corev1alpha1.Override{
				Clusters: target.Clusters, ClusterSelector: target.ClusterSelector, Components: change(values{"values": override.values}),
			})
		}
	}
	return overrides
}

// checkLimits keeps one Space from making the hub refuse the whole result.
func checkLimits(spec *changev1alpha1.SpaceSpec) error {
	helm, build := cmp.Or(spec.Git.Helm, &changev1alpha1.GitHelm{}), cmp.Or(spec.Git.Build, &changev1alpha1.GitBuild{})
	kustomize := cmp.Or(build.Kustomize, &changev1alpha1.GitKustomize{})
	for _, limit := range []struct {
		unit       string
		count, max int
	}{
		{"values files", max(len(helm.ValuesFiles), length(spec.ValuesFiles)), 16}, {"patches", len(helm.Patches) + len(kustomize.Patches), 64},
		{"ignored fields", length(spec.IgnoreFields), maxRules}, {"health rules", length(spec.HealthRules), maxRules}, {"overrides", length(spec.Overrides), 128},
		{"variables", len(build.Variables), 256}, {"excluded objects", len(build.Exclude), 128}, {"files", len(kustomize.Resources), 256},
		{"components", len(kustomize.Components), 32}, {"images", len(kustomize.Images), 64}, {"bytes", len(toJSON(spec)), 1 << 20},
	} {
		if limit.count > limit.max {
			return fmt.Errorf("its Space would have %d %s, and the limit is %d: move some into the repository's files", limit.count, limit.unit, limit.max)
		}
	}
	return nil
}

func listed[T any](items []T) *[]T {
	if len(items) == 0 {
		return nil
	}
	return &items
}

func length[T any](items *[]T) int { return len(*cmp.Or(items, &[]T{})) }

func sortedKeys[T any](fields map[string]T) []string { return slices.Sorted(maps.Keys(fields)) }

var notInLabel = regexp.MustCompile(`[^a-z0-9]+`)

func dnsLabel(text string) string {
	if len(validation.IsDNS1123Label(text)) == 0 {
		return text
	}
	return shortened(strings.Trim(notInLabel.ReplaceAllString(strings.ToLower(text), "-"), "-"), validation.DNS1123LabelMaxLength)
}

func shortened(name string, limit int) string {
	if len(name) <= limit {
		return name
	}
	return fmt.Sprintf("%s-%.3x", strings.TrimRight(name[:limit-7], "-"), sha256.Sum256([]byte(name)))
}

// assignNames names each Space after its object, adding only the suffixes needed to be unique in its namespace.
func (r *Result) assignNames() {
	shared := map[string]int{}
	for _, s := range r.spaces {
		if len(s.deliveries) > 1 {
			shared[s.object.Namespace+"/"+s.deliveries[0].family]++
		}
	}
	for _, s := range r.spaces {
		d := s.deliveries[0]
		if s.object.Name = d.name; len(s.deliveries) > 1 && shared[s.object.Namespace+"/"+d.family] == 1 {
			s.object.Name = d.family
		}
		s.object.Name = cmp.Or(dnsLabel(s.object.Name), "space")
	}
	for _, suffix := range []func(s *space, colliding []*space) string{
		func(s *space, colliding []*space) string {
			if s.object.Spec.Git.Helm == nil && slices.ContainsFunc(colliding, func(other *space) bool { return other.object.Spec.Git.Helm != nil }) {
				return "resources"
			}
			return ""
		},
		func(s *space, _ []*space) string { return s.deliveries[0].variant },
		func(s *space, colliding []*space) string { return fmt.Sprint(slices.Index(colliding, s) + 1) },
		func(s *space, _ []*space) string { return fmt.Sprint(slices.Index(r.spaces, s) + 1) },
	} {
		byName := map[string][]*space{}
		for _, s := range r.spaces {
			byName[s.String()] = append(byName[s.String()], s)
		}
		for _, colliding := range byName {
			for i := 0; len(colliding) > 1 && i < len(colliding); i++ {
				colliding[i].object.Name = dnsLabel(colliding[i].object.Name + "-" + suffix(colliding[i], colliding))
			}
		}
	}
	for _, s := range r.spaces {
		s.object.Name = shortened(s.object.Name, maxName)
	}
	slices.SortFunc(r.spaces, func(a, b *space) int {
		return cmp.Or(cmp.Compare(a.object.Namespace, b.object.Namespace), cmp.Compare(a.object.Name, b.object.Name))
	})
}

func (s *space) String() string { return s.object.Namespace + "/" + s.object.Name }

// finish sets the fields that depend on Space names.
func (s *space) finish() {
	s.object.TypeMeta = metav1.TypeMeta{APIVersion: changev1alpha1.GroupVersion.String(), Kind: "Space"}
	spec := &s.object.Spec
	spec.Package = changev1alpha1.SpacePackage{Repository: repositoryName, Name: s.object.Name}
	var entries []corev1alpha1.ApplicationDependency
	for _, other := range slices.SortedFunc(slices.Values(s.after), func(a, b *space) int { return cmp.Compare(a.String(), b.String()) }) {
		entry, otherTarget := corev1alpha1.ApplicationDependency{Name: other.object.Name}, other.object.Spec.Target
		if other.object.Namespace != s.object.Namespace {
			entry.Namespace = other.object.Namespace
		}
		// A required dependency that does not select a cluster would block the Space there forever.
		isEverywhere := string(toJSON(otherTarget)) == string(toJSON(spec.Target)) || spec.Target.Clusters != nil && len(without(spec.Target.Clusters, otherTarget.Clusters)) == 0
		entry.Optional = !isEverywhere
		entries = append(entries, entry)
	}
	spec.DependsOn = listed(entries)
}
