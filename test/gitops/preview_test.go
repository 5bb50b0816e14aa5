package gitops

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

const (
	reviewerBinding = `---
{apiVersion: rbac.authorization.k8s.io/v1, kind: %s, metadata: {name: reviewer, namespace: %q}, subjects: [{kind: User, name: reviewer}],
 roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: %s}}
`
	notesTeam = `{apiVersion: v1, kind: Namespace, metadata: {name: notes}}
---
{apiVersion: cluster.open-cluster-management.io/v1beta2, kind: ManagedClusterSetBinding, metadata: {name: default, namespace: notes}, spec: {clusterSet: default}}
---
apiVersion: change.wheelwright.dev/v1alpha1
kind: Space
metadata: {name: notes, namespace: notes}
spec:
  package: {repository: default, name: notes}
  git: {repo: %q, directory: apps/billing, helm: {values: {password: hunter2}}}
  workflow: {stages: [{name: dev, valuesFiles: [values-prod.yaml], target: {clusters: [dev]}}]}
`
)

// previewPullRequests runs wheel diff --git as a user who has the viewer role in each namespace, and so cannot read ManifestWorks.
func (m *monorepo) previewPullRequests() {
	roles := fmt.Sprintf(reviewerBinding, "ClusterRoleBinding", "", "wheelwright-fleet-viewer")
	for _, namespace := range []string{"fleet", "platform", "apps"} {
		roles += fmt.Sprintf(reviewerBinding, "RoleBinding", namespace, "wheelwright-viewer")
	}
	testkit.Must(m, apply.Stream(m.Context(), m.fleet.Hub().Config, strings.NewReader(roles)))
	const all = "-n fleet,platform,apps"
	replace := func(file, before, after string) string { return strings.Replace(m.files[file], before, after, 1) }

	m.preview(nil, "", 2, "you may not list the Spaces of all namespaces")
	m.preview(nil, all+" --repo git@example.com:other.git", 2, "follows example.com/other: they follow 127.0.0.1/platform")
	m.preview(map[string]string{"README.md": "text"}, all, 0, "5 Spaces not affected")

	m.preview(map[string]string{
		"apps/shop/base/kustomization.yaml":  replace("apps/shop/base/kustomization.yaml", `newTag: "1"`, `newTag: "2"`),
		"apps/billing/values-prod.yaml":      "replicas: 4",
		"apps/billing/templates/secret.yaml": "apiVersion: v1\nkind: Secret\nmetadata: {name: db}\nstringData: {password: hunter2}\n",
	}, all, 1,
		"=== Space apps/billing, stage prod, 1 cluster (prod)", "-  replicas: 2\n+  replicas: 4", "# create Secret apps/db", "password: '***'",
		"=== Space apps/shop, stage dev, 1 cluster (dev)", "+      - image: shop:2", "=== Space apps/shop, stage staging", "=== Space apps/shop, stage prod",
		"Space apps/billing, stage dev, 1 cluster (dev): 1 to create, 1 step to run\n", "3 Spaces not affected: fleet/fleet, platform/operator, platform/queues")

	m.preview(map[string]string{
		"lib/common/templates/_deployment.tpl": replace("lib/common/templates/_deployment.tpl", "name: main", "name: app"),
		"apps/billing/templates/broken.yaml":   "{{ .Values.missing.field }}",
		"queues":                               "",
	}, all, 2,
		`Space queues: "queues" is not found in the repository; the hub would keep revision 1 and delete nothing`,
		"Space apps/billing, stage dev, 1 cluster (dev): component", "broken.yaml", "=== Space platform/operator, stage dev", "+        name: app", "2 Spaces not affected")

	withoutBilling, _, _ := strings.Cut(replace("fleet/apps.yaml", "path: overlays/staging", "path: overlays/prod"),
		"---\napiVersion: change.wheelwright.dev/v1alpha1\nkind: Space\nmetadata: {name: billing")
	m.preview(map[string]string{"fleet/apps.yaml": withoutBilling, "fleet/notes.yaml": fmt.Sprintf(notesTeam, m.url)}, all+" -o markdown", 1,
		"### Deletions\n\n- Space fleet/fleet, the hub: Space apps/billing (after confirmation)", "Space apps/billing, stage prod, 1 cluster (prod): Deployment apps/billing",
		"Space fleet/fleet, the hub: 1 to delete, 1 to change, 3 to create", "Space apps/shop, stage staging, 1 cluster (staging): ",
		"Space notes/notes, stage dev, 1 cluster (dev): 1 to create", "2 Spaces not affected",
		"<summary>change Space apps/shop</summary>", "<summary>create Space notes/notes</summary>",
		"### Space apps/shop, stage staging", "-  replicas: 1\n+  replicas: 2", "<summary>create Deployment notes/billing</summary>", "+  replicas: 2")
}

// preview expects parts of the output in this order. An empty text deletes a path. It retries, because roles and the status of
// Applications can be a moment behind.
func (m *monorepo) preview(edits map[string]string, flags string, code int, parts ...string) {
	m.Helper()
	dir := m.TempDir()
	testkit.Must(m, exec.CommandContext(m.Context(), "git", "clone", "--quiet", m.url, dir).Run())
	for name, text := range edits {
		if file := filepath.Join(dir, name); text == "" {
			testkit.Must(m, os.RemoveAll(file))
		} else {
			testkit.Must(m, os.WriteFile(file, []byte(text), 0o600))
		}
	}
	testkit.Retry(m, waitTimeout, func(ctx context.Context) error {
		wheel := exec.CommandContext(ctx, shared.wheel, append([]string{"diff", "--git", dir, "--as", "reviewer"}, strings.Fields(flags)...)...)
		wheel.Env = append(os.Environ(), "KUBECONFIG="+m.fleet.Hub().Kubeconfig)
		output, err := wheel.CombinedOutput()
		rest, isFound := string(output), false
		if strings.Contains(rest, "hunter2") {
			m.Fatalf("the diff shows a password:\n%s", output)
		}
		for _, part := range parts {
			if _, rest, isFound = strings.Cut(rest, part); !isFound || wheel.ProcessState.ExitCode() != code {
				return fmt.Errorf("want exit code %d and %q, got %v after:\n%s", code, part, err, output)
			}
		}
		m.Logf("wheel diff --git %s\n%s", flags, output)
		return nil
	})
}
