package admission

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

const (
	worksPath    = "/validate-work-open-cluster-management-io-v1-manifestwork"
	clustersPath = "/mutate-cluster-open-cluster-management-io-v1-managedcluster"
)

// Server answers the hub's admission reviews.
type Server struct {
	listener net.Listener
	server   *http.Server
}

// Listen opens a port on loopback. Requests are not handled until Serve. hubConfig is used for access reviews.
func Listen(ctx context.Context, hubConfig *rest.Config, certificate tls.Certificate) (*Server, error) {
	kube, err := kubernetes.NewForConfig(hubConfig)
	if err != nil {
		return nil, fmt.Errorf("cannot create a client for the hub's access reviews: %w", err)
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("cannot serve the hub's admission webhooks: %w", err)
	}
	mux := http.NewServeMux()
	mux.Handle(worksPath, &admission.Webhook{Handler: &workValidator{reviews: kube.AuthorizationV1().SubjectAccessReviews()}})
	mux.Handle(clustersPath, &admission.Webhook{Handler: admission.HandlerFunc(defaultClusterSet)})
	return &Server{
		listener: tls.NewListener(listener, &tls.Config{
			MinVersion:   tls.VersionTLS12,
			Certificates: []tls.Certificate{certificate},
			NextProtos:   []string{"http/1.1"},
		}),
		server: &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second},
	}, nil
}

// URL returns the server's base URL, for Install.
func (s *Server) URL() string { return "https://" + s.listener.Addr().String() }

// Serve handles requests until ctx is canceled, and then shuts down gracefully.
func (s *Server) Serve(ctx context.Context) error {
	done := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(done)
		grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
		defer cancel()
		if err := s.server.Shutdown(grace); err != nil {
			_ = s.server.Close() // remaining clients will retry
		}
	})
	err := s.server.Serve(s.listener)
	if !stop() {
		<-done
	}
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return fmt.Errorf("the hub's admission webhooks have stopped: %w", err)
}
