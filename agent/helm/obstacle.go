package helm

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"helm.sh/helm/v3/pkg/release"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"

	"wheelwright.dev/wheelwright/agent/workflow"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const probeTimeout = 15 * time.Second

var (
	crdResource       = apiextensionsv1.SchemeGroupVersion.WithResource("customresourcedefinitions")
	namespaceResource = corev1.SchemeGroupVersion.WithResource("namespaces")
	rbacResources     = []schema.GroupVersionResource{
		rbacv1.SchemeGroupVersion.WithResource("clusterroles"), rbacv1.SchemeGroupVersion.WithResource("clusterrolebindings"),
		rbacv1.SchemeGroupVersion.WithResource("roles"), rbacv1.SchemeGroupVersion.WithResource("rolebindings"),
	}
)

// obstacle is a failure of a managed step that is retried without a limit.
type obstacle struct {
	error
	// isGone checks the cause without side effects. It is nil if only a retry can check it.
	isGone func(context.Context) bool
	// watched are the resources whose changes can remove the cause.
	watched    []schema.GroupVersionResource
	retryAfter time.Duration
	// disruptive is set if the attempt ran a hook or was rolled back. The next attempt then waits for isGone, however
	// long that takes.
	disruptive bool
}

func (o *obstacle) Unwrap() error { return o.error }

// retriesWithoutLimit reports whether the step follows the retry rules of the helm type.
func (o *operation) retriesWithoutLimit() bool {
	return o.parameters.Managed && !o.request.HasRetryLimit
}

// conflict returns an ownership error, which a user can resolve on the cluster. Only managed steps retry it.
func (o *operation) conflict(format string, args ...any) error {
	if o.parameters.Managed {
		return fmt.Errorf(format, args...)
	}
	return permanentf(format, args...)
}

// classify wraps the error of an attempt in an *obstacle, unless it is permanent or must count toward the step's
// retries.
func (o *operation) classify(err error) error {
	if err == nil || !o.retriesWithoutLimit() || errors.As(err, new(*workflow.FailureError)) || errors.As(err, new(*blockedError)) ||
		errors.As(err, new(*heldError)) {
		return err
	}
	found := o.trace.obstacle(err, o.request.Config)
	switch {
	case found.isGone != nil && found.isGone(o.ctx): // it went away just now, or the check does not reproduce it
		return err
	case found.disruptive && (found.isGone == nil || o.ctx.Err() != nil || o.disownRolledBack() != nil):
		return err
	}
	return found
}

// disownRolledBack lets the step create another revision after Helm has rolled back its first one, which otherwise
// fails the step.
func (o *operation) disownRolledBack() error {
	if !o.parameters.RollbackOnFailure {
		return nil
	}
	history, err := o.history()
	for i, record := range history {
		if o.ownedByStep(record) && record.Info.Status == release.StatusFailed && i < len(history)-1 {
			record.Labels[corev1alpha1.StepLabel] = ""
			err = errors.Join(err, o.config.Releases.Update(record))
		}
	}
	return err
}

// obstacle matches an error with the failures that the attempt recorded.
func (t *trace) obstacle(err error, config *rest.Config) *obstacle {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	found := &obstacle{error: err, retryAfter: t.retryAfter, disruptive: t.disruptive}
	// Helm ignores some failed requests.
	denials := slices.DeleteFunc(slices.Clone(t.denials), func(d denial) bool { return !strings.Contains(err.Error(), d.message) })
	switch missing := slices.Clone(t.missing); {
	case len(missing) > 0:
		found.watched = []schema.GroupVersionResource{crdResource}
		found.isGone = func(ctx context.Context) bool { return areServed(ctx, config, missing) }
	case len(denials) > 0:
		found.watched = append(slices.Clone(rbacResources), namespaceResource)
		found.isGone = func(ctx context.Context) bool {
			return !slices.ContainsFunc(denials, func(d denial) bool { return d.persists(ctx, config) })
		}
	case apierrors.IsForbidden(err): // from a request that did not go through Helm
		found.watched = rbacResources
	}
	return found
}

// areServed reports whether all kinds are served. It uses the same discovery as Helm, so that the next attempt agrees.
func areServed(ctx context.Context, config *rest.Config, kinds []schema.GroupVersionKind) bool {
	config = rest.CopyConfig(config)
	config.Timeout = probeTimeout
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return contextTransport{ctx, next} })
	client, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return false
	}
	mapper := restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(client))
	return !slices.ContainsFunc(kinds, func(kind schema.GroupVersionKind) bool {
		_, err := mapper.RESTMapping(kind.GroupKind(), kind.Version)
		return err != nil
	})
}

// denial is a request that failed for a reason outside the chart: a permission, a quota, a namespace, or a webhook that is down.
type denial struct {
	method, contentType string
	url                 url.URL
	body                []byte
	message             string
}

func isDenial(method string, code int) bool {
	return code == http.StatusForbidden || code == http.StatusTooManyRequests || code >= http.StatusInternalServerError ||
		code == http.StatusNotFound && method == http.MethodPost
}

// newDenial turns a request into its dry run.
func newDenial(request *http.Request, status metav1.Status) denial {
	d := denial{method: request.Method, contentType: request.Header.Get("Content-Type"), url: *request.URL, message: status.Message}
	if d.method == http.MethodGet {
		return d
	}
	query := d.url.Query()
	query.Set("dryRun", metav1.DryRunAll)
	d.url.RawQuery = query.Encode()
	// The API server ignores the query of a DELETE that has a body, and would really delete.
	if d.method != http.MethodDelete && request.GetBody != nil {
		if body, err := request.GetBody(); err == nil {
			d.body, _ = io.ReadAll(body) // it is in memory
		}
	}
	return d
}

// persists repeats the request. Unlike an access review, that also covers admission and RBAC's check for escalation.
func (d denial) persists(ctx context.Context, config *rest.Config) bool {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return true
	}
	request, err := http.NewRequestWithContext(ctx, d.method, d.url.String(), bytes.NewReader(d.body))
	if err != nil {
		return true
	}
	request.Header.Set("Content-Type", d.contentType)
	response, err := client.Do(request)
	if err != nil {
		return true
	}
	defer response.Body.Close()
	return isDenial(d.method, response.StatusCode)
}
