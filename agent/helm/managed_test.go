package helm_test

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"

	ocispec "github.com/opencontainers/image-spec/specs-go/v1"
	"helm.sh/helm/v3/pkg/chart"
	corev1 "k8s.io/api/core/v1"
	"oras.land/oras-go/v2"
	"oras.land/oras-go/v2/registry/remote"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// packaged attaches a chart to the Component, and returns the parameters with which the helm type deploys it.
func (s *spoke) packaged(chrt *chart.Chart, more map[string]any) map[string]any {
	archive := pack(s.t, chrt)
	s.archive = func(context.Context) ([]byte, error) { return archive, nil }
	parameters := map[string]any{"chart": "./chart", "managed": true, "upgradeCRDs": true}
	maps.Copy(parameters, more)
	return parameters
}

func (s *spoke) wantVersions(group, want string) {
	s.t.Helper()
	if got := s.versions(group); got != want {
		s.t.Errorf("the CRD has the versions %q, want %q", got, want)
	}
}

func TestCRDsAreUpgradedButNeverDowngradedOrDeleted(t *testing.T) {
	for _, directory := range []string{"crds", "templates"} {
		t.Run(directory, func(t *testing.T) {
			t.Parallel()
			s := newSpoke(t)
			group := s.group()
			with := func(version string, served ...string) *chart.Chart {
				return newChart(version, &chart.File{Name: directory + "/cart.yaml", Data: crd(group, served...).Data})
			}
			s.must(helm.Upgrade, "install", s.packaged(with("1.0.0", "v1"), nil))
			for i, chrt := range []*chart.Chart{
				with("3.0.0", "v1", "v2"), with("1.0.0", "v1"), with("1.0.0", "v1"), with("1.0.0", "v1"), with("2.0.0", "v1"),
				newChart("4.0.0"), with("3.0.0", "v1", "v2"),
			} {
				s.must(helm.Upgrade, fmt.Sprint(i), s.packaged(chrt, map[string]any{"maxHistory": 1}))
				s.wantVersions(group, "v1 v2")
			}
			broken := with("5.0.0", "v1", "v2", "v3")
			broken.Templates = append(broken.Templates, invalidHook("post-upgrade"))
			s.fails(helm.Upgrade, "atomic", s.packaged(broken, map[string]any{"rollbackOnFailure": true}), "has been rolled back")
			s.must(helm.Uninstall, "delete", map[string]any{"managed": true})
			s.wantRecords("db")
			s.wantVersions(group, "v1 v2 v3")
			s.must(helm.Upgrade, "adopt", s.packaged(with("1.0.0", "v1"), map[string]any{"release": "new", "takeOver": true}))
			s.wantVersions(group, "v1 v2 v3")
		})
	}
}

func TestCRDChangeWithoutVersionBump(t *testing.T) {
	s := newSpoke(t)
	group := s.group()
	first, second := newChart("1.0.0", crd(group, "v1")), newChart("1.0.0", crd(group, "v1", "v2"))
	s.must(helm.Upgrade, "install", s.packaged(first, nil))
	s.must(helm.Upgrade, "off", s.packaged(second, map[string]any{"upgradeCRDs": false}))
	s.wantVersions(group, "v1")
	s.must(helm.Upgrade, "on", s.packaged(second, nil))
	s.must(helm.Upgrade, "rollback", s.packaged(first, nil))
	s.wantVersions(group, "v1 v2")
}

func TestCRDsOfDisabledSubchartsAreNotApplied(t *testing.T) {
	s := newSpoke(t)
	group := s.group()
	s.must(helm.Upgrade, "install", s.packaged(newChart("1.0.0", crd(group, "v1")), nil))
	parent := newChart("2.0.0")
	parent.Metadata.Dependencies = []*chart.Dependency{{Name: "operator", Version: "1.0.0", Alias: "bundled", Condition: "bundled.enabled"}}
	parent.AddDependency(&chart.Chart{
		Metadata: &chart.Metadata{APIVersion: "v2", Name: "operator", Version: "1.0.0"}, Files: []*chart.File{crd(group, "v1", "v2")},
	})
	disabled := s.packaged(parent, map[string]any{"values": map[string]any{"bundled": map[string]any{"enabled": false}}})
	s.must(helm.MigrateSchema, "migrate", map[string]any{"fromVersion": "v1", "toVersion": "v2", "toParams": disabled})
	s.must(helm.Upgrade, "disabled", disabled)
	s.wantVersions(group, "v1")
	s.must(helm.Upgrade, "enabled", s.packaged(parent, nil))
	s.wantVersions(group, "v1 v2")
}

