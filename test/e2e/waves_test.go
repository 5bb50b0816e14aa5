package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func annotatedConfig(name, text, annotations string) string {
	return fmt.Sprintf("---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s, annotations: {%s}}\ndata: {text: %s}\n", name, annotations, text)
}

// heldHook returns a hook Job that stays suspended until the test resumes it.
func heldHook(t *testing.T, metadata, hook string) string {
	container, err := json.Marshal(agentContainer(t, "--help"))
	testkit.Must(t, err)
	return fmt.Sprintf("---\napiVersion: batch/v1\nkind: Job\nmetadata: {%s, annotations: {argocd.argoproj.io/hook: %s}}\n"+
		"spec: {suspend: true, template: {spec: {restartPolicy: Never, containers: [%s]}}}\n", metadata, hook, container)
}

// awaitHook waits until a step has count Jobs, and returns the suspended one.
func (p *platform) awaitHook(namespace, step string, count int) (held *batchv1.Job) {
	p.Helper()
	testkit.Retry(p.T, waitTimeout, func(ctx context.Context) error {
		jobs, found := &batchv1.JobList{}, 0
		testkit.Must(p, shared.spokeClients[prodCluster].List(ctx, jobs, client.InNamespace(namespace)))
		for i, job := range jobs.Items {
			if job.Annotations[workflow.StepAnnotation] != step {
				continue
			}
			if found++; *job.Spec.Suspend {
				held = &jobs.Items[i]
			}
		}
		if found != count || held == nil {
			err := shared.hubClient.Get(ctx, client.ObjectKeyFromObject(p.space), p.space)
			return fmt.Errorf("step %s has %d Jobs, want %d: %+v (%v)", step, found, count, p.space.Status.Conditions, err)
		}
		return nil
	})
	return held
}

