package revisions

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/internal/variants"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const (
	// ValuesLabel marks the ControllerRevisions that hold a valuesRecord. Its value is the revision of the Application.
	ValuesLabel = "core.wheelwright.dev/cluster-values-of"
	// maxRecordBytes is the size at which a record is full.
	maxRecordBytes = 512 << 10
	// recordGrace keeps a record after its last use, because the cache may not show the works that were written from it yet.
	recordGrace = 10 * time.Minute
)

// valuesRecord holds the inputs that some clusters had for a revision. The hub needs them to re-sign what a relabeled
// cluster still runs. They are not read from the works, because write access to a work must not control what the hub
// signs.
type valuesRecord struct {
	Revision int64         `json:"revision"`
	Groups   []valuesGroup `json:"groups"`
}

type valuesGroup struct {
	variants.Inputs
	Clusters []string `json:"clusters"`
	// Changed is true if the clusters had other inputs for this revision before.
	Changed bool `json:"changed,omitempty"`
}

// Entry is one cluster's entry in a record.
type Entry struct {
	variants.Inputs
	Key     string
	record  int64
	Changed bool
}

// Variant returns the variant for a rollout.Member. A cluster that returns to earlier values gets a new variant.
func (e Entry) Variant() string { return strconv.FormatInt(e.record, 10) }

type storedRecord struct {
	revision int64
	entries  map[string]Entry
	used     time.Time
}

type clusterAt struct {
	revision int64
	cluster  string
}

// Ledger has all records of an Application. Records are immutable, and each has only the clusters whose inputs were new.
type Ledger struct {
	records map[int64]*storedRecord
	latest  map[clusterAt]Entry
	last    int64
}

func (l *Ledger) add(number int64, record valuesRecord, now time.Time) {
	stored := &storedRecord{revision: record.Revision, entries: map[string]Entry{}, used: now}
	for _, group := range record.Groups {
		entry := Entry{group.Inputs, group.Key(), number, group.Changed}
		for _, cluster := range group.Clusters {
			if before, had := l.latest[clusterAt{record.Revision, cluster}]; had && before.record != number {
				l.records[before.record].used = now
			}
			stored.entries[cluster], l.latest[clusterAt{record.Revision, cluster}] = entry, entry
		}
	}
	l.records[number], l.last = stored, number
}

// Of returns the entry that a work was written from, and its revision.
func (l *Ledger) Of(work dispatch.Work) (found Entry, revision int64, known bool) {
	stored := l.records[RecordOf(work)]
	if stored == nil || stored.revision != RevisionOf(work) {
		return Entry{}, 0, false
	}
	found, known = stored.entries[work.Cluster]
	return found, stored.revision, known
}

// At returns the entry of a cluster in a record. If that record is not one of the revision, it returns the revision's latest entry.
func (l *Ledger) At(revision, record int64, cluster string) (found Entry, known bool) {
	if stored := l.records[record]; stored != nil && stored.revision == revision {
		if found, known = stored.entries[cluster]; known {
			return found, true
		}
	}
	found, known = l.latest[clusterAt{revision, cluster}]
	return found, known
}

// RecordOf returns the number of the record that a work was written from, or 0.
func RecordOf(work dispatch.Work) int64 {
	_, variant := rollout.WrittenFor(work)
	return numberOf(variant)
}

// RevisionOf returns the revision that a work was written for, or 0.
func RevisionOf(work dispatch.Work) int64 {
	revision, _ := rollout.WrittenFor(work)
	return numberOf(revision)
}

func numberOf(annotation string) int64 {
	if annotation == "" { // the common case, for which ParseInt allocates an error
		return 0
	}
	number, _ := strconv.ParseInt(annotation, 10, 64)
	return number
}

// missing returns the records needed for inputs that differ from their cluster's latest entry.
func (l *Ledger) missing(revision int64, wanted map[string]variants.Inputs) []valuesRecord {
	var records []valuesRecord
	size, groups := maxRecordBytes, map[string]int{}
	for _, cluster := range slices.Sorted(maps.Keys(wanted)) {
		before, had := l.latest[clusterAt{revision, cluster}]
		key := wanted[cluster].Key()
		if had && before.Key == key {
			continue
		}
		if size >= maxRecordBytes {
			records, size, groups = append(records, valuesRecord{Revision: revision}), 0, map[string]int{}
		}
		record, key := &records[len(records)-1], strconv.FormatBool(had)+key
		if _, known := groups[key]; !known {
			groups[key], size = len(record.Groups), size+len(key)+len(`,"clusters":[],"changed":,`)
			record.Groups = append(record.Groups, valuesGroup{Inputs: wanted[cluster], Changed: had})
		}
		group := &record.Groups[groups[key]]
		group.Clusters, size = append(group.Clusters, cluster), size+len(cluster)+len(`"",`)
	}
	return records
}