func TestChartLargerThanRecordLimit(t *testing.T) {
	t.Parallel()
	s := newSpoke(t)
	s.processes = evaluate.New(evaluate.Options{Deadline: waitTimeout}) // the race detector slows megabytes of YAML down tenfold
	defer s.processes.Close()
	s.restart()
	group := s.group()
	// Helm stores a record in base64, so this exceeds 1 MiB. As text it is base64 too, which gzip handles much faster than hex.
	noise := make([]byte, 800<<10)
	_, _ = rand.Read(noise)
	text := "x" + base64.RawURLEncoding.EncodeToString(noise)
	large := crd(group, "v1") // exceeds the limit on annotations too
	large.Data = []byte(strings.Replace(string(large.Data), "type: object", "type: object, description: "+text[:300<<10], 1))
	parameters := s.packaged(newChart("1.0.0", large, &chart.File{Name: "noise", Data: noise}), nil)
	s.must(helm.Upgrade, "install", parameters)
	s.must(helm.Upgrade, "upgrade", parameters)
	s.wantVersions(group, "v1")
	template := &chart.File{Name: "templates/noise.yaml", Data: fmt.Appendf(nil, "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {a: %s}}", text)}
	s.refuses(helm.Upgrade, "too large", s.packaged(newChart("2.0.0", template), nil), "1 MiB")
	s.wantRecords("db", "1 superseded", "2 deployed")
}

func TestBadArchivePrunesNothing(t *testing.T) {
	s := newSpoke(t)
	parameters := s.packaged(newChart("1.0.0"), map[string]any{"version": "1.0.0"})
	s.must(helm.Upgrade, "install", parameters)
	other := pack(t, withoutExtra("2.0.0"))
	for want, archive := range map[string][]byte{"is empty": nil, "EOF": other[:len(other)/2], "has version 2.0.0": other} {
		s.archive = func(context.Context) ([]byte, error) { return archive, nil }
		s.fails(helm.Upgrade, want, parameters, want)
	}
	s.archive = nil
	s.refuses(helm.Upgrade, "none", parameters, "in a package")
	s.wantRecords("db", "1 deployed")
	if s.configMap("db-extra") == nil {
		t.Error("an object was pruned")
	}
}

func TestVersionPinsChartContent(t *testing.T) {
	s, server := newSpoke(t), newServer(t, false, newChart("1.0.0"))
	s.withPlainHTTP(server.host())
	with := func(version, digest string) map[string]any {
		return map[string]any{"chart": "shop", "repository": server.URL, "version": version, "digest": digest, "managed": true}
	}
	original := "sha256:" + digest(server.files["shop-1.0.0.tgz"])
	for _, version := range []string{"", "1.0", "^1.0.0", "1.x", original} {
		s.refuses(helm.Upgrade, "range", with(version, ""), "exact version")
	}
	s.must(helm.Upgrade, "install", with("1.0.0", ""))
	server.files = newServer(t, false, withoutExtra("1.0.0")).files
	republished := "sha256:" + digest(server.files["shop-1.0.0.tgz"])
	s.must(helm.Upgrade, "cached", with("1.0.0", ""))
	if s.configMap("db-extra") == nil {
		t.Error("the republished chart was deployed")
	}
	for _, part := range s.cache() {
		testkit.Must(t, spokeClient.Delete(t.Context(), &part))
	}
	s.refuses(helm.Upgrade, "republished", with("1.0.0", ""), "republished", republished)
	s.refuses(helm.Upgrade, "pinned", with("1.0.0", original), original, republished)
	s.must(helm.Upgrade, "accepted", with("1.0.0", republished))
	s.must(helm.Upgrade, "unpinned", with("1.0.0", ""))
}

func TestChartBehindImageIndex(t *testing.T) {
	s, oci := newSpoke(t), newRegistry(t, "", "")
	must := func(described ocispec.Descriptor, err error) ocispec.Descriptor {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return described
	}
	oci.push(t, newChart("1.0.0"))
	repository, err := remote.NewRepository(strings.TrimPrefix(oci.chart, "oci://"))
	if err != nil {
		t.Fatal(err)
	}
	repository.PlainHTTP = true
	manifest := must(repository.Resolve(t.Context(), "1.0.0"))
	other := must(oras.PackManifest(t.Context(), repository, oras.PackManifestVersion1_1, "application/vnd.example", oras.PackManifestOptions{}))
	content, _ := json.Marshal(map[string]any{"schemaVersion": 2, "mediaType": ocispec.MediaTypeImageIndex, "manifests": []any{other, manifest}})
	index := must(oras.TagBytes(t.Context(), repository, ocispec.MediaTypeImageIndex, content, "1.0.0"))
	s.withPlainHTTP(oci.host)
	for _, digest := range []string{"", index.Digest.String(), manifest.Digest.String()} {
		s.must(helm.Upgrade, digest, map[string]any{"chart": oci.chart, "version": "1.0.0", "digest": digest})
	}
	s.refuses(helm.Upgrade, "other", map[string]any{"chart": oci.chart, "version": "1.0.0", "digest": other.Digest.String()}, "its digest is")
}

