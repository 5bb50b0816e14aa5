package embedded

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// readyPoll is the polling interval during startup. Nothing can be watched before the API server is up, and nothing
// takes long after that.
const readyPoll = 20 * time.Millisecond

// await polls until condition returns nil. If ctx is canceled, it returns the cause and the condition's last error.
func await(ctx context.Context, what string, condition func(context.Context) error) error {
	ticker := time.NewTicker(readyPoll)
	defer ticker.Stop()
	var lastErr error
	for {
		err := condition(ctx)
		if err == nil {
			return nil
		}
		if ctx.Err() == nil {
			lastErr = err
		}
		select {
		case <-ctx.Done():
			cause := context.Cause(ctx)
			if lastErr == nil || errors.Is(cause, errExited) {
				return cause
			}
			return fmt.Errorf("wait for %s: %w (last seen: %w)", what, cause, lastErr)
		case <-ticker.C:
		}
	}
}

// etcdReady reports whether etcd accepts connections, which it does once it can serve them.
func (c *ControlPlane) etcdReady(ctx context.Context) error {
	endpoint, err := c.Etcd()
	if err != nil {
		return err
	}
	dialer := &tls.Dialer{Config: endpoint.TLS}
	conn, err := dialer.DialContext(ctx, "tcp", fmt.Sprintf("127.0.0.1:%d", c.ports.etcdClient))
	if err != nil {
		return err
	}
	return conn.Close()
}

// apiServerReady reports whether the API server has finished all of its start hooks, the roles
// of RBAC among them.
func (c *ControlPlane) apiServerReady(ctx context.Context) error {
	return c.client.Discovery().RESTClient().Get().AbsPath("/readyz").Do(ctx).Error()
}

// controllersReady checks that the default ServiceAccount exists, which pods need, and that roles are aggregated into
// admin.
func (c *ControlPlane) controllersReady(ctx context.Context) error {
	_, err := c.client.CoreV1().ServiceAccounts(metav1.NamespaceDefault).Get(ctx, "default", metav1.GetOptions{})
	if err != nil {
		return err
	}
	admin, err := c.client.RbacV1().ClusterRoles().Get(ctx, "admin", metav1.GetOptions{})
	if err != nil {
		return err
	}
	if len(admin.Rules) == 0 {
		return errors.New("nothing has been aggregated into ClusterRole admin yet")
	}
	return nil
}
