package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
)

// addressRetry is how soon a failed status update is repeated.
const addressRetry = 10 * time.Second

// startLoadBalancers stands in for a cloud's load balancer controller until ctx ends. A kwok stage could do the same, but would make every
// API server build its OpenAPI document at startup.
func startLoadBalancers(ctx context.Context, kubeconfig string) error {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return fmt.Errorf("read the kubeconfig for load balancers: %w", err)
	}
	config.QPS = -1
	client, err := typedcorev1.NewForConfig(config)
	if err != nil {
		return fmt.Errorf("create the client for load balancers: %w", err)
	}
	assign := func(cached any) {
		service := cached.(*corev1.Service)
		if !needsAddress(service) {
			return
		}
		service = service.DeepCopy()
		service.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{{IP: cmp.Or(service.Spec.LoadBalancerIP, service.Spec.ClusterIP)}}
		_, err := client.Services(service.Namespace).UpdateStatus(ctx, service, metav1.UpdateOptions{})
		if err != nil && !apierrors.IsConflict(err) && !apierrors.IsNotFound(err) {
			fmt.Fprintf(os.Stderr, "kwok: assign an address to Service %s/%s: %v\n", service.Namespace, service.Name, err)
		}
	}
	_, informer := cache.NewInformerWithOptions(cache.InformerOptions{
		ListerWatcher: cache.NewListWatchFromClient(client.RESTClient(), "services", metav1.NamespaceAll, fields.Everything()),
		ObjectType:    &corev1.Service{},
		ResyncPeriod:  addressRetry,
		Handler:       cache.ResourceEventHandlerFuncs{AddFunc: assign, UpdateFunc: func(_, updated any) { assign(updated) }},
	})
	go informer.RunWithContext(ctx)
	return nil
}

// needsAddress leaves a Service with a loadBalancerClass to that class's controller, as cloud providers do.
func needsAddress(service *corev1.Service) bool {
	return service.Spec.Type == corev1.ServiceTypeLoadBalancer && service.Spec.LoadBalancerClass == nil &&
		len(service.Status.LoadBalancer.Ingress) == 0
}
