package peerimport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// maxOrigins stops the conversion if objects generate each other endlessly.
const maxOrigins = 20000

// Input is a directory, or a file with its content.
type Input struct {
	Path  string
	IsDir bool
	Text  string
}

// Options selects the inputs, and supplies settings that the repository does not record.
type Options struct {
	Inputs []Input
	// Root of the repository. It defaults to the git work tree of the first input.
	Root string
	// Repo is its address. It defaults to what the objects name, or else to the checkout's remote.
	Repo string
	// LocalCluster is the cluster that the tool runs on, unless the name of a directory says otherwise.
	LocalCluster string
	// Clusters has the name of a ManagedCluster for a cluster's directory, name or server.
	Clusters map[string]string
	// ManagedClusters are the whole fleet, or nil if it is unknown.
	ManagedClusters []clusterv1.ManagedCluster
	// Variables supplies Flux variables that have no value in the repository.
	Variables map[string]string
	// Values are the texts of values files for the charts that generate Argo CD Applications, and that no Application refers to.
	Values []string
	// ClusterSet is bound to each namespace.
	ClusterSet string
	// Paused pauses all Spaces, not only incomplete ones.
	Paused bool
}

// Result is a converted repository.
type Result struct {
	// Gaps and Notes are about the repository as a whole.
	Gaps, Notes []string

	origins    []*origin
	spaces     []*space
	clusterSet string
}

// Spaces returns the Spaces, sorted by namespace and name.
func (r *Result) Spaces() []*changev1alpha1.Space {
	var spaces []*changev1alpha1.Space
	for _, space := range r.spaces {
		spaces = append(spaces, space.object)
	}
	return spaces
}

// converter holds the state that the readers share.
type converter struct {
	Options
	repository *checkout
	result     *Result
	// followed are the directories that converted objects deliver, and used the files that their builds have read.
	followed, used map[string]bool
	// declared has each object's origin, by cluster, kind, namespace and name.
	declared map[string]*origin
	// hosts is the set of hosts that the hub will download from.
	hosts map[string]bool
	// unused are the flags that have had no effect so far.
	unused map[string]bool

	flux  map[string]*fluxCluster
	waves []declaredWaves
	fleet fleetReader
}

// Convert reads the inputs. An error means that nothing could be converted; the problems of single objects are in the result. The program must
// call workers.Serve first thing in main.
func Convert(ctx context.Context, options Options) (*Result, error) {
	for _, name := range append(slices.Sorted(maps.Values(options.Clusters)), options.LocalCluster) {
		if len(validation.IsDNS1123Label(name)) > 0 {
			return nil, fmt.Errorf("%q is not the name of a ManagedCluster", name)
		}
	}
	if len(validation.IsDNS1123Subdomain(options.ClusterSet)) > 0 {
		return nil, fmt.Errorf("%q is not the name of a ManagedClusterSet", options.ClusterSet)
	}
	repository, err := openCheckout(options.Root, options.Inputs)
	if err != nil {
		return nil, err
	}
	defer repository.close()
	c := &converter{
		Options: options, repository: repository, result: &Result{clusterSet: options.ClusterSet},
		followed: map[string]bool{}, used: map[string]bool{}, declared: map[string]*origin{}, hosts: map[string]bool{}, flux: map[string]*fluxCluster{},
	}
	c.unused = options.flags()
	if err := c.readInputs(ctx); err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(c.flux)) {
		c.flux[name].finish(ctx)
	}
	c.readFleet(ctx)
	switch {
	case len(c.result.origins) == 0:
		return nil, errors.New("the input has no objects of Flux, Argo CD or Fleet, and no fleet.yaml: to deliver a chart or manifests, use wheel deploy --git")
	case len(c.result.origins) >= maxOrigins:
		return nil, fmt.Errorf("the input has more than %d objects: import one directory at a time", maxOrigins)
	}
	c.writeSpaces(ctx)
	for _, flag := range sortedKeys(c.unused) {
		c.result.Gaps = append(c.result.Gaps, flag+" has no effect, because nothing in the input needs it: correct it, or remove it")
	}
	if len(c.hosts) > 0 {
		c.result.note("The hub downloads from these hosts, so add them to its chart value dependencyHosts: %s", strings.Join(slices.Sorted(maps.Keys(c.hosts)), ", "))
	}
	return c.result, ctx.Err()
}

// flags names the options that are for particular objects.
func (o Options) flags() map[string]bool {
	flags := map[string]bool{}
	for name := range o.Clusters {
		flags["--cluster "+name] = true
	}
	for name := range o.Variables {
		flags["--var "+name] = true
	}
	if len(o.Values) > 0 {
		flags["--values"] = true
	}
	return flags
}

// cluster returns the ManagedCluster that a directory or a tool's name for a cluster stands for.
func (c *converter) cluster(name string) string {
	delete(c.unused, "--cluster "+name)
	return cmp.Or(c.Clusters[name], dnsLabel(name))
}

func (r *Result) note(format string, args ...any) {
	r.Notes = appendNew(r.Notes, fmt.Sprintf(format, args...))
}

func appendNew[T comparable](list []T, items ...T) []T {
	for _, item := range items {
		if !slices.Contains(list, item) {
			list = append(list, item)
		}
	}
	return list
}
