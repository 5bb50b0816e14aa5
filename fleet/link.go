package fleet

import (
	"context"
	"errors"
	"net"
	"sync/atomic"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/connrotation"
)

// link is a spoke's connection to the hub, which tests can cut.
type link struct {
	isCut  atomic.Bool
	dialer *connrotation.Dialer
}

var errCut = errors.New("disconnected from the hub")

func newLink() *link {
	return &link{dialer: connrotation.NewDialer((&net.Dialer{}).DialContext)}
}

// through returns a copy of config that dials through the link.
func (l *link) through(config *rest.Config) *rest.Config {
	config = rest.CopyConfig(config)
	config.Dial = l.dial
	return config
}

func (l *link) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if l.isCut.Load() {
		return nil, errCut
	}
	conn, err := l.dialer.DialContext(ctx, network, address)
	// A concurrent cut would have missed this connection.
	if err == nil && l.isCut.Load() {
		return nil, errors.Join(errCut, conn.Close())
	}
	return conn, err
}

func (l *link) cut() {
	l.isCut.Store(true)
	l.dialer.CloseAll()
}

func (l *link) restore() { l.isCut.Store(false) }
