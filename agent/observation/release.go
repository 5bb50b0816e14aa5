package observation

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"sync"

	helmrelease "helm.sh/helm/v3/pkg/release"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/helm/reader"
	"wheelwright.dev/wheelwright/shared/spechash"
)

// recordPrefix is the name prefix of Helm's release Secrets.
const recordPrefix = "sh.helm.release.v1."

var secretKind = corev1.SchemeGroupVersion.WithKind("Secret")

// release holds the parts of the newest Helm release revision that an answer depends on.
type release struct {
	// record is the UID and resource version of the release Secret. spec is the hash of the spec that it was compared
	// with.
	record, spec string
	status       helmrelease.Status
	// matchesSpec reports whether the release was created from that spec.
	matchesSpec bool
	objects     []*unstructured.Unstructured
}

// releases reads and caches Helm releases. A record contains the whole chart and can reach 1 MiB, so it is decoded once
// per change.
type releases struct {
	spokeReader client.Reader // reads live
	workers     reader.Workers
	mapper      meta.RESTMapper

	mutex sync.Mutex
	last  map[types.NamespacedName]*release
}

// find returns the newest revision of a release, compared with spec, or nil if there is none.
func (r *releases) find(ctx context.Context, name types.NamespacedName, spec map[string]any) (*release, error) {
	records := &metav1.PartialObjectMetadataList{}
	records.SetGroupVersionKind(secretKind)
	err := r.spokeReader.List(ctx, records, client.InNamespace(name.Namespace), client.MatchingLabels{"owner": "helm", "name": name.Name})
	if err != nil {
		return nil, fmt.Errorf("looking for Helm release %s: %w", name, err)
	}
	if len(records.Items) == 0 {
		r.forget(name)
		return nil, nil
	}
	newest := slices.MaxFunc(records.Items, func(a, b metav1.PartialObjectMetadata) int { return versionOf(a) - versionOf(b) })
	hash, err := spechash.Of(spec)
	if err != nil {
		return nil, err
	}
	record := string(newest.UID) + "/" + newest.ResourceVersion
	r.mutex.Lock()
	cached := r.last[name]
	r.mutex.Unlock()
	if cached != nil && cached.record == record && cached.spec == hash {
		return cached, nil
	}
	found, err := r.read(ctx, client.ObjectKeyFromObject(&newest), spec, hash)
	if err != nil {
		return nil, err
	}
	found.record = record
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.last[name] = found
	return found, nil
}

func (r *releases) forget(name types.NamespacedName) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	delete(r.last, name)
}

func versionOf(record metav1.PartialObjectMetadata) int {
	version, err := strconv.Atoi(record.Labels["version"])
	if err != nil {
		return 0 // not a Helm record
	}
	return version
}

func (r *releases) read(ctx context.Context, name client.ObjectKey, spec map[string]any, hash string) (*release, error) {
	secret := &corev1.Secret{}
	if err := r.spokeReader.Get(ctx, name, secret); err != nil {
		return nil, fmt.Errorf("reading the record of a Helm release, Secret %s: %w", name, err)
	}
	record, err := r.workers.Read(ctx, name.String(), secret.Data["release"], spec)
	if err != nil {
		return nil, fmt.Errorf("reading the record of a Helm release in Secret %s: %w", name, err)
	}
	found := &release{spec: hash, status: record.Status, matchesSpec: record.Carries}
	for _, encoded := range record.Objects {
		object := &unstructured.Unstructured{}
		if err := json.Unmarshal(encoded, &object.Object); err != nil {
			return nil, err
		}
		kind := object.GroupVersionKind()
		mapping, err := r.mapper.RESTMapping(kind.GroupKind(), kind.Version)
		if err != nil {
			return nil, fmt.Errorf("reading the objects of the Helm release in Secret %s: %w", name, err)
		}
		if mapping.Scope.Name() == meta.RESTScopeNameNamespace && object.GetNamespace() == "" {
			object.SetNamespace(name.Namespace)
		}
		found.objects = append(found.objects, object)
	}
	return found, nil
}
