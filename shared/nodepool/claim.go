package nodepool

import (
	"iter"
	"maps"
	"slices"
	"strings"
)

// ClaimName is the name of the ClusterClaim that lists a cluster's pools.
const ClaimName = "node-pools.wheelwright.dev"

const (
	// maxClaim is OCM's size limit for a claim, in bytes.
	maxClaim = 1024
	// truncationMarker ends a claim that omits pools. It sorts before all pools.
	truncationMarker = "..."
)

// Claim returns the sorted pools of all nodes, each as prefix/namespace/type, where prefix may be empty. If they do not
// all fit, it truncates the list and complete is false.
func Claim(nodes iter.Seq[map[string]string]) (claim string, complete bool) {
	pools := map[string]struct{}{}
	for labels := range nodes {
		for key, namespace := range labels {
			prefix, name := splitLabel(key)
			typ := labels[Label(prefix, Type)]
			if name == Namespace && namespace != "" && (typ == General || typ == Agent) {
				pools[prefix+"/"+namespace+"/"+typ] = struct{}{}
			}
		}
	}
	claim = strings.Join(slices.Sorted(maps.Keys(pools)), ",")
	if len(claim) <= maxClaim {
		return claim, true
	}
	head := claim[:maxClaim-len(truncationMarker)]
	return head[:strings.LastIndexByte(head, ',')+1] + truncationMarker, false
}

func splitLabel(key string) (prefix, name string) {
	if i := strings.LastIndexByte(key, '/'); i >= 0 {
		return key[:i], key[i+1:]
	}
	return "", key
}

// InClaim reads the pools of a namespace from a claim.
func InClaim(claim, prefix, namespace string) Pools {
	pools, general := strings.Split(claim, ","), prefix+"/"+namespace+"/"+General
	return Pools{
		General: slices.Contains(pools, general),
		Agent:   slices.Contains(pools, prefix+"/"+namespace+"/"+Agent),
		// The list is sorted, so only pools after its last entry can be missing.
		Unlisted: slices.Contains(pools, truncationMarker) && slices.Max(pools) < general,
	}
}
