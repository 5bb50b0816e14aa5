package helm_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/action"
	"helm.sh/helm/v3/pkg/release"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/helm"
)

// disown makes the release look as if the Helm CLI had installed it.
func (s *spoke) disown() {
	s.t.Helper()
	for _, record := range s.history("db") {
		record.Labels = nil
		if err := s.storage().Update(record); err != nil {
			s.t.Fatal(err)
		}
	}
}

func configMapManifest(namespace, name string) string {
	return "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: " + name + ", namespace: " + namespace + "}\n"
}

// record returns the Secret that stores a revision.
func (s *spoke) record(version int) *corev1.Secret {
	s.t.Helper()
	record := &corev1.Secret{}
	key := client.ObjectKey{Namespace: s.component.Namespace, Name: fmt.Sprintf("sh.helm.release.v1.db.v%d", version)}
	if err := spokeClient.Get(s.t.Context(), key, record); err != nil {
		s.t.Fatal(err)
	}
	return record
}

func TestForgedRecordIsRejected(t *testing.T) {
	for name, forge := range map[string]func(own, forged *corev1.Secret) (written *corev1.Secret){
		"unsigned": func(_, forged *corev1.Secret) *corev1.Secret { return forged },
		"signed for another name": func(own, forged *corev1.Secret) *corev1.Secret {
			forged.Data, forged.Annotations = own.Data, own.Annotations
			return forged
		},
		"changed content": func(own, forged *corev1.Secret) *corev1.Secret {
			own.Data = forged.Data
			return own
		},
		"changed labels": func(own, _ *corev1.Secret) *corev1.Secret {
			own.Labels["status"] = "uninstalling"
			return own
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSpoke(t)
			parameters := map[string]any{"chart": s.save(newChart("1.0.0"))}
			s.must(helm.Install, "create", parameters)
			forged := s.history("db")[0]
			forged.Version = 2
			forged.Hooks = []*release.Hook{{
				Name: "forged", Kind: "ConfigMap", Manifest: configMapManifest(s.component.Namespace, "forged"),
				Events: []release.HookEvent{release.HookPreDelete, release.HookPostDelete, release.HookPreUpgrade, release.HookPreRollback},
			}}
			if err := s.storage().Create(forged); err != nil {
				t.Fatal(err)
			}
			created := s.record(2)
			written := forge(s.record(1), created)
			if written.Name != created.Name {
				if err := spokeClient.Delete(t.Context(), created); err != nil {
					t.Fatal(err)
				}
			}
			if err := spokeClient.Update(t.Context(), written); err != nil {
				t.Fatal(err)
			}
			want := []string{"in Secret " + written.Name, "not written with the agent's permissions", "takeOver: true"}
			broken := map[string]any{"chart": s.save(newChart("2.0.0", invalidTemplate())), "rollbackOnFailure": true}
			s.refuses(helm.Upgrade, "upgrade", broken, want...)
			s.refuses(helm.Uninstall, "delete", nil, want...)
			if s.configMap("forged") != nil || s.configMap("db-settings")["version"] != "1.0.0" {
				t.Error("the forged record had an effect")
			}
		})
	}
}

func TestTakeOverKeepsHistory(t *testing.T) {
	s := newSpoke(t)
	for _, version := range []string{"1.0.0", "2.0.0"} {
		s.must(helm.Upgrade, version, map[string]any{"chart": s.save(newChart(version))})
	}
	s.disown()
	broken := map[string]any{"chart": s.save(newChart("3.0.0", invalidTemplate())), "rollbackOnFailure": true}
	s.refuses(helm.Upgrade, "upgrade", broken, "was not installed by Wheelwright", "takeOver: true")
	broken["takeOver"] = true
	s.fails(helm.Upgrade, "take over", broken, "NOT_A_NAME")
	s.wantRecords("db", "1 superseded", "2 superseded", "3 failed", "4 deployed")
	if version := s.configMap("db-settings")["version"]; version != "2.0.0" {
		t.Errorf("it was rolled back to %s, want what ran before", version)
	}
	s.must(helm.Upgrade, "corrected", map[string]any{"chart": s.save(newChart("3.0.1")), "takeOver": true})
	s.must(helm.Upgrade, "next change", map[string]any{"chart": s.save(newChart("4.0.0"))})
	s.wantRecords("db", "1 superseded", "2 superseded", "3 failed", "4 superseded", "5 superseded", "6 deployed")
}

func TestTakeOverIgnoresOldRevisions(t *testing.T) {
	for name, prepare := range map[string]func(*spoke){"the agent's permissions": func(*spoke) {}, "an account": (*spoke).withAccount} {
		t.Run(name, func(t *testing.T) {
			s := newSpoke(t)
			s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))})
			s.must(helm.Upgrade, "upgrade", map[string]any{"chart": s.save(withoutExtra("2.0.0"))})
			s.disown()
			prepare(s)
			s.config.Wrap(func(next http.RoundTripper) http.RoundTripper {
				return roundTripper(func(request *http.Request) (*http.Response, error) {
					if strings.HasSuffix(request.URL.Path, "/configmaps/db-extra") {
						return nil, errors.New("not allowed")
					}
					return next.RoundTrip(request)
				})
			})
			s.must(helm.Upgrade, "take over", map[string]any{"chart": s.save(withoutExtra("3.0.0")), "takeOver": true, "maxHistory": int64(1)})
			s.must(helm.Uninstall, "delete", nil)
			s.wantRecords("db")
		})
	}
}

func TestKilledTakeOverIsFinished(t *testing.T) {
	killAtEachWrite(t, func(s *spoke) {
		s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))})
		s.disown()
	}, func(s *spoke) {
		s.try(helm.Upgrade, "take over", map[string]any{"chart": s.save(withoutExtra("2.0.0")), "takeOver": true})
	}, func(s *spoke) {
		s.wantRecords("db", "1 superseded", "2 deployed")
		if s.configMap("db-settings")["version"] != "2.0.0" || s.configMap("db-extra") != nil {
			t.Error("the live objects do not match the chart")
		}
	})
}

// cliConfig returns the configuration that the Helm CLI would use.
func (s *spoke) cliConfig() *action.Configuration {
	s.t.Helper()
	flags := genericclioptions.NewConfigFlags(true)
	cache := s.t.TempDir()
	flags.Namespace, flags.APIServer, flags.CacheDir = &s.component.Namespace, &spokeConfig.Host, &cache
	flags.WrapConfigFn = func(*rest.Config) *rest.Config { return rest.CopyConfig(spokeConfig) }
	config := &action.Configuration{}
	if err := config.Init(flags, s.component.Namespace, "secret", func(string, ...any) {}); err != nil {
		s.t.Fatal(err)
	}
	return config
}

func TestRetryKeepsManualRollback(t *testing.T) {
	s := newSpoke(t)
	s.must(helm.Install, "create", map[string]any{"chart": s.save(newChart("1.0.0"))})
	broken := map[string]any{"chart": s.save(newChart("2.0.0", invalidTemplate())), "takeOver": true}
	s.fails(helm.Upgrade, "upgrade", broken, "NOT_A_NAME")
	rollback := action.NewRollback(s.cliConfig())
	rollback.Version = 1
	if err := rollback.Run("db"); err != nil {
		t.Fatal(err)
	}
	s.refuses(helm.Upgrade, "upgrade", broken, "revision 2 failed and was replaced by revision 3", "NOT_A_NAME")
	s.wantRecords("db", "1 superseded", "2 failed", "3 deployed")
	if data := s.configMap("db-settings"); data["version"] != "1.0.0" {
		t.Errorf("got settings %v, want those of revision 1", data)
	}
}
