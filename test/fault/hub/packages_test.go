package hub

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/gate"
)

// The leader is killed after it claims a revision number, but before it records that. The next leader must use the same
// number.
func TestLeaderKilledDuringPublish(t *testing.T) {
	leader, _ := startTwo(t)
	var publishes atomic.Bool
	leader.gate.Set(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if publishes.Load() && r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/packagerevisionresources") {
			gate.ForwardUnseen(r, forward)
			if err := leader.Kill(); err != nil {
				t.Error(err)
			}
			gate.Drop()
		}
		forward.ServeHTTP(w, r)
	})
	review := &authenticationv1.SelfSubjectReview{}
	testkit.Must(t, shared.client.Create(t.Context(), review))
	testkit.Must(t, shared.client.Create(t.Context(), &v1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "blueprints"}}))
	web := &v1alpha1.PackageRevision{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "blueprints.web.main"},
		Spec:       v1alpha1.PackageRevisionSpec{Repository: "blueprints", PackageName: "web", WorkspaceName: "main"},
	}
	testkit.Must(t, shared.client.Create(t.Context(), web))
	awaitPackage(t, web)
	web.Spec.Lifecycle, web.Spec.ProposedBy = v1alpha1.Proposed, review.Status.UserInfo.Username
	testkit.Must(t, shared.client.Update(t.Context(), web))
	awaitPackage(t, web)
	publishes.Store(true)
	web.Spec.Lifecycle = v1alpha1.Published
	web.Spec.Approval = &v1alpha1.Approval{By: review.Status.UserInfo.Username, Resources: web.Status.Resources}
	testkit.Must(t, shared.client.Update(t.Context(), web))
	select {
	case <-leader.Done():
	case <-time.After(waitTimeout):
		t.Fatal("the leader claims no number")
	}
	awaitPackage(t, web)
	if web.Status.Revision != 1 || web.Status.Resources != "blueprints.web.v1" {
		t.Errorf("got status %+v", web.Status)
	}
	testkit.Until(t, waitTimeout, "the old contents are gone", func() string {
		contents := &v1alpha1.PackageRevisionResourcesList{}
		testkit.Must(t, shared.client.List(t.Context(), contents, client.InNamespace(namespace)))
		var left []string
		for _, item := range contents.Items {
			if metav1.IsControlledBy(&item, web) {
				left = append(left, item.Name)
			}
		}
		if len(left) != 1 {
			return fmt.Sprintf("there are %v", left)
		}
		return ""
	})
}

func awaitPackage(t *testing.T, revision *v1alpha1.PackageRevision) {
	t.Helper()
	testkit.Until(t, waitTimeout, revision.Name+" is "+string(revision.Spec.Lifecycle), func() string {
		testkit.Must(t, shared.client.Get(t.Context(), client.ObjectKeyFromObject(revision), revision))
		ready := meta.FindStatusCondition(revision.Status.Conditions, condition.Ready)
		if ready == nil || revision.Status.ObservedGeneration != revision.Generation || ready.Status != metav1.ConditionTrue || revision.Status.Lifecycle != revision.Spec.Lifecycle {
			return "not yet"
		}
		return ""
	})
}
