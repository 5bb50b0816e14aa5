package embedded

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func assignAddresses(t *testing.T, client kubernetes.Interface) {
	services := client.CoreV1().Services("default")
	for _, service := range []*corev1.Service{
		{ObjectMeta: metav1.ObjectMeta{Name: "classed"}, Spec: corev1.ServiceSpec{LoadBalancerClass: ptr.To("example.com/other")}},
		{ObjectMeta: metav1.ObjectMeta{Name: "edge"}},
	} {
		service.Spec.Type, service.Spec.Ports = corev1.ServiceTypeLoadBalancer, []corev1.ServicePort{{Port: 443}}
		if _, err := services.Create(t.Context(), service, metav1.CreateOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	addresses := func(name string) []corev1.LoadBalancerIngress {
		service, err := services.Get(t.Context(), name, metav1.GetOptions{})
		if err != nil {
			t.Fatal(err)
		}
		return service.Status.LoadBalancer.Ingress
	}
	testkit.Eventually(t, waitTimeout, func() string {
		if got := addresses("edge"); len(got) != 1 || got[0].IP == "" {
			return "the Service has no address"
		}
		return ""
	})
	if got := addresses("classed"); len(got) > 0 { // the controller handles Services in order
		t.Errorf("the Service of another class has the addresses %v", got)
	}
}
