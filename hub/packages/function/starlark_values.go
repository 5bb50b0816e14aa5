package function

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"

	"go.starlark.net/starlark"
	"go.starlark.net/starlarkstruct"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

// origins has the node that each dict and list of a script's input was made from, so that it keeps its text wherever the script puts it.
type origins map[starlark.Value]*yaml.Node

// value converts a node by the rules of YAML 1.2, in which NO and on are strings. Each alias becomes a copy.
func (o origins) value(node *yaml.Node) (made starlark.Value, err error) {
	switch target := cmp.Or(node.Alias, node); target.Kind {
	case yaml.MappingNode:
		dict := starlark.NewDict(len(target.Content) / 2)
		for _, pair := range pairsOf(target) {
			value, err := o.value(pair.value)
			if err != nil {
				return nil, err
			}
			set(dict, pair.name, value)
		}
		made = dict
	case yaml.SequenceNode:
		elements := make([]starlark.Value, len(target.Content))
		for i, element := range target.Content {
			if elements[i], err = o.value(element); err != nil {
				return nil, err
			}
		}
		made = starlark.NewList(elements)
	default:
		return scalarValue(target)
	}
	o[made] = node
	return made, nil
}

func scalarValue(node *yaml.Node) (starlark.Value, error) {
	switch node.ShortTag() {
	case yaml.NodeTagNull:
		return starlark.None, nil
	case yaml.NodeTagBool:
		var value bool
		err := node.Decode(&value)
		return starlark.Bool(value), err
	case yaml.NodeTagInt:
		var value int64
		if node.Decode(&value) == nil {
			return starlark.MakeInt64(value), nil
		}
		var large uint64
		err := node.Decode(&large)
		return starlark.MakeUint64(large), err
	case yaml.NodeTagFloat:
		var value float64
		err := node.Decode(&value)
		return starlark.Float(value), err
	}
	return starlark.String(node.Value), nil
}

// pair is a field of a mapping. It is inherited if a merge key (<<) brings it in.
type pair struct {
	name       string
	key, value *yaml.Node
	inherited  bool
}

// pairsOf returns the fields of a mapping with each name once: its own, and then those that it inherits.
func pairsOf(mapping *yaml.Node) []pair {
	pairs := make([]pair, 0, len(mapping.Content)/2)
	var merged []*yaml.Node
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		switch key, value := mapping.Content[i], mapping.Content[i+1]; {
		case key.Tag != yaml.MergeTag:
			pairs = append(pairs, pair{name: cmp.Or(key.Alias, key).Value, key: key, value: value})
		case value.Kind == yaml.SequenceNode:
			merged = append(merged, value.Content...)
		default:
			merged = append(merged, value)
		}
	}
	if len(merged) == 0 {
		return pairs
	}
	seen := map[string]bool{}
	for _, own := range pairs {
		seen[own.name] = true
	}
	for _, source := range merged {
		for _, other := range pairsOf(cmp.Or(source.Alias, source)) {
			if !seen[other.name] {
				seen[other.name], other.inherited = true, true
				pairs = append(pairs, other)
			}
		}
	}
	return pairs
}

// same reports whether the node stands for the value. The order of keys does not count.
func same(value starlark.Value, node *yaml.Node) bool {
	switch node = cmp.Or(node.Alias, node); node.Kind {
	case yaml.MappingNode:
		dict, ok := value.(*starlark.Dict)
		pairs := pairsOf(node)
		return ok && dict.Len() == len(pairs) && !slices.ContainsFunc(pairs, func(p pair) bool { return !same(get(dict, p.name), p.value) })
	case yaml.SequenceNode:
		list, ok := value.(*starlark.List)
		ok = ok && list.Len() == len(node.Content)
		for i := 0; ok && i < len(node.Content); i++ {
			ok = same(list.Index(i), node.Content[i])
		}
		return ok
	}
	was, err := scalarValue(node)
	if err != nil || value == nil {
		return false
	}
	equal, err := starlark.Equal(value, was)
	return equal && err == nil
}

// builder turns the values of one object into nodes. What equals the node that it was made from keeps that node's text, comments and style.
type builder struct {
	origins origins
	// anchors are the nodes with an anchor that the object has so far. An alias stays one only while it equals such a node.
	anchors map[string]*yaml.Node
}

func newBuilder(origins origins) *builder {
	return &builder{origins: origins, anchors: map[string]*yaml.Node{}}
}

// node converts a value. was is the node that had its place before, or nil.
func (b *builder) node(value starlark.Value, was *yaml.Node, depth int) (made *yaml.Node, err error) {
	if depth > content.MaxPath {
		return nil, errors.New("a value contains itself, or is nested too deeply")
	}
	was = cmp.Or(was, b.origin(value), &yaml.Node{})
	made = new(*was)
	if was.Alias != nil {
		if made.Alias = b.anchors[was.Value]; made.Alias != nil && same(value, made.Alias) {
			return made, nil
		}
		comments := *was
		was, *made = was.Alias, *was.Alias
		made.HeadComment, made.LineComment, made.FootComment = comments.HeadComment, comments.LineComment, comments.FootComment
	}
	if _, taken := b.anchors[made.Anchor]; taken {
		made.Anchor = ""
	} else if made.Anchor != "" {
		b.anchors[made.Anchor] = nil // until the node is complete
		defer func() { b.anchors[was.Anchor] = made }()
	}
	switch value := value.(type) {
	case *starlark.Dict:
		setKind(made, yaml.MappingNode, yaml.NodeTagMap)
		made.Content, err = b.fields(value, was, depth+1)
	case *starlarkstruct.Struct:
		members, dict := starlark.StringDict{}, starlark.NewDict(0)
		value.ToStringDict(members)
		for _, name := range members.Keys() {
			set(dict, name, members[name])
		}
		setKind(made, yaml.MappingNode, yaml.NodeTagMap)
		made.Content, err = b.fields(dict, was, depth+1)
	case starlark.Iterable:
		setKind(made, yaml.SequenceNode, yaml.NodeTagSeq)
		made.Content, err = b.elements(slices.Collect(starlark.Elements(value)), was, depth+1)
	default:
		if was.Kind != yaml.ScalarNode || !same(value, was) {
			err = setScalar(made, value)
		}
	}
	return made, err
}

