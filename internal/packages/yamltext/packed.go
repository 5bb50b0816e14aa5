package yamltext

import (
	"encoding/binary"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// Packed is a parsed document in a tenth of the memory of its nodes, and without pointers for the garbage collector to follow.
type Packed struct {
	Nodes int
	Data  string
}

// foreignAlias marks an alias whose anchor is in another document. A copy of what it refers to follows it.
const foreignAlias = 1 << 6

func textsOf(node *yaml.Node) [6]*string {
	return [6]*string{&node.Tag, &node.Value, &node.Anchor, &node.HeadComment, &node.LineComment, &node.FootComment}
}

// Pack packs a document. sizeHint is about the length of its text.
func Pack(document *yaml.Node, sizeHint int) Packed {
	data, nodes := make([]byte, 0, 3*sizeHint), 0
	anchors := map[string]bool{}
	var add func(node *yaml.Node)
	add = func(node *yaml.Node) {
		nodes++
		data = append(data, byte(node.Kind), byte(node.Style), 0)
		present := len(data) - 1
		for i, text := range textsOf(node) {
			if *text != "" {
				data[present] |= 1 << i
				data = append(binary.AppendUvarint(data, uint64(len(*text))), *text...)
			}
		}
		for _, number := range [...]int{node.Line, node.Column, len(node.Content)} {
			data = binary.AppendUvarint(data, uint64(number))
		}
		if node.Anchor != "" {
			anchors[node.Anchor] = true
		}
		if node.Alias != nil && !anchors[node.Value] {
			data[present] |= foreignAlias
			target := *node.Alias
			target.Anchor = node.Value
			add(&target)
		}
		for _, child := range node.Content {
			add(child)
		}
	}
	add(document)
	return Packed{nodes, string(data)}
}

// Unpack returns a fresh node tree, with line numbers offset by lines.
func (p Packed) Unpack(lines int) *yaml.Node {
	u := unpacker{data: p.Data, lines: lines, nodes: make([]yaml.Node, p.Nodes), children: make([]*yaml.Node, p.Nodes-1)}
	return u.node()
}

// unpacker holds the remaining data and the preallocated nodes.
type unpacker struct {
	data     string
	lines    int
	nodes    []yaml.Node
	children []*yaml.Node
	anchors  map[string]*yaml.Node
}

func (u *unpacker) node() *yaml.Node {
	node, present := &u.nodes[0], u.data[2]
	node.Kind, node.Style = yaml.Kind(u.data[0]), yaml.Style(u.data[1])
	u.nodes, u.data = u.nodes[1:], u.data[3:]
	for i, text := range textsOf(node) {
		if present&(1<<i) != 0 {
			size := u.number()
			*text, u.data = u.data[:size], u.data[size:]
		}
	}
	node.Line, node.Column = u.number()+u.lines, u.number()
	if node.Kind == yaml.AliasNode {
		node.Alias = u.anchors[node.Value]
	}
	if node.Anchor != "" {
		if u.anchors == nil {
			u.anchors = map[string]*yaml.Node{}
		}
		u.anchors[node.Anchor] = node
	}
	if count := u.number(); count > 0 {
		node.Content, u.children = u.children[:count:count], u.children[count:]
	}
	if present&foreignAlias != 0 {
		node.Alias = u.node()
	}
	for i := range node.Content {
		node.Content[i] = u.node()
	}
	return node
}

func (u *unpacker) number() (number int) {
	for shift := 0; ; shift += 7 {
		digit := u.data[0]
		if number, u.data = number|int(digit&0x7f)<<shift, u.data[1:]; digit < 0x80 {
			return number
		}
	}
}
