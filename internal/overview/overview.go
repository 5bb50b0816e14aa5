package overview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Kinds of deployments.
const (
	KindSpace       = "Space"
	KindApplication = "Application"
)

// Objects holds the hub objects that a user can read. They are not modified, and results share memory with them.
type Objects struct {
	Spaces       []*changev1alpha1.Space
	Applications []*corev1alpha1.Application
	// Orders explain why a stage lacks a revision. Completed and superseded orders may be omitted.
	Orders []*changev1alpha1.ChangeOrder
}

// Deployment is what a user deploys under one name: a base Space with its variants, or an Application that none of the Spaces released.
type Deployment struct {
	Namespace, Name, Kind string
	// Latest is the highest revision of the base that a stage or an order has.
	Latest int64
	// Rows has at least one entry, in the order of promotion.
	Rows []Row
}

// Row is one stage of a deployment, or all of a deployment that has none. Its JSON is the output of wheel list.
type Row struct {
	Namespace string `json:"namespace"`
	// Name is the deployment's name.
	Name  string `json:"name"`
	Kind  string `json:"kind"`
	Stage string `json:"stage,omitempty"`
	// Space delivers the row. It is empty for an Application.
	Space string `json:"space,omitempty"`
	// Applications deliver the row, in TargetNamespace.
	Applications    []string `json:"applications,omitempty"`
	TargetNamespace string   `json:"targetNamespace,omitempty"`
	Version
	// Behind is true if the deployment has a later revision than this row.
	Behind bool `json:"behind"`
	// Hub is true if the row is applied to the hub itself. It has no clusters then.
	Hub      bool     `json:"hub,omitempty"`
	Clusters Clusters `json:"clusters"`
	Status
	// Updated is when the release began, or when an Application was last written to a cluster.
	Updated time.Time `json:"updated,omitzero"`
}

// Clusters counts the selected clusters of a row by their state.
type Clusters struct {
	Desired     int32 `json:"desired"`
	Healthy     int32 `json:"healthy"`
	Progressing int32 `json:"progressing"`
	Failed      int32 `json:"failed"`
	Waiting     int32 `json:"waiting"`
	Offline     int32 `json:"offline"`
}

// Version describes the content that a row runs. It is empty if nothing is released, or if the hub has no record of it.
type Version struct {
	// Revision is the base Space's revision, as printed by wheel deploy, even for a stage. A standalone Application
	// uses its own.
	Revision int64                         `json:"revision,omitempty"`
	Charts   []changev1alpha1.ChartVersion `json:"charts,omitempty"`
	Commit   string                        `json:"commit,omitempty"`
	Ref      string                        `json:"ref,omitempty"`
	Images   []string                      `json:"images,omitempty"`
	// Incomplete says why Charts or Images may lack entries.
	Incomplete string `json:"incomplete,omitempty"`
	// Hash identifies the content of a Space's release.
	Hash string `json:"hash,omitempty"`
}

// Chart returns the charts as Helm names them, such as hello-0.1.0.
func (v Version) Chart() string {
	names := make([]string, len(v.Charts))
	for i, chart := range v.Charts {
		names[i] = strings.Trim(chart.Name+"-"+chart.Version, "-")
	}
	return strings.Join(names, ",")
}

// ShortCommit returns the abbreviated commit, after its tag if it has one.
func (v Version) ShortCommit() string {
	if tag, isTag := strings.CutPrefix(v.Ref, "refs/tags/"); isTag {
		return fmt.Sprintf("%s@%.7s", tag, v.Commit)
	}
	return fmt.Sprintf("%.7s", v.Commit)
}

// Label returns the charts and the commit, or "" if there are none.
func (v Version) Label() string { return strings.TrimSpace(v.Chart() + " " + v.ShortCommit()) }

// Deployments returns all deployments, sorted by namespace and name.
func Deployments(objects Objects) []Deployment { return newIndex(objects).deployments() }

// Rows returns the rows of deployments, in their order.
func Rows(deployments []Deployment) []Row {
	rows := []Row{}
	for _, deployment := range deployments {
		rows = append(rows, deployment.Rows...)
	}
	return rows
}

// index provides lookups of related objects.
type index struct {
	Objects
	spaces map[types.NamespacedName]*changev1alpha1.Space
	// released has the Applications of each of the Spaces, and plain the others.
	released map[types.UID][]*corev1alpha1.Application
	plain    []*corev1alpha1.Application
	// orders is keyed by base Space.
	orders map[types.NamespacedName][]*changev1alpha1.ChangeOrder
}

func key(namespace, name string) types.NamespacedName {
	return types.NamespacedName{Namespace: namespace, Name: name}
}

func newIndex(objects Objects) *index {
	x := &index{
		Objects: objects, spaces: map[types.NamespacedName]*changev1alpha1.Space{},
		released: map[types.UID][]*corev1alpha1.Application{}, orders: map[types.NamespacedName][]*changev1alpha1.ChangeOrder{},
	}
	for _, space := range objects.Spaces {
		x.spaces[key(space.Namespace, space.Name)], x.released[space.UID] = space, nil
	}
	for _, app := range objects.Applications {
		uid := types.UID(app.Labels[changev1alpha1.SpaceUIDLabel])
		if apps, isKnown := x.released[uid]; isKnown && uid != "" {
			x.released[uid] = append(apps, app)
		} else {
			x.plain = append(x.plain, app)
		}
	}
	for _, order := range objects.Orders {
		base := key(order.Namespace, order.Spec.Space)
		x.orders[base] = append(x.orders[base], order)
	}
	return x
}

func (x *index) deployments() []Deployment {
	var all []Deployment
	for _, family := range x.families() {
		all = append(all, x.deploymentOf(family))
	}
	for _, app := range x.plain {
		row := applicationRow(app)
		all = append(all, Deployment{Namespace: app.Namespace, Name: app.Name, Kind: KindApplication, Latest: row.Revision, Rows: []Row{row}})
	}
	slices.SortFunc(all, func(a, b Deployment) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name), cmp.Compare(b.Kind, a.Kind))
	})
	return all
}