func recordMeta(app *corev1alpha1.Application, number int64) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: app.Namespace, Name: revisionName(app, number) + "-values"}
}

func (s Store) createRecord(ctx context.Context, app *corev1alpha1.Application, number int64, record valuesRecord) error {
	raw, err := json.Marshal(record)
	if err == nil {
		object := &appsv1.ControllerRevision{ObjectMeta: recordMeta(app, number), Data: runtime.RawExtension{Raw: raw}, Revision: number}
		object.Labels = map[string]string{UIDLabel: string(app.UID), ValuesLabel: strconv.FormatInt(record.Revision, 10)}
		object.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(app, corev1alpha1.GroupVersion.WithKind("Application"))}
		err = s.HubClient.Create(ctx, object)
	}
	if err != nil {
		return fmt.Errorf("storing the cluster values of Application %s/%s: %w", app.Namespace, app.Name, err)
	}
	return nil
}

// ReadLedger reads all records of an Application.
func (s Store) ReadLedger(ctx context.Context, app *corev1alpha1.Application, now time.Time) (*Ledger, error) {
	list := &appsv1.ControllerRevisionList{}
	err := s.HubReader.List(ctx, list, client.InNamespace(app.Namespace), client.MatchingLabels{UIDLabel: string(app.UID)}, client.HasLabels{ValuesLabel})
	if err != nil {
		return nil, fmt.Errorf("listing the cluster values of Application %s/%s: %w", app.Namespace, app.Name, err)
	}
	slices.SortFunc(list.Items, func(a, b appsv1.ControllerRevision) int { return cmp.Compare(a.Revision, b.Revision) })
	ledger := &Ledger{records: map[int64]*storedRecord{}, latest: map[clusterAt]Entry{}}
	for _, item := range list.Items {
		var record valuesRecord
		if err := json.Unmarshal(item.Data.Raw, &record); err != nil {
			return nil, fmt.Errorf("decoding ControllerRevision %s/%s: %w", item.Namespace, item.Name, err)
		}
		ledger.add(item.Revision, record, now)
	}
	return ledger, nil
}

// Record stores the inputs of clusters that are new for a revision, and returns the entries of all of them. After an error, read the
// ledger again: a record may have been created anyway.
func (s Store) Record(
	ctx context.Context, app *corev1alpha1.Application, stored *Ledger, revision int64, wanted map[string]variants.Inputs, now time.Time,
) (map[string]Entry, error) {
	for _, record := range stored.missing(revision, wanted) {
		if err := s.createRecord(ctx, app, stored.last+1, record); err != nil {
			return nil, err
		}
		stored.add(stored.last+1, record, now)
	}
	entries := make(map[string]Entry, len(wanted))
	for cluster := range wanted {
		entries[cluster] = stored.latest[clusterAt{revision, cluster}]
		stored.records[entries[cluster].record].used = now
	}
	return entries, nil
}

// PruneRecords deletes the records that no cluster has used for a while and that no work was written from. The last one stays, so that its
// number is not used again. If it has deleted any, even before an error, read the ledger again.
func (s Store) PruneRecords(
	ctx context.Context, app *corev1alpha1.Application, stored *Ledger, works rollout.Works, now time.Time,
) (deleted bool, err error) {
	for _, clusterWorks := range works {
		for _, work := range clusterWorks {
			if found, _, isKnown := stored.Of(work); isKnown {
				stored.records[found.record].used = now
			}
		}
	}
	for number, record := range stored.records {
		if number == stored.last || now.Sub(record.used) < recordGrace {
			continue
		}
		if err := s.HubClient.Delete(ctx, &appsv1.ControllerRevision{ObjectMeta: recordMeta(app, number)}); client.IgnoreNotFound(err) != nil {
			return deleted, fmt.Errorf("deleting unused cluster values of Application %s/%s: %w", app.Namespace, app.Name, err)
		}
		deleted = true
	}
	return deleted, nil
}
