package embedded

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
)

// EtcdEndpoint is what etcd's tools need to take and restore a snapshot.
type EtcdEndpoint struct {
	ClientURL, PeerURL string
	// TLS has a client certificate.
	TLS *tls.Config
}

// Etcd returns the endpoint of the control plane's only etcd member.
func (c *ControlPlane) Etcd() (EtcdEndpoint, error) {
	pair, err := tls.X509KeyPair(c.pki.etcdClient.cert, c.pki.etcdClient.key)
	roots := x509.NewCertPool()
	roots.AddCert(c.pki.etcd.certificate)
	return EtcdEndpoint{
		ClientURL: fmt.Sprintf("https://127.0.0.1:%d", c.ports.etcdClient),
		PeerURL:   fmt.Sprintf("https://127.0.0.1:%d", c.ports.etcdPeer),
		TLS:       &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{pair}},
	}, err
}

// Backup copies etcd's data to a folder, which must not exist yet. The control plane is down meanwhile.
func (c *ControlPlane) Backup(ctx context.Context, folder string) error {
	return c.whileDown(ctx, func() error { return copyData(c.dataDir(), folder) })
}

// Restore replaces etcd's data with a Backup. Clients see the API server go back in time.
func (c *ControlPlane) Restore(ctx context.Context, folder string) error {
	return c.whileDown(ctx, func() error {
		if err := os.RemoveAll(c.dataDir()); err != nil {
			return err
		}
		return copyData(folder, c.dataDir())
	})
}

func copyData(from, to string) error {
	if err := os.CopyFS(to, os.DirFS(from)); err != nil {
		return fmt.Errorf("copying the data of etcd: %w", err)
	}
	return os.Chmod(to, 0o700) // etcd requires a private data directory
}

func (c *ControlPlane) whileDown(ctx context.Context, change func() error) error {
	if err := errors.Join(c.StopAPIServer(ctx), c.process(etcd).Kill()); err != nil {
		return err
	}
	if err := change(); err != nil {
		return err
	}
	if err := c.run(etcd); err != nil {
		return err
	}
	alive, cancel := c.whileAlive(ctx)
	defer cancel()
	if err := await(alive, "etcd", c.etcdReady); err != nil {
		return err
	}
	return c.StartAPIServer(ctx)
}
