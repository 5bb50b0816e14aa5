package hubcheck

import (
	"context"
	"fmt"
	"slices"
	"strings"

	authenticationv1 "k8s.io/api/authentication/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
)

// User is the subject of RunAs. Kubernetes does not store a user's groups, so the caller has to name them.
type User struct {
	Name   string
	Groups []string
}

// permission is any of several verbs on a resource. The resource is written as for kubectl: NAME.GROUP/SUBRESOURCE.
type permission struct {
	verbs                     []string
	resource, namespace, name string
}

var (
	read  = []string{"list"}
	write = []string{"create", "update", "patch", "delete"}
	edit  = []string{"update", "patch"}
)

const (
	applications = "applications.core.wheelwright.dev"
	valdReleases = "valdoperatorreleases.vald.vdaas.org"
	spaces       = "spaces.change.wheelwright.dev"
	orders       = "changeorders.change.wheelwright.dev"
	stages       = "stages.change.wheelwright.dev"
	revisions    = "packagerevisions.package.wheelwright.dev"
	works        = "manifestworks.work.open-cluster-management.io"
	clusters     = "managedclusters.cluster.open-cluster-management.io"
)

// userCheck reads the hub as the caller, and asks the API server about permissions as the user.
type userCheck struct {
	hub       client.Reader
	asUser    client.Writer
	user      User
	namespace string
	// allowed caches access reviews, since Spaces share namespaces and clusters.
	allowed map[authorizationv1.ResourceAttributes]bool
}

// RunAs checks what a user can do in a namespace, and whether they could bypass a gate of its Spaces.
func RunAs(ctx context.Context, config *rest.Config, user User, namespace string) (Findings, error) {
	caller, err := live.Connect(config)
	if err != nil {
		return nil, err
	}
	asUser, err := impersonate(ctx, config, caller, user)
	if err != nil {
		return nil, err
	}
	if apierrors.IsNotFound(caller.Get(ctx, client.ObjectKey{Name: namespace}, &corev1.Namespace{})) {
		return nil, fmt.Errorf("the hub has no namespace %s: check --namespace", namespace)
	}
	c := &userCheck{hub: caller, asUser: asUser, user: user, namespace: namespace, allowed: map[authorizationv1.ResourceAttributes]bool{}}
	return runAll(ctx, []check{{"permissions", c.checkPermissions}, {"gates", c.checkGates}})
}

// impersonate returns a client that acts as the user. Users can check themselves without the permission to impersonate.
func impersonate(ctx context.Context, config *rest.Config, caller client.Client, user User) (client.Client, error) {
	self := &authenticationv1.SelfSubjectReview{}
	if err := caller.Create(ctx, self); err != nil {
		return nil, fmt.Errorf("connecting to the hub: %w; check KUBECONFIG and --context", err)
	}
	if self.Status.UserInfo.Username == user.Name && len(user.Groups) == 0 {
		return caller, nil
	}
	config = rest.CopyConfig(config)
	config.Impersonate = rest.ImpersonationConfig{UserName: user.Name, Groups: user.Groups}
	asUser, err := live.Connect(config)
	if err == nil {
		err = asUser.Create(ctx, &authenticationv1.SelfSubjectReview{})
	}
	if err != nil {
		return nil, fmt.Errorf("acting as %s: %w; checking another user needs the verb impersonate on them and their groups", user.Name, err)
	}
	return asUser, nil
}

// has reports whether the user has all permissions.
func (c *userCheck) has(ctx context.Context, permissions ...permission) (bool, error) {
	for _, p := range permissions {
		if allowed, err := c.hasAnyVerb(ctx, p); !allowed || err != nil {
			return false, err
		}
	}
	return true, nil
}

func (c *userCheck) hasAnyVerb(ctx context.Context, p permission) (bool, error) {
	qualified, subresource, _ := strings.Cut(p.resource, "/")
	resource, group, _ := strings.Cut(qualified, ".")
	for _, verb := range p.verbs {
		request := authorizationv1.ResourceAttributes{Verb: verb, Group: group, Resource: resource, Subresource: subresource, Namespace: p.namespace, Name: p.name}
		if _, known := c.allowed[request]; !known {
			review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: request.DeepCopy()}}
			if err := c.asUser.Create(ctx, review); err != nil {
				return false, fmt.Errorf("asking whether %s can %s %s: %w", c.user.Name, verb, p.resource, err)
			}
			c.allowed[request] = review.Status.Allowed
		}
		if c.allowed[request] {
			return true, nil
		}
	}
	return false, nil
}

func (c *userCheck) checkPermissions(ctx context.Context, findings *Findings) error {
	namespaced := func(resource string, verbs ...string) permission {
		return permission{verbs: verbs, resource: resource, namespace: c.namespace}
	}
	publish := []permission{namespaced(revisions, "create"), namespaced(revisions, edit...), namespaced(revisions+"/approval", "update")}
	var can, cannot []string
	for _, action := range []struct {
		name  string
		needs []permission
	}{
		{"view", []permission{namespaced(applications, read...), namespaced(spaces, read...), namespaced(orders, read...), namespaced(revisions, read...)}},
		{"publish packages", publish},
		{"deploy", slices.Concat(publish, []permission{namespaced(spaces, "create"), namespaced(applications, "create")})},
		{"deploy Vald", []permission{namespaced(valdReleases, "create")}},
		{"create and promote orders", []permission{namespaced(orders, "create"), namespaced(revisions+"/approval", "update")}},
		{"approve every stage", []permission{namespaced(orders, edit...), namespaced(stages, "approve")}},
		{"force every stage", []permission{namespaced(orders, edit...), namespaced(stages, "force")}},
	} {
		switch allowed, err := c.has(ctx, action.needs...); {
		case err != nil:
			return err
		case allowed:
			can = append(can, action.name)
		default:
			cannot = append(cannot, action.name)
		}
	}
	if len(can) == 0 {
		findings.add(Warning, fmt.Sprintf("%s has no role in namespace %s", c.user.Name, c.namespace),
			"name the user's groups with --as-group, or run "+command("kubectl create rolebinding NAME -n %s --clusterrole wheelwright-viewer --user USER", c.namespace))
		return nil
	}
	findings.add(OK, fmt.Sprintf("%s can: %s", c.user.Name, strings.Join(can, ", ")), "")
	if len(cannot) > 0 {
		findings.add(OK, fmt.Sprintf("%s cannot: %s", c.user.Name, strings.Join(cannot, ", ")), "")
	}
	return c.checkFleetAccess(ctx, findings)
}

func (c *userCheck) checkFleetAccess(ctx context.Context, findings *Findings) error {
	readsClusters, err := c.has(ctx, permission{verbs: read, resource: clusters})
	if err != nil {
		return err
	}
	if !readsClusters {
		findings.add(Warning, c.user.Name+" cannot read cluster labels, which diffs need",
			command("kubectl create clusterrolebinding NAME --clusterrole wheelwright-fleet-viewer --group system:authenticated"))
	}
	readsWorks, err := c.has(ctx, permission{verbs: read, resource: works})
	if readsWorks {
		findings.add(Warning, c.user.Name+" can read all ManifestWorks, which contain the manifests and chart values of every namespace",
			"grant this only to the hub's administrators; the viewer role does not need it")
	}
	return err
}
