package preview

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/shared/condition"
)

// Report is the diff of a fleet. Its JSON form is the output of wheel diff -o json.
type Report struct {
	// Errors are the reasons why the hub would reject all or part of the change.
	Errors    []string   `json:"errors,omitempty"`
	Conflicts []Conflict `json:"conflicts,omitempty"`
	// Unknown are parts of the change whose effect cannot be determined on any cluster.
	Unknown []string `json:"unknown,omitempty"`
	Notes   []string `json:"notes,omitempty"`
	// Groups partition the clusters of each stage. Unchanged clusters form a group too.
	Groups []*Group `json:"groups"`
	// Spaces holds the result for each Space, in the diff of a checkout.
	Spaces []SpaceResult `json:"spaces,omitempty"`

	stages []string
	groups map[[sha256.Size]byte]*Group
}

// Conflict is a merge conflict that blocks a promotion to a Space. It omits the values, which may come from a Secret.
type Conflict struct {
	Stage    string `json:"stage"`
	Space    string `json:"space"`
	File     string `json:"file"`
	Resource string `json:"resource,omitempty"`
	Path     string `json:"path,omitempty"`
}

// Group is the clusters of a stage that have the same diff.
type Group struct {
	// Source is the base Space as NAMESPACE/NAME, in the diff of a checkout.
	Source string `json:"source,omitempty"`
	// Hub is set instead of Clusters for the objects that a Space applies to the hub.
	Hub      bool     `json:"hub,omitempty"`
	Stage    string   `json:"stage,omitempty"`
	Spaces   []string `json:"spaces,omitempty"`
	Clusters []string `json:"clusters"`
	// Leaving clusters are no longer selected.
	Leaving bool `json:"leaving,omitempty"`
	// Unavailable clusters get the change when they reconnect. Their current state is unknown.
	Unavailable bool `json:"unavailable,omitempty"`
	// Waiting lists the reasons why delivery to the clusters is on hold.
	Waiting []string `json:"waiting,omitempty"`
	Effect
}

// Effect is what a change does on a cluster.
type Effect struct {
	// Errors are the rendering failures that the agent would report.
	Errors []string `json:"errors,omitempty"`
	// Unknown is what only the cluster can determine, other than fields of Objects.
	Unknown []string `json:"unknown,omitempty"`
	Steps   []Step   `json:"steps,omitempty"`
	Objects []Object `json:"objects,omitempty"`
	// Hooks are the Helm hooks that are added to a release, changed, or dropped from it. Steps says which of them run.
	Hooks []Object `json:"hooks,omitempty"`
}

// Step is a workflow step or a Helm hook that would run.
type Step struct {
	Component string `json:"component"`
	// Event is create, upgrade or delete.
	Event string `json:"event"`
	Name  string `json:"name"`
	Type  string `json:"type"`
	// If is its condition, which the cluster evaluates.
	If string `json:"if,omitempty"`
}

// Action is what happens to an object.
type Action string

// Actions, in the order in which they are shown.
const (
	Delete Action = "delete"
	// Retain means that the object is no longer delivered, and stays on the cluster.
	Retain Action = "retain"
	Change Action = "change"
	Create Action = "create"
	// Unknown means that only the cluster can determine whether the object changes.
	Unknown Action = "unknown"
)

var actions = []Action{Delete, Retain, Change, Create, Unknown}

// Object is the diff of one Kubernetes object.
type Object struct {
	Action     Action `json:"action"`
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Namespace  string `json:"namespace,omitempty"`
	Name       string `json:"name"`
	Note       string `json:"note,omitempty"`
	// Unknown are the fields that only the cluster can determine, or the reason why any of them may differ.
	Unknown []string `json:"unknown,omitempty"`
	// Diff is a unified diff of its YAML without file headers. The values of Secrets are masked.
	Diff string `json:"diff,omitempty"`
}

// String names the object.
func (o Object) String() string {
	return o.Kind + " " + strings.TrimPrefix(o.Namespace+"/"+o.Name, "/")
}

func (e Effect) isEmpty() bool {
	return len(e.Errors)+len(e.Unknown)+len(e.Steps)+len(e.Objects)+len(e.Hooks) == 0
}

// diffs returns the objects followed by the hooks.
func (e Effect) diffs() []Object { return slices.Concat(e.Objects, e.Hooks) }

// Differs reports whether anything changes or may change. Waiting clusters count, because their eventual content is
// unknown.
func (r *Report) Differs() bool {
	return len(r.Errors)+len(r.Conflicts)+len(r.Unknown) > 0 ||
		slices.ContainsFunc(r.Groups, func(g *Group) bool { return g.Leaving || len(g.Waiting) > 0 || !g.isEmpty() })
}

// Fails reports whether the hub would refuse the change, or an agent could not render it.
func (r *Report) Fails() bool {
	return len(r.Errors) > 0 || slices.ContainsFunc(r.Groups, func(g *Group) bool { return len(g.Errors) > 0 })
}

// add merges a group into the one with the same diff.
func (r *Report) add(group Group) {
	diff := group
	diff.Clusters, diff.Spaces = nil, nil
	encoded, _ := json.Marshal(diff) // it has only plain types
	key := sha256.Sum256(encoded)
	if r.groups == nil {
		r.groups = map[[sha256.Size]byte]*Group{}
	}
	if r.groups[key] == nil {
		r.groups[key], r.Groups = &diff, append(r.Groups, &diff)
	}
	merged := r.groups[key]
	merged.Clusters, merged.Spaces = append(merged.Clusters, group.Clusters...), append(merged.Spaces, group.Spaces...)
}

