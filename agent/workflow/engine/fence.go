package engine

import (
	"context"
	"errors"
	"sync"

	"github.com/kubevela/pkg/cue/cuex"
	cuexruntime "github.com/kubevela/pkg/cue/cuex/runtime"
	"github.com/kubevela/pkg/util/singleton"
	wfcontext "github.com/kubevela/workflow/pkg/context"
	"github.com/kubevela/workflow/pkg/features"
	wfproviders "github.com/kubevela/workflow/pkg/providers"
	wfversion "github.com/kubevela/workflow/version"
	"github.com/prometheus/client_golang/api"
	"k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// fence initializes all global state of kubevela/workflow, once. Otherwise the library would look for a kubeconfig on
// first use, and exit the process if there is none.
var fence = sync.OnceFunc(func() {
	// Steps use the client of their change. Code that bypasses it gets no access.
	singleton.KubeClient.Set(refusingClient{})
	singleton.KubeConfig.Set(&rest.Config{Host: "https://kubevela.invalid"})

	// Packages are compiled in. Loading external ones would list a kind that the cluster does not serve.
	wfproviders.EnableExternalPackageForDefaultCompiler = false
	wfproviders.EnableExternalPackageWatchForDefaultCompiler = false
	cuex.EnableExternalPackageForDefaultCompiler = false
	cuex.EnableExternalPackageWatchForDefaultCompiler = false
	cuexruntime.DefaultClientInsecureSkipVerify = false
	api.DefaultRoundTripper = metricsTransport{}

	// This version enables all rewrites of legacy templates. If it is unset, the library warns on every use.
	wfversion.VelaVersion = "1.11.0"

	// Each of these would add state outside the Run, or change when a step counts as finished.
	wfcontext.EnableInMemoryContext = false
	for _, gate := range []string{
		string(features.EnableSuspendOnFailure), string(features.EnablePatchStatusAtOnce),
		string(features.EnableBackupWorkflowRecord), string(features.EnableWatchEventListener),
	} {
		_ = feature.DefaultMutableFeatureGate.Set(gate + "=false") // fails only for a gate that does not exist
	}
})

var errFenced = errors.New("the workflow engine has no access to the cluster of its own")

// refusingClient rejects every request.
type refusingClient struct{ client.Client }

func (refusingClient) Get(context.Context, client.ObjectKey, client.Object, ...client.GetOption) error {
	return errFenced
}

func (refusingClient) List(context.Context, client.ObjectList, ...client.ListOption) error {
	return errFenced
}

func (refusingClient) Create(context.Context, client.Object, ...client.CreateOption) error {
	return errFenced
}

func (refusingClient) Update(context.Context, client.Object, ...client.UpdateOption) error {
	return errFenced
}

func (refusingClient) Patch(context.Context, client.Object, client.Patch, ...client.PatchOption) error {
	return errFenced
}

func (refusingClient) Delete(context.Context, client.Object, ...client.DeleteOption) error {
	return errFenced
}

func (refusingClient) DeleteAllOf(context.Context, client.Object, ...client.DeleteAllOfOption) error {
	return errFenced
}