func (p *platform) patchJob(job *batchv1.Job, spec string) {
	p.Helper()
	testkit.Must(p, shared.spokeClients[prodCluster].Patch(p.Context(), job, client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`))))
}

func (p *platform) awaitNotReady(reason, message string) {
	p.Helper()
	testkit.Retry(p.T, waitTimeout, func(ctx context.Context) error {
		err := shared.hubClient.Get(ctx, client.ObjectKeyFromObject(p.space), p.space)
		ready := meta.FindStatusCondition(p.space.Status.Conditions, condition.Ready)
		if err != nil || ready == nil || ready.Reason != reason || !strings.Contains(ready.Message, message) {
			return fmt.Errorf("the Space is %+v, want %s: %s (%v)", ready, reason, message, err)
		}
		return nil
	})
}

// configs returns the text and the UID of each ConfigMap that has a text.
func (p *platform) configs() (texts map[string]string, uids map[string]types.UID) {
	list := &corev1.ConfigMapList{}
	testkit.Must(p, shared.spokeClients[prodCluster].List(p.Context(), list, client.InNamespace(p.hub.Namespace)))
	texts, uids = map[string]string{}, map[string]types.UID{}
	for _, config := range list.Items {
		if text, has := config.Data["text"]; has {
			texts[config.Name], uids[config.Name] = text, config.UID
		}
	}
	return texts, uids
}

func (p *platform) wantTexts(when string, want map[string]string) {
	p.Helper()
	if got, _ := p.configs(); !maps.Equal(got, want) {
		p.Fatalf("%s, the cluster has %v, want %v", when, got, want)
	}
}

func TestWaveHookAndDependentOrder(t *testing.T) {
	t.Parallel()
	p, dependent := newPlatform(t), newPlatform(t)
	hooks := p.hub.Namespace + "-hooks"
	p.release("flat", content.Files{"all.yaml": annotatedConfig("early", "one", "") + annotatedConfig("plain", "one", "") + annotatedConfig("late", "one", "") +
		annotatedConfig("kept", "one", `argocd.argoproj.io/sync-options: "Prune=false"`) + annotatedConfig("dropped", "one", "")})
	_, before := p.configs()
	ordered := func(text string) content.Files {
		return content.Files{
			"all.yaml": annotatedConfig("early", text, `argocd.argoproj.io/sync-wave: "-1"`) + annotatedConfig("plain", text, "") +
				annotatedConfig("late", text, `argocd.argoproj.io/sync-wave: "1"`) + "---\napiVersion: v1\nkind: Namespace\nmetadata: {name: " + hooks + "}\n" +
				heldHook(t, "generateName: migrate-, namespace: "+hooks, "PreSync") + heldHook(t, "name: check", "PostSync"),
			"app.yaml": "apiVersion: core.wheelwright.dev/v1alpha1\nkind: Application\nmetadata: {name: web}\n" +
				"spec: {components: [{name: chart, type: helm, properties: {chart: ./chart}}]}\n",
			"chart/Chart.yaml":            "apiVersion: v2\nname: web\nversion: 1.0.0\n",
			"chart/templates/config.yaml": annotatedConfig("chart", text, "kustomize.toolkit.fluxcd.io/prune: disabled"),
		}
	}
	revision := p.publish("ordered", ordered("two"))
	migration := p.awaitHook(hooks, "migrate", 1)
	p.wantTexts("during the PreSync hook", map[string]string{"early": "one", "plain": "one", "late": "one", "kept": "one", "dropped": "one"})

	entry := fmt.Sprintf(`{"spec":{"dependsOn":[{"name":"platform","namespace":%q}]}}`, p.hub.Namespace)
	testkit.Must(t, shared.hubClient.Patch(t.Context(), dependent.space, client.RawPatch(types.MergePatchType, []byte(entry))))
	waiting := dependent.publish("first", content.Files{"all.yaml": annotatedConfig("user", "one", "")})
	dependent.awaitNotReady(condition.ReasonProgressing, "waiting for Space "+p.hub.Namespace+"/platform, which is missing or not ready")

	p.patchJob(migration, `{"suspend":false}`)
	check := p.awaitHook(p.hub.Namespace, "check", 1)
	dependent.wantTexts("during the PostSync hook", map[string]string{})
	p.patchJob(check, `{"suspend":false}`)
	p.awaitRelease(revision)
	dependent.awaitRelease(waiting)
	upgraded := map[string]string{"early": "two", "chart": "two", "plain": "two", "late": "two", "kept": "one"}
	testkit.Retry(t, waitTimeout, func(context.Context) error {
		if got, _ := p.configs(); !maps.Equal(got, upgraded) {
			return fmt.Errorf("the cluster has %v, want %v", got, upgraded)
		}
		return nil
	})
	_, after := p.configs()
	for _, name := range []string{"early", "plain", "late", "kept"} {
		if after[name] != before[name] {
			t.Errorf("ConfigMap %s was recreated when it moved to its wave", name)
		}
	}

	t.Log("the next revision runs its own Job, and fails with it")
	p.publish("failing", ordered("three"))
	migration = p.awaitHook(hooks, "migrate", 2)
	p.patchJob(migration, `{"suspend":false,"parallelism":0,"activeDeadlineSeconds":1}`)
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		app := &corev1alpha1.Application{}
		if err := shared.hubClient.Get(ctx, client.ObjectKey{Namespace: p.hub.Namespace, Name: "platform-before"}, app); err != nil {
			return err
		}
		return hasCause(ctx, app, "presync", "DeadlineExceeded")
	})
	p.wantTexts("after the failed hook", upgraded)

	t.Log("the Space is removed after its dependent, and retained objects stay")
	testkit.Must(t, shared.hubClient.Delete(t.Context(), p.space))
	p.awaitNotReady(condition.ReasonDeleting, "of Space "+dependent.hub.Namespace+"/platform")
	p.wantTexts("while the dependent exists", upgraded)
	testkit.Must(t, shared.hubClient.Delete(t.Context(), dependent.space))
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		if err := shared.hubClient.Get(ctx, client.ObjectKeyFromObject(p.space), p.space); !apierrors.IsNotFound(err) {
			return fmt.Errorf("the Space still exists: %+v (%v)", p.space.Status, err)
		}
		return nil
	})
	p.wantTexts("in the end", map[string]string{"chart": "two", "kept": "one"})
}

func TestSecretIsCopiedToOtherNamespaces(t *testing.T) {
	t.Parallel()
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	jobs, taken := namespace+"-jobs", namespace+"-taken"
	copiedTo := func(namespaces ...string) change {
		return func(app *corev1alpha1.Application) {
			app.Spec.Secrets = []corev1alpha1.SecretReference{{Name: "db", Namespaces: &namespaces}}
		}
	}
	grantSecrets(t, namespace)
	secret := hubSecret(namespace, "first")
	create(t, secret)
	for _, object := range []client.Object{&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: jobs}}, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: taken}}, hubSecret(taken, "own")} {
		onSpoke(t, "dev-eu", object)
	}
	app := newApplication(t, namespace, "shop", onClusters("dev-eu"), copiedTo(jobs, taken), component("web", typ, web("n", "v")))
	awaitPassword(t, "dev-eu", jobs, "first")
	awaitValues(t, "dev-eu", namespace, map[string]string{"shop-web": "v"}) // the conflict blocks no component
	awaitCondition(t, app, condition.SecretsSynced, metav1.ConditionFalse, condition.ReasonWaitingForSecret)

	secret.StringData = map[string]string{"password": "second"}
	testkit.Must(t, shared.hubClient.Update(t.Context(), secret))
	awaitPassword(t, "dev-eu", jobs, "second")
	testkit.Must(t, shared.spokeClients["dev-eu"].Delete(t.Context(), hubSecret(jobs, "")))
	awaitPassword(t, "dev-eu", jobs, "second")
	awaitPassword(t, "dev-eu", taken, "own")

	testkit.Must(t, shared.spokeClients["dev-eu"].Delete(t.Context(), hubSecret(taken, "")))
	edit(t, app, copiedTo(taken))
	awaitPassword(t, "dev-eu", jobs, "")
	awaitPassword(t, "dev-eu", taken, "second")
	awaitReady(t, app)
	remove(t, app)
	awaitPassword(t, "dev-eu", taken, "")
}
