package trust

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const (
	// shards is the number of ConfigMaps that store accepted statements. Sharding keeps writes small.
	shards = 16
	// maxEntries keeps a shard below the 1 MiB limit of a ConfigMap, at up to about 200 bytes per entry.
	maxEntries = 4000
)

// shard is a ConfigMap of accepted statements, keyed by object name. Entries outlive their objects, because names can
// be reused. The agent is its only writer, and so reads it once.
type shard struct {
	mutex   sync.Mutex
	name    string
	entries map[string]string // nil until loaded
}

// entry identifies the newest accepted statement for a name, and its object.
type entry struct {
	sequence int64
	uid      types.UID
	// digest is the hash of the signed payload.
	digest string
}

func digestOf(signed *corev1alpha1.Envelope) string {
	sum := sha256.Sum256(signed.Payload)
	return base64.RawStdEncoding.EncodeToString(sum[:])
}

func parseEntry(text string) entry {
	first, rest, _ := strings.Cut(text, " ")
	uid, digest, _ := strings.Cut(rest, " ")
	sequence, _ := strconv.ParseInt(first, 10, 64) // treat a malformed number as 0
	return entry{sequence: sequence, uid: types.UID(uid), digest: digest}
}

func (e entry) String() string { return fmt.Sprintf("%d %s %s", e.sequence, e.uid, e.digest) }

// lockShard returns the shard for key, loaded and locked.
func (t *Trust) lockShard(ctx context.Context, key string) (*shard, error) {
	hash := fnv.New32a()
	_, _ = hash.Write([]byte(key)) // never fails
	index := hash.Sum32() % shards
	shard := &t.accepted[index]
	shard.mutex.Lock()
	if shard.entries != nil {
		return shard, nil
	}
	shard.name = fmt.Sprintf("wheelwright-agent-accepted-%x", index)
	stored := &corev1.ConfigMap{ObjectMeta: t.objectMeta(shard.name)}
	if stored.Namespace != "" { // without a namespace there are no keys, so nothing was accepted
		err := t.options.SpokeClient.Get(ctx, types.NamespacedName{Namespace: stored.Namespace, Name: stored.Name}, stored)
		if err != nil && !apierrors.IsNotFound(err) {
			shard.mutex.Unlock()
			return nil, fmt.Errorf("reading the accepted statements in ConfigMap %s/%s: %w", t.options.Namespace, shard.name, err)
		}
	}
	shard.entries = map[string]string{}
	maps.Copy(shard.entries, stored.Data)
	return shard, nil
}

// persist writes an entry to the ConfigMap, and only then to the in-memory copy.
func (t *Trust) persist(ctx context.Context, shard *shard, key string, current entry) error {
	entries := maps.Clone(shard.entries)
	for _, old := range entriesToEvict(entries) {
		delete(entries, old)
	}
	entries[key] = current.String()
	stored := &corev1.ConfigMap{ObjectMeta: t.objectMeta(shard.name), Data: entries}
	err := t.options.SpokeClient.Update(ctx, stored)
	if apierrors.IsNotFound(err) {
		err = t.options.SpokeClient.Create(ctx, stored)
	}
	if err != nil {
		return fmt.Errorf("recording the accepted statement in ConfigMap %s/%s: %w", t.options.Namespace, shard.name, err)
	}
	shard.entries = entries
	return nil
}

// entriesToEvict returns the oldest quarter of a full shard. An evicted object is accepted again as long as its work
// exists.
func entriesToEvict(entries map[string]string) []string {
	if len(entries) < maxEntries {
		return nil
	}
	oldest := slices.SortedFunc(maps.Keys(entries), func(a, b string) int {
		return cmp.Compare(parseEntry(entries[a]).sequence, parseEntry(entries[b]).sequence)
	})
	return oldest[:maxEntries/4]
}
