package preview

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/lru"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// scratch overlays the hub with in-memory objects. Create adds or replaces one. All other writes are dry runs.
type scratch struct {
	client.Client
	mutex   sync.Mutex
	objects map[schema.GroupKind]map[client.ObjectKey]map[string]any
	// hidden lists the namespaces that are served only from memory.
	hidden sets.Set[string]
	// reads caches hub reads, since the Spaces of an order need the same clusters and revisions.
	reads memo[string, readResult]
}

type readResult struct {
	object runtime.Object
	err    error
}

func newScratch(hubClient client.Client) *scratch {
	s := &scratch{Client: client.NewDryRunClient(hubClient), objects: map[schema.GroupKind]map[client.ObjectKey]map[string]any{}, hidden: sets.New[string]()}
	s.reads.cache = lru.New(64)
	return s
}

func (s *scratch) hide(namespace string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.hidden.Insert(namespace)
}

func (s *scratch) isHidden(namespace string) bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.hidden.Has(namespace)
}

// Create implements client.Writer.
func (s *scratch) Create(_ context.Context, object client.Object, _ ...client.CreateOption) error {
	kind, err := s.GroupVersionKindFor(object)
	if err != nil {
		return err
	}
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object.DeepCopyObject())
	if err != nil {
		return err
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.objects[kind.GroupKind()] == nil {
		s.objects[kind.GroupKind()] = map[client.ObjectKey]map[string]any{}
	}
	s.objects[kind.GroupKind()][client.ObjectKeyFromObject(object)] = fields
	return nil
}

// Get implements client.Reader.
func (s *scratch) Get(ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
	kind, err := s.GroupVersionKindFor(object)
	if err != nil {
		return err
	}
	s.mutex.Lock()
	fields := s.objects[kind.GroupKind()][key]
	s.mutex.Unlock()
	if fields != nil {
		return runtime.DefaultUnstructuredConverter.FromUnstructured(runtime.DeepCopyJSON(fields), object)
	}
	if s.isHidden(key.Namespace) {
		return apierrors.NewNotFound(schema.GroupResource{Group: kind.Group, Resource: kind.Kind}, key.Name)
	}
	cached := s.reads.get(fmt.Sprintf("%T %s %s", object, kind, key), func() readResult {
		into := object.DeepCopyObject().(client.Object)
		return readResult{into, s.Client.Get(ctx, key, into, options...)}
	})
	if cached.err == nil {
		assign(object, cached.object.DeepCopyObject())
	}
	return cached.err
}

// List implements client.Reader. It ignores field selectors for the objects in memory.
func (s *scratch) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	kind, err := s.GroupVersionKindFor(list)
	if err != nil {
		return err
	}
	listOptions := (&client.ListOptions{}).ApplyOptions(options)
	switch {
	case s.isHidden(listOptions.Namespace):
	case ptr.Deref(listOptions.UnsafeDisableDeepCopy, false):
		cached := s.reads.get(fmt.Sprintf("%T %s %s %v", list, kind, listOptions.Namespace, listOptions.AsListOptions()), func() readResult {
			into := list.DeepCopyObject().(client.ObjectList)
			return readResult{into, s.Client.List(ctx, into, options...)}
		})
		err = cached.err
		assign(list, cached.object)
	default:
		err = s.Client.List(ctx, list, options...)
	}
	if err != nil {
		return err
	}
	kind.Kind = strings.TrimSuffix(kind.Kind, "List")
	return s.overlay(list, kind, listOptions)
}

func (s *scratch) overlay(list client.ObjectList, kind schema.GroupVersionKind, listOptions *client.ListOptions) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	inMemory := s.objects[kind.GroupKind()]
	if len(inMemory) == 0 {
		return nil
	}
	items, err := meta.ExtractList(list)
	if err != nil {
		return err
	}
	items = slices.DeleteFunc(items, func(item runtime.Object) bool {
		return inMemory[client.ObjectKeyFromObject(item.(client.Object))] != nil
	})
	for key, fields := range inMemory {
		item := runtime.Object(&metav1.PartialObjectMetadata{})
		if _, isPartial := list.(*metav1.PartialObjectMetadataList); !isPartial {
			item, err = s.Scheme().New(kind)
		}
		if err == nil {
			err = runtime.DefaultUnstructuredConverter.FromUnstructured(runtime.DeepCopyJSON(fields), item)
		}
		if err != nil {
			return fmt.Errorf("reading %s %s: %w", kind.Kind, key, err)
		}
		if (listOptions.Namespace == "" || listOptions.Namespace == key.Namespace) &&
			(listOptions.LabelSelector == nil || listOptions.LabelSelector.Matches(labels.Set(item.(client.Object).GetLabels()))) {
			items = append(items, item)
		}
	}
	return meta.SetList(list, items)
}

// assign makes a shallow copy between two pointers of one type.
func assign(to, from runtime.Object) { reflect.ValueOf(to).Elem().Set(reflect.ValueOf(from).Elem()) }
