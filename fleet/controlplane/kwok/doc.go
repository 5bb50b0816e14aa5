// Command kwok simulates the nodes of a control plane. It is upstream kwok with the "fast" stages embedded, because
// kwok does not start without stages. These immediately make a node Ready, a pod Running and the pod of a Job
// Succeeded. It also assigns addresses to Services of type LoadBalancer. Start with run.
package main
