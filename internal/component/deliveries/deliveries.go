package deliveries

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// maxBytes bounds a summary, which shares the size limit of an object with the spec.
const maxBytes = 128 << 10

// Work holds the fields of a ManifestWork that a summary uses.
type Work struct {
	Cluster string
	Source
	// Hash is the content hash.
	Hash    string
	Healthy bool
	// Written may be zero.
	Written time.Time
}

// Source holds the DeliveredComponent fields that the works of a group share.
type Source struct {
	FullName                string
	Revision, ClusterValues int64
	DefaultAccount          string
	Deleting                bool
}

// Summarize groups works, sorting the slice in place. The result does not depend on the input order.
func Summarize(works []Work) *corev1alpha1.ApplicationDeliveries {
	type key struct {
		Source
		hash string
	}
	type group struct {
		key
		clusters, healthy []int
		hashes            []string
		written           time.Time
	}
	slices.SortFunc(works, func(a, b Work) int {
		return cmp.Or(cmp.Compare(a.Cluster, b.Cluster), cmp.Compare(a.FullName, b.FullName))
	})
	summary, byKey, groups := &corev1alpha1.ApplicationDeliveries{}, map[key]*group{}, []*group(nil)
	for i, work := range works {
		if i == 0 || work.Cluster != works[i-1].Cluster {
			summary.Clusters = append(summary.Clusters, work.Cluster)
		}
		k, index := key{Source: work.Source}, len(summary.Clusters)-1
		if work.ClusterValues == 0 { // otherwise each cluster can have another hash
			k.hash = work.Hash
		}
		g := byKey[k]
		if g == nil {
			g = &group{key: k}
			byKey[k], groups = g, append(groups, g)
		}
		g.clusters, g.hashes = append(g.clusters, index), append(g.hashes, work.Hash)
		if work.Healthy {
			g.healthy = append(g.healthy, index)
		}
		if work.Written.After(g.written) {
			g.written = work.Written
		}
	}
	slices.SortStableFunc(groups, func(a, b *group) int { return cmp.Compare(a.FullName, b.FullName) })
	for _, g := range groups {
		entry := corev1alpha1.DeliveredComponent{
			FullName: g.FullName, Clusters: formatIndexes(g.clusters), Healthy: formatIndexes(g.healthy), Deleting: g.Deleting,
			Revision: g.Revision, ClusterValues: g.ClusterValues, DefaultServiceAccountName: g.DefaultAccount, Digest: Digest(g.hashes),
		}
		if !g.written.IsZero() {
			entry.LastWriteTime = &metav1.MicroTime{Time: g.written}
		}
		summary.Components = append(summary.Components, entry)
	}
	if encoded, err := json.Marshal(summary); err != nil || len(encoded) > maxBytes {
		return &corev1alpha1.ApplicationDeliveries{TooLarge: true}
	}
	return summary
}

// Digest combines the content hashes of a group, in the order of its clusters.
func Digest(hashes []string) string {
	sum := sha256.New()
	for _, hash := range hashes {
		_, _ = io.WriteString(sum, hash) // writing to a hash never fails
	}
	return hex.EncodeToString(sum.Sum(nil)[:8])
}

// Group is a DeliveredComponent with the names of its clusters.
type Group struct {
	Source
	Clusters []string
	Healthy  sets.Set[string]
	Digest   string
	// Written may be zero.
	Written time.Time
}

// Of decodes the summary of an Application. If it is unavailable, the error explains why.
func Of(app *corev1alpha1.Application) ([]Group, error) {
	summary := app.Status.Deliveries
	switch {
	case summary == nil && app.Status.ObservedGeneration <= 0: // the hub has not processed it yet
		return nil, nil
	case summary == nil:
		return nil, errors.New("the hub does not report status.deliveries: an administrator must upgrade the hub and its CRDs")
	case summary.TooLarge:
		return nil, fmt.Errorf("status.deliveries would exceed %d KiB: split the Application", maxBytes>>10)
	}
	groups := make([]Group, len(summary.Components))
	for i, entry := range summary.Components {
		clusters, clustersErr := pick(summary.Clusters, entry.Clusters)
		healthy, healthyErr := pick(summary.Clusters, entry.Healthy)
		if err := cmp.Or(clustersErr, healthyErr); err != nil {
			return nil, fmt.Errorf("status.deliveries.components[%d] is invalid: %w", i, err)
		}
		groups[i] = Group{Clusters: clusters, Healthy: sets.New(healthy...), Digest: entry.Digest, Source: Source{
			FullName: entry.FullName, Revision: entry.Revision, ClusterValues: entry.ClusterValues,
			DefaultAccount: entry.DefaultServiceAccountName, Deleting: entry.Deleting,
		}}
		if entry.LastWriteTime != nil {
			groups[i].Written = entry.LastWriteTime.Time
		}
	}
	return groups, nil
}
