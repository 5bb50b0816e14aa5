package live

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"wheelwright.dev/wheelwright/cli/terminal"
)

// maxHealthy limits the number of healthy siblings shown, so that unhealthy ones stand out.
const maxHealthy = 20

// Printer prints trees as tables.
type Printer struct {
	Now time.Time
	// All shows every object, however many are healthy.
	All bool

	rows          [][]string
	rootNamespace string
}

// Print writes the tree with unhealthy nodes first, and folds long runs of healthy ones.
func (p *Printer) Print(out io.Writer, root *Node) error {
	p.rows = [][]string{{"OBJECT", "FROM", "HEALTH", "AGE", "MESSAGE"}}
	p.rootNamespace = root.Namespace
	p.node(root, "", "")
	return terminal.Table(out, p.rows)
}

func (p *Printer) node(node *Node, branch, trunk string) {
	key := node.key()
	if key.Namespace == p.rootNamespace {
		key.Namespace = ""
	}
	from := node.Output
	if node.Step != "" {
		from = "step " + node.Step
	}
	if node.Release != "" {
		from = "release " + node.Release
	}
	health := string(node.Health)
	if node.Reason != "" {
		health += " (" + node.Reason + ")"
	}
	p.rows = append(p.rows, []string{branch + key.String(), cmp.Or(from, "-"), health, terminal.Age(node.Created, p.Now), p.message(node)})
	p.children(node, trunk)
}

func (p *Printer) children(node *Node, trunk string) {
	shown, folded := p.fold(node.Below)
	last := len(shown) + len(node.Unread) - 1
	if folded > 0 {
		last++
	}
	for i, child := range shown {
		branch, next := "├─ ", "│  "
		if i == last {
			branch, next = "└─ ", "   "
		}
		p.node(child, trunk+branch, trunk+next)
	}
	var notes []string
	if folded > 0 {
		notes = append(notes, fmt.Sprintf("and %d more healthy: --all shows them", folded))
	}
	for i, note := range append(notes, node.Unread...) {
		branch := "├─ "
		if i+len(shown) == last {
			branch = "└─ "
		}
		p.rows = append(p.rows, []string{trunk + branch + note})
	}
}

// fold sorts nodes by severity, and counts the healthy ones that it omits.
func (p *Printer) fold(nodes []*Node) (shown []*Node, folded int) {
	var unhealthy, healthy []*Node
	for _, node := range nodes {
		if node.Healthy() {
			healthy = append(healthy, node)
		} else {
			unhealthy = append(unhealthy, node)
		}
	}
	slices.SortStableFunc(unhealthy, func(a, b *Node) int { return cmp.Compare(b.Severity(), a.Severity()) })
	if !p.All && len(healthy) > maxHealthy {
		folded = len(healthy) - maxHealthy
		healthy = healthy[:maxHealthy]
	}
	return append(unhealthy, healthy...), folded
}

func (p *Printer) message(node *Node) string {
	if len(node.Held) == 0 {
		return node.Message
	}
	held := "held by " + strings.Join(node.Held, ", ")
	if node.Message == "" {
		return held
	}
	return held + "; " + node.Message
}
