// Package embedded runs Kubernetes control planes as processes on loopback: upstream etcd, kube-apiserver,
// kube-controller-manager and kube-scheduler, with TLS, RBAC and ServiceAccount tokens. kwok simulates the nodes, so
// Deployments become available, Jobs complete and LoadBalancers get an address, although no container runs. The data
// is discarded with the control plane.
//
// Begin reading at Start; programs.go has the flags of each program.
package embedded
