package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func withSecrets(names ...string) change {
	return func(app *corev1alpha1.Application) {
		app.Spec.Secrets = nil
		for _, name := range names {
			app.Spec.Secrets = append(app.Spec.Secrets, corev1alpha1.SecretReference{Name: name})
		}
	}
}

// grantSecrets creates the RoleBinding of docs/secrets.md.
func grantSecrets(t *testing.T, namespace string) {
	t.Helper()
	create(t, &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "wheelwright-hub-secrets"},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "wheelwright-hub-secrets"},
		Subjects:   []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: fleet.HubNamespace, Name: fleet.HubDeployment}},
	})
}

func hubSecret(namespace, password string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "db"}, StringData: map[string]string{"password": password}}
}

// awaitPassword waits until Secret db on a spoke has the password, or for "" until it is gone.
func awaitPassword(t *testing.T, cluster, namespace, want string) {
	t.Helper()
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		secret := &corev1.Secret{}
		err := shared.spokeClients[cluster].Get(ctx, client.ObjectKey{Namespace: namespace, Name: "db"}, secret)
		if got := string(secret.Data["password"]); client.IgnoreNotFound(err) != nil || got != want {
			return fmt.Errorf("the password on %s is %q, want %q (%v)", cluster, got, want, err)
		}
		return nil
	})
}

// deliverAndLoseSecret leaves a cluster with a Secret that the hub cannot encrypt again.
func deliverAndLoseSecret(t *testing.T, namespace, typ string) {
	t.Helper()
	grantSecrets(t, namespace)
	secret := hubSecret(namespace, "kept")
	create(t, secret)
	app := newApplication(t, namespace, "keeper", onClusters("dev-eu"), withSecrets("db"), component("a", typ, web()))
	awaitReady(t, app)
	if err := shared.hubClient.Delete(t.Context(), secret); err != nil {
		t.Fatal(err)
	}
	awaitCondition(t, app, condition.Ready, metav1.ConditionFalse, condition.ReasonSecretMissing)
	awaitPassword(t, "dev-eu", namespace, "kept")
}

// replaceAgentKey deletes the agent's key, and waits until the restarted agent has decrypted Secret db.
func replaceAgentKey(t *testing.T, cluster, namespace string) {
	t.Helper()
	spokeClient, key, before := shared.spokeClients[cluster], client.ObjectKey{Namespace: namespace, Name: "db"}, &corev1alpha1.EncryptedSecret{}
	agentKey := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: fleet.AgentNamespace, Name: "wheelwright-agent-encryption-key"}}
	if err := errors.Join(spokeClient.Get(t.Context(), key, before), spokeClient.Delete(t.Context(), agentKey), shared.fleet.KillPods(t.Context(), cluster)); err != nil {
		t.Fatal(err)
	}
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		current := &corev1alpha1.EncryptedSecret{}
		if err := spokeClient.Get(ctx, key, current); err != nil {
			return err
		}
		if current.Spec.Recipient == before.Spec.Recipient || !slices.Contains(current.Status.Health, corev1alpha1.RevisionHealth{Revision: current.Spec.Revision, IsHealthy: true}) {
			return fmt.Errorf("the Secret is encrypted for %s, first for %s, and has %+v", current.Spec.Recipient, before.Spec.Recipient, current.Status)
		}
		return nil
	})
}

