version: 2
updates:
  - package-ecosystem: gomod
    directories: [/, /hack/tools, /hack/tools/image]
    schedule:
      interval: weekly
    groups:
      kubernetes:
        patterns: [k8s.io/*]
      others:
        patterns: ["*"]
        exclude-patterns: [k8s.io/*]
    # KubeVela's modules cap these, so they get only patch releases. See docs/decisions/0005-pinned-modules.md.
    ignore:
      - dependency-name: k8s.io/*
        update-types: ["version-update:semver-minor", "version-update:semver-major"]
      - dependency-name: sigs.k8s.io/controller-*
        update-types: ["version-update:semver-minor", "version-update:semver-major"]
      - dependency-name: open-cluster-management.io/*
        update-types: ["version-update:semver-minor", "version-update:semver-major"]
      - dependency-name: helm.sh/*
        update-types: ["version-update:semver-minor", "version-update:semver-major"]
      - dependency-name: cuelang.org/*
        update-types: ["version-update:semver-minor", "version-update:semver-major"]
      - dependency-name: go.etcd.io/*
        update-types: ["version-update:semver-minor", "version-update:semver-major"]
      - dependency-name: sigs.k8s.io/kwok
        update-types: ["version-update:semver-minor", "version-update:semver-major"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ["*"]