func TestSchemaReferencesUseAgentClient(t *testing.T) {
	s, server := newSpoke(t), newServer(t, false)
	server.files["size.json"], server.files["sizes.json"] = []byte(`{"$ref":"sizes.json"}`), []byte("\ufeff"+`{"enum":["small"]}`)
	chrt := newChart("1.0.0")
	chrt.Schema = fmt.Appendf(nil, `{"$schema":"http://json-schema.org/draft-07/schema#","properties":{"size":{"$ref":"%s/size.json"}}}`, server.URL)
	s.fails(helm.Upgrade, "restricted", s.packaged(chrt, nil), "plain http", "skipSchemaValidation")
	s.must(helm.Upgrade, "skipped", s.packaged(chrt, map[string]any{"skipSchemaValidation": true}))
	s.withPlainHTTP(server.host())
	s.must(helm.Upgrade, "valid", s.packaged(chrt, nil))
	if requests := server.requests.Load(); requests != 2 {
		t.Errorf("%d requests for two documents", requests)
	}
	s.refuses(helm.Upgrade, "invalid", s.packaged(chrt, map[string]any{"values": map[string]any{"size": "huge"}}), "/size", "small")
	chrt.Schema = fmt.Appendf(nil, `{"$ref":"file://%s/schema.json"}`, s.charts)
	s.refuses(helm.Upgrade, "file", s.packaged(chrt, nil), "only HTTP references")
}

func TestFixRevertsFailedRevision(t *testing.T) {
	s := newSpoke(t)
	broken := newChart("1.0.0", invalidHook(`"post-install,post-upgrade"`))
	broken.Templates[0].Data = []byte(settings + "  mistake: x\n")
	for _, kind := range []string{"install", "upgrade"} {
		s.fails(helm.Upgrade, "broken "+kind, s.packaged(broken, nil), "post-"+kind)
		s.must(helm.Upgrade, "fixed "+kind, s.packaged(newChart("1.0.1", keptKeyHook("post-install")), nil))
		if got := s.configMap("db-settings"); got["kind"] != kind || got["mistake"] != "" || s.configMap("key") == nil {
			t.Errorf("after a failed %s, the settings are %v, and the install hook created %v", kind, got, s.configMap("key"))
		}
	}
}

func TestUninstallKeepsComponentNamespace(t *testing.T) {
	s := newSpoke(t)
	own := &chart.File{Name: "templates/namespace.yaml", Data: []byte("apiVersion: v1\nkind: Namespace\nmetadata:\n  name: {{ .Release.Namespace }}")}
	s.must(helm.Upgrade, "install", s.packaged(newChart("1.0.0", own), map[string]any{"takeOver": true}))
	s.must(helm.Uninstall, "delete", map[string]any{"managed": true})
	namespace := &corev1.Namespace{}
	if err := spokeClient.Get(t.Context(), client.ObjectKey{Name: s.component.Namespace}, namespace); err != nil || namespace.DeletionTimestamp != nil {
		t.Errorf("the namespace is %s: %v", namespace.Status.Phase, err)
	}
}

func TestReleaseRenameKeepsData(t *testing.T) {
	s := newSpoke(t)
	chrt := newChart("1.0.0", &chart.File{Name: "templates/data.yaml", Data: []byte(`apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: {{ .Release.Name }}}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: fixed}
`)})
	s.must(helm.Upgrade, "install", s.packaged(chrt, nil))
	s.fails(helm.Upgrade, "conflict", s.packaged(chrt, map[string]any{"release": "new"}), "fixed", "takeOver")
	s.wantRecords("db", "1 deployed")
	s.must(helm.Upgrade, "rename", s.packaged(chrt, map[string]any{"release": "new", "takeOver": true}))
	s.wantRecords("db")
	claim := &corev1.PersistentVolumeClaim{}
	err := spokeClient.Get(t.Context(), client.ObjectKey{Namespace: s.component.Namespace, Name: "db"}, claim)
	if err != nil || claim.DeletionTimestamp != nil || s.configMap("fixed") == nil || s.configMap("db-settings") != nil {
		t.Errorf("claim: %v, deleted at %v; fixed: %v; old settings: %v", err, claim.DeletionTimestamp, s.configMap("fixed"), s.configMap("db-settings"))
	}

	s.component.UID, s.component.Name = "another", "new"
	s.must(helm.Uninstall, "delete", map[string]any{"managed": true, "takeOver": true})
	s.wantRecords("new", "1 deployed")
}
