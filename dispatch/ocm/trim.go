package ocm

import (
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/worklist"
)

// Trim reduces a work to what Read needs, before a cache keeps it. It drops the spec, managedFields and most of the conditions, and
// shares the strings that the works of different clusters have in common.
func Trim(object any) (any, error) {
	work, ok := object.(*workv1.ManifestWork)
	if !ok {
		return object, nil
	}
	work.ManagedFields, work.Spec = nil, workv1.ManifestWorkSpec{}
	common.mutex.Lock()
	defer common.mutex.Unlock()
	work.Labels, work.Annotations = common.shareMap(work.Labels), common.shareMap(work.Annotations)
	common.share(&work.APIVersion, &work.Kind, &work.Namespace, &work.Name)
	for i := range work.Finalizers {
		common.share(&work.Finalizers[i])
	}
	work.Status.Conditions = trimConditions(work.Status.Conditions, func(cond metav1.Condition) bool { return cond.Type == workv1.WorkApplied })
	for i := range work.Status.ResourceStatus.Manifests {
		manifest := &work.Status.ResourceStatus.Manifests[i]
		id := &manifest.ResourceMeta
		common.share(&id.Group, &id.Version, &id.Kind, &id.Resource, &id.Namespace, &id.Name)
		manifest.Conditions = trimConditions(manifest.Conditions, func(metav1.Condition) bool { return true })
	}
	return work, nil
}

// trimConditions filters conditions into a slice without spare capacity. It drops the reason and message of true
// conditions.
func trimConditions(conditions []metav1.Condition, keep func(metav1.Condition) bool) []metav1.Condition {
	count := 0
	for _, cond := range conditions {
		if !keep(cond) {
			continue
		}
		if common.share(&cond.Type); cond.Status == metav1.ConditionTrue {
			cond.Status, cond.Reason, cond.Message = metav1.ConditionTrue, "", ""
		}
		conditions[count], count = cond, count+1
	}
	return append([]metav1.Condition(nil), conditions[:count]...)
}

// maxCommon bounds the number of shared strings. When it is reached, sharing starts over.
const maxCommon = 1 << 15

// common has the strings that cached works share. Package unique would forget them at each garbage collection, since a string keeps no
// handle alive.
var common = sharedStrings{known: map[string]string{}}

type sharedStrings struct {
	mutex sync.Mutex
	known map[string]string
}

func (s *sharedStrings) share(values ...*string) {
	for _, value := range values {
		if shared, found := s.known[*value]; found {
			*value = shared
			continue
		}
		if len(s.known) >= maxCommon {
			clear(s.known)
		}
		if len(*value) <= 256 {
			s.known[*value] = *value
		}
	}
}

func (s *sharedStrings) shareMap(values map[string]string) map[string]string {
	if values == nil {
		return nil
	}
	shared := make(map[string]string, len(values))
	for key, value := range values {
		if s.share(&key); key != dispatch.RevisionAnnotation && key != dispatch.SequenceAnnotation { // these are unique
			s.share(&value)
		}
		shared[key] = value
	}
	return shared
}

// NewInformer is for cache.Options. It lists works page by page, and trims each page. Otherwise, all manifests of all works would be in
// memory at once when the hub starts. Informers.New is faster.
func NewInformer(source toolscache.ListerWatcher, object runtime.Object, resync time.Duration, indexers toolscache.Indexers) toolscache.SharedIndexInformer {
	return new(Informers).New(source, object, resync, indexers)
}

// Informers are for a cache that keeps the works with dispatch.KindLabel, of all namespaces.
type Informers struct {
	// Works is the client of their API group. With it, they are listed in one request.
	Works rest.Interface
}

// New is for cache.Options. It trims each work as it is listed.
func (i *Informers) New(source toolscache.ListerWatcher, object runtime.Object, resync time.Duration, indexers toolscache.Indexers) toolscache.SharedIndexInformer {
	if _, isWork := object.(*workv1.ManifestWork); isWork {
		pages := toolscache.ToListerWatcherWithContext(source)
		source = worklist.Source{Pages: pages, Client: i.Works, Selector: dispatch.KindLabel, PageSize: 250, Transform: Trim}.ListWatch()
	}
	return toolscache.NewSharedIndexInformer(source, object, resync, indexers)
}
