package addon

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"open-cluster-management.io/addon-framework/pkg/agent"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	workclient "open-cluster-management.io/api/client/work/clientset/versioned"
	workv1client "open-cluster-management.io/api/client/work/clientset/versioned/typed/work/v1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
)

const (
	// digestField is the only field of an abbreviated spec.
	digestField = "wheelwright.dev/abbreviated"
	// maxAbbreviated bounds the cache of stored CRDs. It is enough for a few versions of the agent.
	maxAbbreviated = 64
)

// abbreviations replace the spec of each CRD by its digest, in everything that addon-framework sees. It keeps the agent's work of every
// cluster in memory, and decodes and encodes it several times in each reconcile. CRDs are most of that work, and the same everywhere.
// Writes are expanded again, so the stored works are complete.
type abbreviations struct {
	mutex sync.Mutex
	// rendered holds the chart's CRDs by name. They are not templates, so they never change.
	rendered map[string]*unstructured.Unstructured
	// specs maps abbreviated specs to full specs, both as JSON.
	specs map[string][]byte
	// stored maps the manifests of stored works to their abbreviations.
	stored map[string][]byte
}

func newAbbreviations() *abbreviations {
	return &abbreviations{rendered: map[string]*unstructured.Unstructured{}, specs: map[string][]byte{}, stored: map[string][]byte{}}
}

// abbreviate decodes a manifest and replaces its spec, which it also returns. Keys are sorted, so equal specs have equal digests.
func abbreviate(manifest []byte) (short *unstructured.Unstructured, spec []byte, err error) {
	short = &unstructured.Unstructured{}
	if err := short.UnmarshalJSON(manifest); err != nil {
		return nil, nil, err
	}
	if spec, err = json.Marshal(short.Object["spec"]); err != nil {
		return nil, nil, err
	}
	short.Object["spec"] = map[string]any{digestField: fmt.Sprintf("%x", sha256.Sum256(spec))}
	return short, spec, nil
}

func (a *abbreviations) abbreviateRendered(crd *apiextensionsv1.CustomResourceDefinition) (*unstructured.Unstructured, error) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if short, known := a.rendered[crd.Name]; known {
		return short, nil
	}
	manifest, err := json.Marshal(crd)
	if err != nil {
		return nil, err
	}
	short, spec, err := abbreviate(manifest)
	if err != nil {
		return nil, err
	}
	key, err := json.Marshal(short.Object["spec"])
	if err != nil {
		return nil, err
	}
	a.rendered[crd.Name], a.specs[string(key)] = short, spec
	return short, nil
}

// transform is the transform of the work informer. Undecodable manifests are left unchanged, so that they count as
// outdated.
func (a *abbreviations) transform(object any) (any, error) {
	work, ok := object.(*workv1.ManifestWork)
	if !ok {
		return object, nil
	}
	work.ManagedFields, work.Status.ResourceStatus = nil, workv1.ManifestResourceStatus{} // health is read from the agent's lease
	a.mutex.Lock()
	defer a.mutex.Unlock()
	for i := range work.Spec.Workload.Manifests {
		manifest := &work.Spec.Workload.Manifests[i]
		if short, known := a.stored[string(manifest.Raw)]; known {
			manifest.Raw = short
			continue
		}
		if !bytes.Contains(manifest.Raw, []byte(`"CustomResourceDefinition"`)) || bytes.Contains(manifest.Raw, []byte(digestField)) {
			continue
		}
		short, _, err := abbreviate(manifest.Raw)
		if err != nil || short.GetKind() != "CustomResourceDefinition" {
			continue
		}
		if encoded, err := json.Marshal(short.Object); err == nil {
			if len(a.stored) >= maxAbbreviated {
				clear(a.stored)
			}
			a.stored[string(manifest.Raw)], manifest.Raw = encoded, encoded
		}
	}
	return work, nil
}

// expand puts the specs back into JSON.
func (a *abbreviations) expand(encoded []byte) ([]byte, error) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	for short, spec := range a.specs {
		encoded = bytes.ReplaceAll(encoded, []byte(short), spec)
	}
	if bytes.Contains(encoded, []byte(digestField)) {
		return nil, errors.New("the agent's manifests have a CRD that is not in its chart")
	}
	return encoded, nil
}

// abbreviatingAddon abbreviates the manifests of an addon.
type abbreviatingAddon struct {
	agent.AgentAddon
	short *abbreviations
}

func (a abbreviatingAddon) Manifests(cluster *clusterv1.ManagedCluster, addon *addonv1alpha1.ManagedClusterAddOn) ([]runtime.Object, error) {
	manifests, err := a.AgentAddon.Manifests(cluster, addon)
	if err != nil {
		return nil, err
	}
	manifests = slices.Clone(manifests)
	for i, manifest := range manifests {
		if crd, ok := manifest.(*apiextensionsv1.CustomResourceDefinition); ok {
			if manifests[i], err = a.short.abbreviateRendered(crd); err != nil {
				return nil, fmt.Errorf("encoding CRD %s: %w", crd.Name, err)
			}
		}
	}
	return manifests, nil
}

// expandingClient expands the works that it creates and patches, which are addon-framework's only writes.
type expandingClient struct {
	workclient.Interface
	short *abbreviations
}

func (c expandingClient) WorkV1() workv1client.WorkV1Interface {
	return expandingGroup{c.Interface.WorkV1(), c.short}
}

type expandingGroup struct {
	workv1client.WorkV1Interface
	short *abbreviations
}

func (g expandingGroup) ManifestWorks(namespace string) workv1client.ManifestWorkInterface {
	return expandingWorks{g.WorkV1Interface.ManifestWorks(namespace), g.short}
}

type expandingWorks struct {
	workv1client.ManifestWorkInterface
	short *abbreviations
}

func (w expandingWorks) Create(ctx context.Context, work *workv1.ManifestWork, options metav1.CreateOptions) (_ *workv1.ManifestWork, err error) {
	work = work.DeepCopy()
	manifests := work.Spec.Workload.Manifests
	for i := range manifests {
		if manifests[i].Raw, err = w.short.expand(manifests[i].Raw); err != nil {
			return nil, err
		}
	}
	// This is addon-framework's order, in which the CRDs come before the Deployment.
	slices.SortStableFunc(manifests, func(a, b workv1.Manifest) int { return cmp.Compare(len(b.Raw), len(a.Raw)) })
	return w.ManifestWorkInterface.Create(ctx, work, options)
}

func (w expandingWorks) Patch(
	ctx context.Context, name string, typ types.PatchType, patch []byte, options metav1.PatchOptions, subresources ...string,
) (*workv1.ManifestWork, error) {
	patch, err := w.short.expand(patch)
	if err != nil {
		return nil, err
	}
	return w.ManifestWorkInterface.Patch(ctx, name, typ, patch, options, subresources...)
}
