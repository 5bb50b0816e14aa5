package merge

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/internal/origin"
	"wheelwright.dev/wheelwright/internal/packages/yamltext"
)

// state is an object on one side.
type state struct {
	*content.Resource
	kind, name string
	// noted is the origin in its comment, if it has one. origin is that, or its name.
	noted, origin string
	// scope is where its name is unique: its package, or for patches and objects for tools that share a name, its file.
	scope string
	// mayRepeat is set if another file may define an object of the same name.
	mayRepeat bool
	// untouched is set if the file is as in the base.
	untouched bool
	of        *object
}

// bareName is the name without the namespace. A hook may have only a generateName.
func (s *state) bareName() string { return cmp.Or(s.GetName(), s.GeneratedName()) }

// object has the three states of one object. Each may be nil.
type object struct{ base, ours, theirs *state }

// matched are the objects in the changed files.
type matched struct {
	objects []*object
	// byFile has the states of each side by file, in order.
	byFile [3]map[string][]*state
	// withObjects are the files that are merged object by object.
	withObjects map[string]bool
}

// rule says which states are the same object: those with the same key. A state with the zero key has no partner.
type rule struct {
	key func(*state) [4]string
	// certain is set if several states with one key are paired in order. Otherwise none of them is.
	certain bool
	// confirm may be nil.
	confirm func(a, b *state) bool
}

// byOrigin are the rules for states that were made of each other, the safest first.
var byOrigin = []rule{
	{key: func(s *state) [4]string { return [4]string{s.kind, s.File, s.origin, s.name} }, certain: true},
	{key: func(s *state) [4]string { return [4]string{s.kind, s.scope, s.origin, s.name} }, certain: true},
	{key: func(s *state) [4]string { return [4]string{s.kind, s.File, s.origin} }, certain: true},
	{key: func(s *state) [4]string { return [4]string{s.kind, s.scope, s.origin} }, certain: true},
	{key: func(s *state) [4]string { return [4]string{s.kind, s.scope, s.name} }, certain: true},
	{key: func(s *state) [4]string { return [4]string{s.kind, s.File, s.bareName()} }},  // another namespace
	{key: func(s *state) [4]string { return [4]string{s.kind, s.scope, s.bareName()} }}, // and another file
	{key: func(s *state) [4]string { return inAnyPackage(s, s.origin) }},
	{key: func(s *state) [4]string { return inAnyPackage(s, s.name) }},
}

func inAnyPackage(s *state, name string) [4]string {
	if s.mayRepeat {
		return [4]string{}
	}
	return [4]string{s.kind, name}
}

// byPlace finds renamed objects that have no origin: JSON takes no comment, and earlier releases lost some.
func byPlace(confirm func(a, b *state) bool) rule {
	return rule{key: func(s *state) [4]string { return [4]string{s.kind, s.File} }, certain: true, confirm: confirm}
}

// byName finds objects that both sides added.
var byName = rule{certain: true, key: func(s *state) [4]string {
	if s.mayRepeat {
		return [4]string{s.kind, s.File, s.name}
	}
	return [4]string{s.kind, s.scope, s.name}
}}

// match finds the three states of every object in the changed files.
func match(changes changes, purpose purpose) (*matched, error) {
	sides, err := statesOf(changes)
	if err != nil {
		return nil, err
	}
	m := &matched{withObjects: map[string]bool{}}
	for _, base := range sides[0] {
		m.objects = append(m.objects, &object{base: base})
		base.of = m.objects[len(m.objects)-1]
	}
	setOurs, setTheirs := func(o *object, s *state) { o.ours = s }, func(o *object, s *state) { o.theirs = s }
	pair(sides[0], sides[1], setOurs, append(slices.Clone(byOrigin), byPlace(wasRenamed)))
	rules := byOrigin
	if purpose == unrender {
		rules = append(slices.Clone(rules), byPlace(func(a, b *state) bool { return a.noted == "" && b.noted == "" }))
	}
	pair(sides[0], sides[2], setTheirs, rules)
	for _, ours := range sides[1] {
		if ours.of == nil {
			ours.of = &object{ours: ours}
			m.objects = append(m.objects, ours.of)
		}
	}
	pair(slices.DeleteFunc(slices.Clone(sides[1]), func(s *state) bool { return s.of.theirs != nil }), sides[2], setTheirs, []rule{byName})
	for _, theirs := range sides[2] {
		if theirs.of == nil {
			theirs.of = &object{theirs: theirs}
			m.objects = append(m.objects, theirs.of)
		}
	}
	for i, side := range sides {
		m.byFile[i] = map[string][]*state{}
		for _, state := range side {
			m.byFile[i][state.File], m.withObjects[state.File] = append(m.byFile[i][state.File], state), true
		}
	}
	return m, nil
}