func (r *Report) notef(format string, args ...any) {
	if note := fmt.Sprintf(format, args...); !slices.Contains(r.Notes, note) {
		r.Notes = append(r.Notes, note)
	}
}

// sort orders the groups by stage, and puts clusters that leave first and those without a change last.
func (r *Report) sort() {
	rank := func(g *Group) int { return slices.Index([]bool{g.Leaving, !g.isEmpty(), true}, true) }
	r.Groups = append([]*Group{}, r.Groups...)
	for _, group := range r.Groups {
		group.Clusters, group.Spaces = sorted(group.Clusters), sorted(group.Spaces)
	}
	slices.SortStableFunc(r.Groups, func(a, b *Group) int {
		return cmp.Or(slices.Index(r.stages, a.Stage)-slices.Index(r.stages, b.Stage), rank(a)-rank(b), slices.Compare(a.Clusters, b.Clusters))
	})
}

func sorted(texts []string) []string { return slices.Compact(slices.Sorted(slices.Values(texts))) }

func firstFew(names []string) string {
	const limit = 5
	text := strings.Join(names[:min(len(names), limit)], ", ")
	if len(names) > limit {
		text += fmt.Sprintf(" and %d more", len(names)-limit)
	}
	return text
}

// Title names the clusters of a group.
func (g *Group) Title() string {
	title := condition.Count(len(g.Clusters), "cluster") + " (" + firstFew(g.Clusters) + ")"
	if g.Hub {
		title = "the hub"
	}
	if g.Stage != "" {
		title = "stage " + g.Stage + ", " + title
	}
	if g.Source != "" {
		title = "Space " + g.Source + ", " + title
	}
	return title
}

// Summary counts what happens on each cluster of a group.
func (g *Group) Summary() string {
	var parts []string
	add := func(when bool, text string) {
		if when {
			parts = append(parts, text)
		}
	}
	add(g.Leaving, "no longer selected")
	counts := map[Action]int{}
	for _, object := range g.Objects {
		counts[object.Action]++
	}
	for _, action := range actions[:len(actions)-1] {
		add(counts[action] > 0, fmt.Sprintf("%d to %s", counts[action], action))
	}
	add(counts[Unknown]+len(g.Unknown) > 0, fmt.Sprintf("%d unknown", counts[Unknown]+len(g.Unknown)))
	add(len(g.Hooks) > 0, condition.Count(len(g.Hooks), "changed hook"))
	add(len(g.Steps) > 0, condition.Count(len(g.Steps), "step")+" to run")
	add(len(g.Errors) > 0, condition.Count(len(g.Errors), "error"))
	add(len(g.Waiting) > 0, "waiting")
	add(g.Unavailable, "unavailable, so its state is unknown")
	add(len(parts) == 0, "no changes")
	return strings.Join(parts, ", ")
}

// Section is a list of findings that come before the diffs.
type Section struct {
	Title string
	Lines []string
}

const titleLeaving, titleDeletions = "Clusters that leave", "Deletions"

// Highlights returns the findings that a reviewer must not miss, the most dangerous first.
func (r *Report) Highlights() []Section {
	var conflicts, leaving, deletions, steps, waiting []string
	failures, unknown := slices.Clone(r.Errors), slices.Clone(r.Unknown)
	for _, conflict := range r.Conflicts {
		location := strings.Join(strings.Fields(conflict.File+" "+conflict.Resource+" "+conflict.Path), " ")
		conflicts = append(conflicts, fmt.Sprintf("stage %s, Space %s: %s", conflict.Stage, conflict.Space, location))
	}
	for _, group := range r.Groups {
		appendTitled := func(lines []string, texts ...string) []string {
			for _, text := range texts {
				lines = append(lines, group.Title()+": "+text)
			}
			return lines
		}
		failures, unknown, waiting = appendTitled(failures, group.Errors...), appendTitled(unknown, group.Unknown...), appendTitled(waiting, group.Waiting...)
		if group.Leaving {
			leaving = appendTitled(leaving, group.Summary())
		}
		for _, object := range group.Objects {
			if object.Action == Delete {
				deletions = appendTitled(deletions, object.String()+inParentheses(object.Note))
			}
		}
		for _, step := range group.Steps {
			text := fmt.Sprintf("%s of component %s runs %s (%s)", step.Event, step.Component, step.Name, step.Type)
			if step.If != "" {
				text += " if " + step.If
			}
			steps = appendTitled(steps, text)
		}
	}
	return slices.DeleteFunc([]Section{
		{"Errors", failures}, {"Merge conflicts", conflicts}, {titleLeaving, leaving}, {titleDeletions, deletions},
		{"Workflow steps", steps}, {"Waiting", waiting}, {"Unknown", unknown}, {"Notes", r.Notes},
	}, func(section Section) bool { return len(section.Lines) == 0 })
}

func inParentheses(text string) string {
	if text == "" {
		return ""
	}
	return " (" + text + ")"
}

// Heading describes what happens to an object.
func (o Object) Heading() string {
	const limit = 5
	heading := string(o.Action) + " " + o.String() + inParentheses(o.Note)
	if len(o.Unknown) > 0 {
		heading += "; the cluster determines " + strings.Join(o.Unknown[:min(len(o.Unknown), limit)], ", ")
	}
	if len(o.Unknown) > limit {
		heading += fmt.Sprintf(" and %d more", len(o.Unknown)-limit)
	}
	return heading
}
