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
	// recorded is the origin from the object's comment, if any. origin falls back to the name.
	recorded, origin string
	// scope is where the name is unique: the package, or the file for patches and local config objects that share a
	// name.
	scope string
	// mayRepeat is set if another file may define an object of the same name.
	mayRepeat bool
	// untouched is set if the file is unchanged from the base.
	untouched bool
	object    *object
}

// bareName is the name without the namespace. A hook may have only a generateName.
func (s *state) bareName() string { return cmp.Or(s.GetName(), s.GeneratedName()) }

// object has the three states of one object. Each may be nil.
type object struct{ base, ours, theirs *state }

// matched holds the objects in the changed files.
type matched struct {
	objects []*object
	// byFile has the states of each side by file, in order.
	byFile [3]map[string][]*state
	// withObjects are the files that are merged object by object.
	withObjects map[string]bool
}

// rule pairs states that have the same key. The zero key never matches.
type rule struct {
	key func(*state) [4]string
	// inOrder pairs several states with the same key by position. Without it, ambiguous keys are skipped.
	inOrder bool
	// confirm may be nil.
	confirm func(a, b *state) bool
}

// byOrigin lists the rules that pair a state with its ancestor, most reliable first.
var byOrigin = []rule{
	{key: func(s *state) [4]string { return [4]string{s.kind, s.File, s.origin, s.name} }, inOrder: true},
	{key: func(s *state) [4]string { return [4]string{s.kind, s.scope, s.origin, s.name} }, inOrder: true},
	{key: func(s *state) [4]string { return [4]string{s.kind, s.File, s.origin} }, inOrder: true},
	{key: func(s *state) [4]string { return [4]string{s.kind, s.scope, s.origin} }, inOrder: true},
	{key: func(s *state) [4]string { return [4]string{s.kind, s.scope, s.name} }, inOrder: true},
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

// byPosition matches renamed objects that have no origin: JSON has no comments, and earlier releases lost some.
func byPosition(confirm func(a, b *state) bool) rule {
	return rule{key: func(s *state) [4]string { return [4]string{s.kind, s.File} }, inOrder: true, confirm: confirm}
}

// byName finds objects that both sides added.
var byName = rule{inOrder: true, key: func(s *state) [4]string {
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
		base.object = m.objects[len(m.objects)-1]
	}
	setOurs, setTheirs := func(o *object, s *state) { o.ours = s }, func(o *object, s *state) { o.theirs = s }
	pair(sides[0], sides[1], setOurs, append(slices.Clone(byOrigin), byPosition(wasRenamed)))
	rules := byOrigin
	if purpose == unrender {
		rules = append(slices.Clone(rules), byPosition(func(a, b *state) bool { return a.recorded == "" && b.recorded == "" }))
	}
	pair(sides[0], sides[2], setTheirs, rules)
	for _, ours := range sides[1] {
		if ours.object == nil {
			ours.object = &object{ours: ours}
			m.objects = append(m.objects, ours.object)
		}
	}
	pair(slices.DeleteFunc(slices.Clone(sides[1]), func(s *state) bool { return s.object.theirs != nil }), sides[2], setTheirs, []rule{byName})
	for _, theirs := range sides[2] {
		if theirs.object == nil {
			theirs.object = &object{theirs: theirs}
			m.objects = append(m.objects, theirs.object)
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

// pair attaches each unmatched state in others to the object of its match in known.
func pair(known, others []*state, add func(*object, *state), rules []rule) {
	known, others = slices.Clone(known), slices.Clone(others)
	paired := map[*state]bool{}
	for _, rule := range rules {
		known = slices.DeleteFunc(known, func(s *state) bool { return paired[s] })
		others = slices.DeleteFunc(others, func(s *state) bool { return s.object != nil })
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
			if !rule.inOrder && (len(group[0]) > 1 || len(group[1]) > 1) {
				continue
			}
			for i := range min(len(group[0]), len(group[1])) {
				if a, b := group[0][i], group[1][i]; rule.confirm == nil || rule.confirm(a, b) {
					add(a.object, b)
					b.object, paired[a] = a.object, true
				}
			}
		}
	}
}

// wasRenamed reports whether an object without an origin is a renamed base object, judged by whether it keeps at least
// half of the values.
func wasRenamed(base, ours *state) bool {
	if metadata := fieldAt(ours.YNode(), "metadata"); ours.recorded != "" || metadata == nil || ours.TakesComments() && metadata.Style&yaml.FlowStyle == 0 {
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

// statesOf returns the objects in the changed files of each side. A file that is not a manifest on some side is
// excluded on all sides and merged as text. Otherwise its objects would count as deleted.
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
			untouched[name] = i > 0 && equivalent(version(changes.Base, name), version(side, name))
		}
		for n, recorded := range origin.Read(resources) {
			r := resources[n]
			s := &state{Resource: r, kind: r.GetKind() + "." + r.Group(), name: origin.Name(r), recorded: recorded, scope: side.PackageOf(r.File), untouched: untouched[r.File]}
			s.origin, s.mayRepeat = cmp.Or(recorded, s.name), mayRepeat(layout) || r.GetName() == "" || r.IsLocal()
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