// pair adds the others that belong to no object yet to the objects of their partners among the known states.
func pair(known, others []*state, add func(*object, *state), rules []rule) {
	known, others = slices.Clone(known), slices.Clone(others)
	taken := map[*state]bool{}
	for _, rule := range rules {
		known = slices.DeleteFunc(known, func(s *state) bool { return taken[s] })
		others = slices.DeleteFunc(others, func(s *state) bool { return s.of != nil })
		if len(known) == 0 || len(others) == 0 {
			return
		}
		groups := map[[4]string][2][]*state{}
		for i, side := range [][]*state{known, others} {
			for _, state := range side {
				key := rule.key(state)
				group := groups[key]
				group[i] = append(group[i], state)
				groups[key] = group
			}
		}
		delete(groups, [4]string{})
		for _, group := range groups {
			if !rule.certain && (len(group[0]) > 1 || len(group[1]) > 1) {
				continue
			}
			for i := range min(len(group[0]), len(group[1])) {
				if a, b := group[0][i], group[1][i]; rule.confirm == nil || rule.confirm(a, b) {
					add(a.of, b)
					b.of, taken[a] = a.of, true
				}
			}
		}
	}
}

// wasRenamed tells a renamed object without an origin from a new one: it has at least half of the old values.
func wasRenamed(base, ours *state) bool {
	if metadata := fieldAt(ours.YNode(), "metadata"); ours.noted != "" || metadata == nil || ours.TakesComments() && metadata.Style&yaml.FlowStyle == 0 {
		return false
	}
	balance := 0
	var count func(before, after *yaml.Node)
	count = func(before, after *yaml.Node) {
		if before.Kind != yaml.MappingNode {
			if balance--; yamltext.Equal(before, after) {
				balance += 2
			}
			return
		}
		fields := yamltext.Fields(after)
		for i, name := range fieldNames(before) {
			if _, value := fields(name); before != base.YNode() || name != "apiVersion" && name != "kind" && name != "metadata" {
				count(before.Content[2*i+1], value)
			}
		}
	}
	count(base.YNode(), ours.YNode())
	return balance >= 0
}

// toParse returns the files of a side that a merge reads. The target of a patch can be in a file that did not change.
func (c changes) toParse(side content.Files, layout *content.Layout) content.Files {
	if mayRepeat(layout) {
		return side
	}
	files := content.Files{}
	for _, name := range c.names {
		put(files, name, version(side, name))
	}
	return files
}

// mayRepeat reports whether a package may define an object more than once.
func mayRepeat(layout *content.Layout) bool { return layout.Explicit || len(layout.Kustomizations) > 0 }

// statesOf returns the objects in the changed files of each side. A file that has something else than objects on one side has objects on
// no side, and is merged as a whole: otherwise its objects would count as deleted.
func statesOf(changes changes) (sides [3][]*state, err error) {
	if len(changes.names) == 0 {
		return sides, nil
	}
	names, shared := sets.New(changes.names...), sets.New[[3]string]()
	for i, side := range changes.all() {
		layout := side.Layout()
		resources, _, err := layout.Parse(changes.toParse(side, layout))
		if err != nil {
			return sides, err
		}
		parsed, seen := sets.New[string](), map[[3]string]*state{}
		untouched := map[string]bool{}
		for _, name := range changes.names {
			untouched[name] = i > 0 && alike(version(changes.Base, name), version(side, name))
		}
		for n, noted := range origin.Read(resources) {
			r := resources[n]
			s := &state{Resource: r, kind: r.GetKind() + "." + r.Group(), name: origin.Name(r), noted: noted, scope: side.PackageOf(r.File), untouched: untouched[r.File]}
			s.origin, s.mayRepeat = cmp.Or(noted, s.name), mayRepeat(layout) || r.GetName() == "" || r.IsLocal()
			id := [3]string{s.kind, s.scope, s.origin}
			if other := seen[id]; other != nil && (s.mayRepeat || other.mayRepeat) {
				shared.Insert(id)
			} else if other != nil && other.name == s.name && r.Identity() == other.Identity() {
				return sides, fmt.Errorf("%s is in the package twice, at %s and at %s: remove one of them", r.Identity(), other.Place(), r.Place())
			}
			seen[id], sides[i] = s, append(sides[i], s)
			parsed.Insert(r.File)
		}
		for _, name := range changes.names {
			if text, ok := side[name]; ok && !parsed.Has(name) && !yamltext.IsBlank(text) {
				names.Delete(name)
			}
		}
	}
	for i := range sides {
		sides[i] = slices.DeleteFunc(sides[i], func(s *state) bool { return !names.Has(s.File) })
		for _, s := range sides[i] {
			if shared.Has([3]string{s.kind, s.scope, s.origin}) {
				s.scope = s.File
			}
		}
	}
	return sides, nil
}