func (b *builder) origin(value starlark.Value) *yaml.Node {
	switch value.(type) {
	case *starlark.Dict, *starlark.List: // other values may not be hashable
		return b.origins[value]
	}
	return nil
}

func setKind(node *yaml.Node, kind yaml.Kind, tag string) {
	if node.Kind != kind || len(node.Content) == 0 { // {} and [] are in brackets only because they are empty
		node.Kind, node.Tag, node.Style, node.Value = kind, tag, 0, ""
	}
}

// fields returns the keys and values of a mapping: those that it had in their order, and then the new ones.
func (b *builder) fields(dict *starlark.Dict, was *yaml.Node, depth int) (made []*yaml.Node, err error) {
	var pairs []pair
	if was.Kind == yaml.MappingNode {
		pairs = pairsOf(was)
	}
	known := make(map[string]bool, len(pairs))
	for _, p := range pairs {
		known[p.name] = true
	}
	for _, key := range dict.Keys() {
		name, ok := starlark.AsString(key)
		if !ok {
			return nil, fmt.Errorf("key %s is not a string", key)
		}
		if !known[name] {
			pairs = append(pairs, pair{name: name, key: stringNode(name)})
		}
	}
	made = b.mergeKey(dict, was, pairs)
	merges := made != nil
	for _, p := range pairs {
		value := get(dict, p.name)
		if value == nil || merges && p.inherited && same(value, p.value) {
			continue
		}
		node, err := b.node(value, p.value, depth)
		if err != nil {
			return nil, err
		}
		key := new(*cmp.Or(p.key.Alias, p.key))
		key.Anchor = ""
		made = append(made, key, node)
	}
	return made, nil
}

// mergeKey returns the "<<: *anchor" of a mapping if it can stay: the anchor's value is unchanged, and the script has deleted none of its keys.
func (b *builder) mergeKey(dict *starlark.Dict, was *yaml.Node, pairs []pair) []*yaml.Node {
	alias := entry(was, "<<")
	if alias == nil || alias.Alias == nil || b.anchors[alias.Value] == nil {
		return nil
	}
	inherited, err := origins{}.value(alias)
	if err != nil || !same(inherited, b.anchors[alias.Value]) ||
		slices.ContainsFunc(pairs, func(p pair) bool { return get(dict, p.name) == nil && get(inherited, p.name) != nil }) {
		return nil
	}
	kept := new(*alias)
	kept.Alias = b.anchors[alias.Value]
	return []*yaml.Node{new(*was.Content[slices.Index(was.Content, alias)-1]), kept}
}

// elements returns those of a list. Each is matched with the old element that it is or equals, or else with a removed one at its index.
func (b *builder) elements(values []starlark.Value, was *yaml.Node, depth int) (made []*yaml.Node, err error) {
	var old []*yaml.Node
	if was.Kind == yaml.SequenceNode {
		old = was.Content
	}
	scalars := map[string][]*yaml.Node{}
	for _, element := range old {
		if target := cmp.Or(element.Alias, element); target.Kind == yaml.ScalarNode {
			if value, err := scalarValue(target); err == nil {
				scalars[value.String()] = append(scalars[value.String()], element)
			}
		}
	}
	made, used := make([]*yaml.Node, len(values)), map[*yaml.Node]bool{}
	for i, value := range values {
		switch value.(type) {
		case starlark.String, starlark.Int, starlark.Float, starlark.Bool, starlark.NoneType:
			if equal := scalars[value.String()]; len(equal) > 0 {
				made[i], scalars[value.String()] = equal[0], equal[1:]
			}
		default:
			made[i] = b.origin(value)
		}
		used[made[i]] = true
	}
	for i, value := range values {
		if made[i] == nil && i < len(old) && !used[old[i]] {
			made[i] = old[i]
		}
		if made[i], err = b.node(value, made[i], depth); err != nil {
			return nil, err
		}
	}
	return made, nil
}

func setScalar(node *yaml.Node, value starlark.Value) error {
	var text string
	switch value := value.(type) {
	case starlark.String:
		setString(node, string(value))
		return nil
	case starlark.NoneType:
		text = "null"
	case starlark.Bool:
		text = strconv.FormatBool(bool(value))
	case starlark.Int:
		text = value.String()
	case starlark.Float:
		if math.IsInf(float64(value), 0) || math.IsNaN(float64(value)) {
			return fmt.Errorf("%s is not a finite number", value)
		}
		text = strconv.FormatFloat(float64(value), 'f', -1, 64) // 4/2 is written as 2, which an integer field accepts
	default:
		return fmt.Errorf("a value of type %s cannot be written as YAML", value.Type())
	}
	node.Kind, node.Tag, node.Style, node.Value, node.Content = yaml.ScalarNode, "", 0, text, nil
	node.Tag = node.ShortTag()
	return nil
}
