package request

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestSubjects(t *testing.T) {
	scheme := runtime.NewScheme()
	testkit.Must(t, errors.Join(corev1alpha1.AddToScheme(scheme), changev1alpha1.AddToScheme(scheme)))
	space := func(name, upstream, namespace string) *changev1alpha1.Space {
		return &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: name, UID: types.UID(name)},
			Spec: changev1alpha1.SpaceSpec{Upstream: upstream, TargetNamespace: namespace}}
	}
	app := func(namespace, name, space string) *corev1alpha1.Application {
		return &corev1alpha1.Application{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, UID: types.UID("app-" + name), Labels: map[string]string{changev1alpha1.SpaceUIDLabel: space}},
			Spec:       corev1alpha1.ApplicationSpec{Components: []corev1alpha1.ApplicationComponent{{Name: "db"}}},
		}
	}
	hub := fake.NewClientBuilder().WithScheme(scheme).WithObjects(
		space("shop", "", ""), space("shop-prod", "shop", ""), space("shop-eu", "shop-prod", "eu"), space("twin", "", ""),
		app("team", "shop", "shop"), app("eu", "shop-eu", "shop-eu"), app("team", "plain", ""), app("team", "twin", ""),
	).Build()
	for arguments, want := range map[string]string{
		"shop": "[shop shop-eu]", "space/shop-prod": "[shop-eu]", "application shop": "[shop]", "plain": "[plain]", "component/plain-db": "[plain]",
		"twin": "both a Space and", "space/twin": "has released", "space/plain": "no Space plain", "mars": "no Space or Application",
		"pod/shop": "specify", "": "specify", "app/a/b": "specify",
	} {
		subject, err := ParseSubject(strings.Fields(arguments))
		var apps []corev1alpha1.Application
		if err == nil {
			apps, err = subject.applications(t.Context(), hub, "team")
		}
		var names []string
		for _, app := range apps {
			names = append(names, app.Name)
		}
		if got := fmt.Sprint(names, err); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", arguments, got, want)
		}
	}
}

func TestOnlyWhatClustersHaveDoneIsASuccess(t *testing.T) {
	for total, want := range map[tally]rollouts.Outcome{
		{succeeded: 1}: rollouts.Healthy, {succeeded: 1, unreachable: 1}: rollouts.Offline, {succeeded: 1, failed: 1, unreachable: 1}: rollouts.Failed, {}: rollouts.Failed,
	} {
		if got, err := (Request{Report: func(string) {}}).conclude(total, nil); got != want || (err != nil) != (want == rollouts.Failed) {
			t.Errorf("%+v: got %s, %v, want %s", total, got, err, want)
		}
	}
}
