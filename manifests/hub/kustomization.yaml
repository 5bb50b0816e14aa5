# Generated from charts/wheelwright-hub by 'make generate'.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - crds.yaml
  - namespace.yaml
  - networkpolicy.yaml
  - disruption.yaml
  - rbac.yaml
  - hubtarget.yaml
  - roles.yaml
  - secrets.yaml
  - deployment.yaml
  - addon.yaml
  - change.yaml
  - dependencies.yaml
  - enforcement.yaml
  - packages.yaml
  - requests.yaml
  - source.yaml
