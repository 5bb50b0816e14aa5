package engine

import (
	"context"
	"fmt"

	cuexruntime "github.com/kubevela/pkg/cue/cuex/runtime"
	wferrors "github.com/kubevela/workflow/pkg/errors"
	wfhttp "github.com/kubevela/workflow/pkg/providers/http"
	"github.com/kubevela/workflow/pkg/providers/kube"
	legacykube "github.com/kubevela/workflow/pkg/providers/legacy/kube"
	providertypes "github.com/kubevela/workflow/pkg/providers/types"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// listRequest is the input of #List. The upstream function reads different fields than its CUE schema declares, and
// panics.
type listRequest struct {
	Kind struct {
		APIVersion string `json:"apiVersion"`
		Kind       string `json:"kind"`
	} `json:"resource"`
	Filter *kube.ListFilter `json:"filter,omitempty"`
}

func (l listRequest) object() *unstructured.Unstructured {
	object := &unstructured.Unstructured{}
	object.SetAPIVersion(l.Kind.APIVersion)
	object.SetKind(l.Kind.Kind)
	return object
}

func (l listRequest) filter() kube.ListFilter {
	if l.Filter == nil {
		return kube.ListFilter{}
	}
	return *l.Filter
}

// functionOf returns a provider function or its override. The function must exist.
func functionOf(provider, name string) cuexruntime.ProviderFn {
	switch provider + "." + name {
	case "kube.list":
		return providertypes.GenericProviderFn[listRequest, kube.ListReturns](list)
	case "op.list":
		return providertypes.LegacyGenericProviderFn[listRequest, legacykube.ListReturns](legacyList)
	case "http.do":
		return providertypes.GenericProviderFn[wfhttp.RequestVars, wfhttp.DoReturns](do)
	case "op.do":
		return providertypes.LegacyGenericProviderFn[wfhttp.RequestVars, wfhttp.ResponseVars](legacyDo)
	}
	return newProviders(nil).packageByPath(cuexruntime.VelaPrefix + provider).GetProviderFn(name)
}

func list(ctx context.Context, params *providertypes.Params[listRequest]) (*kube.ListReturns, error) {
	filter := params.Params.filter()
	return kube.List(ctx, &kube.ResourceParams{
		Params: kube.ResourceVars{Resource: params.Params.object(), Filter: &filter}, RuntimeParams: params.RuntimeParams,
	})
}

func legacyList(ctx context.Context, params *providertypes.LegacyParams[listRequest]) (*legacykube.ListReturns, error) {
	filter := params.Params.filter()
	return legacykube.List(ctx, &legacykube.ResourceParams{
		Params: legacykube.ResourceVars{
			Resource: params.Params.object(),
			Filter:   &legacykube.ListFilter{Namespace: filter.Namespace, MatchingLabels: filter.MatchingLabels},
		},
		RuntimeParams: params.RuntimeParams,
	})
}

// apply applies objects with the Component as their owner. The upstream handler would leave them unowned, and copy
// their content into an annotation.
func (c *caller) apply(ctx context.Context, _ client.Client, _, _ string, objects ...*unstructured.Unstructured) error {
	progress, err := c.pass.change.Actions.Apply(ctx, c.attempt.Status.ID, objects)
	if err != nil || progress.Done {
		return err
	}
	providertypes.RuntimeParamsFrom(ctx).Action.Wait(progress.Message)
	return wferrors.GenericActionError(wferrors.ActionWait)
}

// changeObject is the call that writes an object which a template has read and changed.
const changeObject = "change"

// patchObject patches an existing object with a step's modifications. Its ownership is unchanged.
func patchObject(ctx context.Context, cluster client.Client, encoded []byte) ([]byte, error) {
	changed, live := &unstructured.Unstructured{}, &unstructured.Unstructured{}
	if err := changed.UnmarshalJSON(encoded); err != nil {
		return nil, err
	}
	live.SetGroupVersionKind(changed.GroupVersionKind())
	if err := cluster.Get(ctx, client.ObjectKeyFromObject(changed), live); err != nil {
		return nil, err
	}
	if live.GetResourceVersion() != changed.GetResourceVersion() {
		return nil, fmt.Errorf("%s %s was modified concurrently", changed.GetKind(), changed.GetName())
	}
	if !equality.Semantic.DeepEqual(live.Object, changed.Object) {
		if err := cluster.Patch(ctx, changed, client.MergeFrom(live)); err != nil {
			return nil, err
		}
	}
	return changed.MarshalJSON()
}

func remove(ctx context.Context, cluster client.Client, _, _ string, object *unstructured.Unstructured) error {
	return cluster.Delete(ctx, object)
}
