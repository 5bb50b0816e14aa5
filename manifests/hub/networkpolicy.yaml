# Generated from charts/wheelwright-hub by 'make generate'.
# Ingress is for the kubelet's probes and for Prometheus. Egress is for the API server and for git over HTTPS.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: wheelwright-hub
  namespace: wheelwright-system
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: wheelwright-hub
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - port: metrics
        - port: probes
  egress:
    # The API server is not a pod, and its address differs between clusters, so the rule restricts only the port: the one
    # behind the Service kubernetes, which is usually 443 or 6443.
    - ports:
        - port: 443
        - port: 6443
    # DNS. The rule applies to the port of the DNS pods, which is 5353 on OpenShift.
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
        - port: 5353
          protocol: UDP
        - port: 5353