func TestHubSecretLifecycle(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	create(t, hubSecret(namespace, "first"))
	shop := newApplication(t, namespace, "shop", withSecrets("db"), component("web", typ, web()))
	refused := awaitCondition(t, shop, condition.Ready, metav1.ConditionFalse, condition.ReasonSecretForbidden)
	wantMessage(t, refused.Message, "kubectl create rolebinding wheelwright-hub-secrets -n "+namespace, "--serviceaccount="+fleet.HubNamespace+":"+fleet.HubDeployment)
	grantSecrets(t, namespace)
	other := newApplication(t, namespace, "other", onClusters("dev-eu"), withSecrets("db"), component("web", typ, web()))
	awaitReady(t, shop)
	awaitReady(t, other)
	before := generations(worksOf(t, shop))

	t.Log("a rotation, also of the immutable type, reaches a cluster that returns later")
	start := stopWorkAgent(t, "prod-eu")
	rotated := hubSecret(namespace, "second")
	rotated.Type = corev1.SecretTypeBasicAuth
	if err := shared.hubClient.Delete(t.Context(), rotated); err != nil {
		t.Fatal(err)
	}
	create(t, rotated)
	awaitPassword(t, "dev-eu", namespace, "second")
	awaitCondition(t, shop, condition.SecretsSynced, metav1.ConditionFalse, condition.ReasonWaitingForSecret)
	start()
	awaitCondition(t, shop, condition.SecretsSynced, metav1.ConditionTrue, condition.ReasonSecretsWritten)
	awaitPassword(t, "prod-eu", namespace, "second")
	for work, generation := range generations(worksOf(t, shop)) {
		if before[work] != generation {
			t.Errorf("the rotation rewrote work %s", work)
		}
	}

	t.Log("the Secret is encrypted again for an agent that has lost its key")
	replaceAgentKey(t, "dev-eu", namespace)

	t.Log("the Secret is deleted with its last Application")
	remove(t, shop)
	awaitPassword(t, "prod-eu", namespace, "")
	awaitPassword(t, "dev-eu", namespace, "second")
	edit(t, other, withSecrets())
	awaitPassword(t, "dev-eu", namespace, "")
}

func TestSecretReferenceRequiresGetPermission(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	var names []string
	for i := range 16 {
		names = append(names, fmt.Sprint("secret-", i))
	}
	create(t, &rbacv1.Role{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "team"}, Rules: []rbacv1.PolicyRule{
		{APIGroups: []string{corev1alpha1.GroupVersion.Group, changev1alpha1.GroupVersion.Group}, Resources: []string{"applications", "spaces"}, Verbs: []string{"*"}},
		{APIGroups: []string{""}, Resources: []string{"secrets"}, ResourceNames: names, Verbs: []string{"get"}},
	}})
	create(t, &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "team"},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: "team"}, Subjects: []rbacv1.Subject{{Kind: rbacv1.GroupKind, Name: namespace}},
	})
	team := client.NewDryRunClient(teamClient(t, namespace))
	app := newApplication(t, namespace, "shop", onClusters("nowhere"), withSecrets("private"), component("web", "webservice", web()))
	patch := func(apply change) error {
		edited := app.DeepCopy()
		apply(edited)
		return team.Patch(t.Context(), edited, client.MergeFrom(app))
	}
	space := func(target, secret string) error {
		return team.Create(t.Context(), &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "shop"}, Spec: changev1alpha1.SpaceSpec{
			Package: changev1alpha1.SpacePackage{Repository: "a", Name: "b"}, TargetNamespace: target, Secrets: &[]corev1alpha1.SecretReference{{Name: secret}},
		}})
	}
	testkit.Retry(t, waitTimeout, func(context.Context) error { return patch(withSecrets(names...)) })
	for action, err := range map[string]error{
		"pausing":            patch(func(app *corev1alpha1.Application) { app.Spec.Paused = true }),
		"labelling":          patch(func(app *corev1alpha1.Application) { app.Labels = map[string]string{"a": "b"} }),
		"a Space's own list": space("", names[0]),
	} {
		if err != nil {
			t.Errorf("%s is refused: %v", action, err)
		}
	}
	for secret, err := range map[string]error{
		namespace + "/last":    patch(withSecrets(append(names[:15:15], "last")...)),
		namespace + "/private": patch(onClusters("dev-eu")),
		namespace + "/other":   space("", "other"),
		"default/" + names[0]:  space("default", names[0]),
	} {
		if !apierrors.IsForbidden(err) {
			t.Errorf("using Secret %s: got %v", secret, err)
			continue
		}
		wantMessage(t, err.Error(), "permission to get Secret "+secret)
	}
}
