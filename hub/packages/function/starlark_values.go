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

// origins maps each dict and list of a script's input to its source node, so that it keeps its formatting wherever the
// script moves it.
type origins map[starlark.Value]*yaml.Node

// value converts a node by the rules of YAML 1.2, in which NO and on are strings. Each alias becomes a copy.
func (o origins) value(node *yaml.Node) (result starlark.Value, err error) {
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
		result = dict
	case yaml.SequenceNode:
		elements := make([]starlark.Value, len(target.Content))
		for i, element := range target.Content {
			if elements[i], err = o.value(element); err != nil {
				return nil, err
			}
		}
		result = starlark.NewList(elements)
	default:
		return scalarValue(target)
	}
	o[result] = node
	return result, nil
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

// equalsNode reports whether a value equals a node, ignoring key order.
func equalsNode(value starlark.Value, node *yaml.Node) bool {
	switch node = cmp.Or(node.Alias, node); node.Kind {
	case yaml.MappingNode:
		dict, ok := value.(*starlark.Dict)
		pairs := pairsOf(node)
		return ok && dict.Len() == len(pairs) && !slices.ContainsFunc(pairs, func(p pair) bool { return !equalsNode(get(dict, p.name), p.value) })
	case yaml.SequenceNode:
		list, ok := value.(*starlark.List)
		ok = ok && list.Len() == len(node.Content)
		for i := 0; ok && i < len(node.Content); i++ {
			ok = equalsNode(list.Index(i), node.Content[i])
		}
		return ok
	}
	original, err := scalarValue(node)
	if err != nil || value == nil {
		return false
	}
	equal, err := starlark.Equal(value, original)
	return equal && err == nil
}

// builder converts the values of one object to nodes. An unchanged value keeps the text, comments and style of its
// source node.
type builder struct {
	origins origins
	// anchors holds the anchored nodes built so far. An alias is preserved only if its value still equals the anchor's.
	anchors map[string]*yaml.Node
}

func newBuilder(origins origins) *builder {
	return &builder{origins: origins, anchors: map[string]*yaml.Node{}}
}

// node converts a value. original is the node that was at this position, or nil.
func (b *builder) node(value starlark.Value, original *yaml.Node, depth int) (result *yaml.Node, err error) {
	if depth > content.MaxPath {
		return nil, errors.New("a value contains itself, or is nested too deeply")
	}
	original = cmp.Or(original, b.origin(value), &yaml.Node{})
	result = new(*original)
	if original.Alias != nil {
		if result.Alias = b.anchors[original.Value]; result.Alias != nil && equalsNode(value, result.Alias) {
			return result, nil
		}
		comments := *original
		original, *result = original.Alias, *original.Alias
		result.HeadComment, result.LineComment, result.FootComment = comments.HeadComment, comments.LineComment, comments.FootComment
	}
	if _, taken := b.anchors[result.Anchor]; taken {
		result.Anchor = ""
	} else if result.Anchor != "" {
		b.anchors[result.Anchor] = nil // until the node is complete
		defer func() { b.anchors[original.Anchor] = result }()
	}
	switch value := value.(type) {
	case *starlark.Dict:
		setKind(result, yaml.MappingNode, yaml.NodeTagMap)
		result.Content, err = b.fields(value, original, depth+1)
	case *starlarkstruct.Struct:
		members, dict := starlark.StringDict{}, starlark.NewDict(0)
		value.ToStringDict(members)
		for _, name := range members.Keys() {
			set(dict, name, members[name])
		}
		setKind(result, yaml.MappingNode, yaml.NodeTagMap)
		result.Content, err = b.fields(dict, original, depth+1)
	case starlark.Iterable:
		setKind(result, yaml.SequenceNode, yaml.NodeTagSeq)
		result.Content, err = b.elements(slices.Collect(starlark.Elements(value)), original, depth+1)
	default:
		if original.Kind != yaml.ScalarNode || !equalsNode(value, original) {
			err = setScalar(result, value)
		}
	}
	return result, err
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

// fields returns the keys and values of a mapping: existing keys in their original order, then new keys.
func (b *builder) fields(dict *starlark.Dict, original *yaml.Node, depth int) (result []*yaml.Node, err error) {
	var pairs []pair
	if original.Kind == yaml.MappingNode {
		pairs = pairsOf(original)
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
	result = b.mergeKey(dict, original, pairs)
	merges := result != nil
	for _, p := range pairs {
		value := get(dict, p.name)
		if value == nil || merges && p.inherited && equalsNode(value, p.value) {
			continue
		}
		node, err := b.node(value, p.value, depth)
		if err != nil {
			return nil, err
		}
		key := new(*cmp.Or(p.key.Alias, p.key))
		key.Anchor = ""
		result = append(result, key, node)
	}
	return result, nil
}

// mergeKey returns the "<<: *anchor" of a mapping if it can stay: the anchor's value is unchanged, and the script has deleted none of its keys.
func (b *builder) mergeKey(dict *starlark.Dict, original *yaml.Node, pairs []pair) []*yaml.Node {
	alias := entry(original, "<<")
	if alias == nil || alias.Alias == nil || b.anchors[alias.Value] == nil {
		return nil
	}
	inherited, err := origins{}.value(alias)
	if err != nil || !equalsNode(inherited, b.anchors[alias.Value]) ||
		slices.ContainsFunc(pairs, func(p pair) bool { return get(dict, p.name) == nil && get(inherited, p.name) != nil }) {
		return nil
	}
	kept := new(*alias)
	kept.Alias = b.anchors[alias.Value]
	return []*yaml.Node{new(*original.Content[slices.Index(original.Content, alias)-1]), kept}
}

// elements returns the nodes of a list. Each is matched with the identical or equal old element, or else with a removed
// element at its index.
func (b *builder) elements(values []starlark.Value, original *yaml.Node, depth int) (result []*yaml.Node, err error) {
	var old []*yaml.Node
	if original.Kind == yaml.SequenceNode {
		old = original.Content
	}
	scalars := map[string][]*yaml.Node{}
	for _, element := range old {
		if target := cmp.Or(element.Alias, element); target.Kind == yaml.ScalarNode {
			if value, err := scalarValue(target); err == nil {
				scalars[value.String()] = append(scalars[value.String()], element)
			}
		}
	}
	result, used := make([]*yaml.Node, len(values)), map[*yaml.Node]bool{}
	for i, value := range values {
		switch value.(type) {
		case starlark.String, starlark.Int, starlark.Float, starlark.Bool, starlark.NoneType:
			if equal := scalars[value.String()]; len(equal) > 0 {
				result[i], scalars[value.String()] = equal[0], equal[1:]
			}
		default:
			result[i] = b.origin(value)
		}
		used[result[i]] = true
	}
	for i, value := range values {
		if result[i] == nil && i < len(old) && !used[old[i]] {
			result[i] = old[i]
		}
		if result[i], err = b.node(value, result[i], depth); err != nil {
			return nil, err
		}
	}
	return result, nil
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
