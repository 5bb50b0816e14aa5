package restore

import (
	"path/filepath"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// snapshot saves the running hub as 'etcdctl snapshot save' does. The function that it returns runs the code of
// 'etcdutl snapshot restore --bump-revision=1000000000 --mark-compacted', while the hub manager is stopped. All agents keep running.
func (r *restored) snapshot() (restore func()) {
	hub, dir, etcdutl := r.fleet.ControlPlane("hub"), r.t.TempDir(), snapshot.NewV3(zap.NewNop())
	file, data := filepath.Join(dir, "snapshot.db"), filepath.Join(dir, "data")
	etcd, err := hub.Etcd()
	testkit.Must(r.t, err)
	testkit.Must(r.t, etcdutl.Save(r.t.Context(), clientv3.Config{Endpoints: []string{etcd.ClientURL}, TLS: etcd.TLS}, file))
	return func() {
		testkit.Must(r.t, etcdutl.Restore(snapshot.RestoreConfig{
			SnapshotPath: file, OutputDataDir: data, RevisionBump: 1_000_000_000, MarkCompacted: true,
			Name: hub.Name(), PeerURLs: []string{etcd.PeerURL}, InitialCluster: hub.Name() + "=" + etcd.PeerURL, InitialClusterToken: "etcd-cluster",
		}))
		r.replaceData(data)
	}
}

// copyData saves etcd's data directory. Restoring it lowers the resource versions, so the clients that watch the hub must restart.
func (r *restored) copyData() (restore func()) {
	hub, data := r.fleet.ControlPlane("hub"), filepath.Join(r.t.TempDir(), "data")
	testkit.Must(r.t, hub.Backup(r.t.Context(), data))
	return func() {
		r.replaceData(data)
		testkit.Must(r.t, r.fleet.StopWorkAgent(r.t.Context(), cluster))
		testkit.Must(r.t, r.fleet.StartWorkAgent(r.t.Context(), cluster))
	}
}

func (r *restored) replaceData(dir string) {
	manager := r.fleet.Pods("hub")
	testkit.Must(r.t, manager.Pause(r.t.Context()))
	testkit.Must(r.t, r.fleet.ControlPlane("hub").Restore(r.t.Context(), dir))
	manager.Resume()
	testkit.Must(r.t, manager.AwaitReady(r.t.Context()))
}
