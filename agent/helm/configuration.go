package helm

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	"helm.sh/helm/v3/pkg/action"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/kubernetes"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// newConfiguration returns the Helm configuration for one operation, and a client for its release records. These are
// Secrets, as by Helm's default, so that helm list shows the releases.
func newConfiguration(
	ctx context.Context, restConfig *rest.Config, namespace string, log action.DebugLog,
) (*action.Configuration, typedcorev1.SecretInterface, error) {
	bound := rest.CopyConfig(restConfig)
	bound.Wrap(func(next http.RoundTripper) http.RoundTripper { return contextTransport{ctx, next} })
	client, err := discovery.NewDiscoveryClientForConfig(bound)
	if err != nil {
		return nil, nil, fmt.Errorf("creating a discovery client: %w", err)
	}
	cached := memory.NewMemCacheClient(client)
	clients := restClientGetter{
		config: bound, discovery: cached, mapper: restmapper.NewDeferredDiscoveryRESTMapper(cached), namespace: namespace,
	}
	config := &action.Configuration{}
	if err := config.Init(clients, namespace, "secret", log); err != nil {
		return nil, nil, fmt.Errorf("setting up Helm: %w", err)
	}
	secrets, err := kubernetes.NewForConfig(bound)
	if err != nil {
		return nil, nil, fmt.Errorf("creating a client for releases: %w", err)
	}
	return config, secrets.CoreV1().Secrets(namespace), nil
}

// restClientGetter provides Helm with the workflow's credentials, and ignores the agent's environment.
type restClientGetter struct {
	config    *rest.Config
	discovery discovery.CachedDiscoveryInterface
	mapper    meta.ResettableRESTMapper
	namespace string
}

func (g restClientGetter) ToRESTConfig() (*rest.Config, error) { return rest.CopyConfig(g.config), nil }

func (g restClientGetter) ToDiscoveryClient() (discovery.CachedDiscoveryInterface, error) {
	return g.discovery, nil
}

func (g restClientGetter) ToRESTMapper() (meta.RESTMapper, error) { return g.mapper, nil }

// ToRawKubeConfigLoader provides only the namespace, which is all that Helm reads from it.
func (g restClientGetter) ToRawKubeConfigLoader() clientcmd.ClientConfig {
	overrides := &clientcmd.ConfigOverrides{Context: clientcmdapi.Context{Namespace: g.namespace}}
	return clientcmd.NewDefaultClientConfig(clientcmdapi.Config{}, overrides)
}

// contextTransport binds Helm's requests, which carry no context, to the context of the operation.
type contextTransport struct {
	ctx  context.Context
	next http.RoundTripper
}

func (t contextTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	if t.ctx.Err() != nil {
		return canceledResponse(request)
	}
	ctx, cancel := context.WithCancel(request.Context())
	stop := context.AfterFunc(t.ctx, cancel)
	release := func() { stop(); cancel() }
	response, err := t.next.RoundTrip(request.WithContext(ctx))
	if err != nil {
		release()
		if t.ctx.Err() != nil {
			return canceledResponse(request)
		}
		return nil, err
	}
	response.Body = &releasingBody{response.Body, release}
	return response, nil
}

// releasingBody releases the request's context when it is closed.
type releasingBody struct {
	io.ReadCloser
	release func()
}

func (b *releasingBody) Close() error {
	defer b.release()
	return b.ReadCloser.Close()
}

// canceledResponse returns a 403 response instead of an error, because Helm retries connection errors until its
// timeout.
func canceledResponse(request *http.Request) (*http.Response, error) {
	encoded, err := json.Marshal(metav1.Status{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}, Status: metav1.StatusFailure,
		Message: "the operation was canceled", Reason: metav1.StatusReasonForbidden, Code: http.StatusForbidden,
	})
	if err != nil {
		return nil, err
	}
	return &http.Response{
		Status: "403 Forbidden", StatusCode: http.StatusForbidden, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: http.Header{"Content-Type": {"application/json"}}, ContentLength: int64(len(encoded)),
		Body: io.NopCloser(bytes.NewReader(encoded)), Request: request,
	}, nil
}
