package git

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/format/pktline"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp/capability"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp/sideband"
	"github.com/go-git/go-git/v5/plumbing/transport"
	gitssh "github.com/go-git/go-git/v5/plumbing/transport/ssh"
	"golang.org/x/crypto/ssh"
	"golang.org/x/net/proxy"
)

// sshTransport replaces go-git's, which reads responses of any size, ignores the context while it connects, and keeps one line of the server's
// error output.
type sshTransport struct{}

// NewUploadPackSession implements transport.Transport.
func (sshTransport) NewUploadPackSession(endpoint *transport.Endpoint, auth transport.AuthMethod) (transport.UploadPackSession, error) {
	return &sshSession{service: transport.UploadPackServiceName, endpoint: endpoint, auth: auth}, nil
}

// NewReceivePackSession implements transport.Transport.
func (sshTransport) NewReceivePackSession(endpoint *transport.Endpoint, auth transport.AuthMethod) (transport.ReceivePackSession, error) {
	return &sshSession{service: transport.ReceivePackServiceName, endpoint: endpoint, auth: auth}, nil
}

// sshSession runs one git service on the server. It connects when the references are requested, and disconnects when
// that call's context is done.
type sshSession struct {
	service  string
	endpoint *transport.Endpoint
	auth     transport.AuthMethod

	disconnect func()
	command    *ssh.Session
	stdin      io.WriteCloser
	stdout     *limitedReader
	stderr     messages
	// idle means that the server waits for a request.
	idle bool
}

// sshAddress returns the host and port to connect to. The user's ssh configuration can name them for an alias.
func sshAddress(endpoint *transport.Endpoint) string {
	host, port := strings.Trim(endpoint.Host, "[]"), strconv.Itoa(cmp.Or(endpoint.Port, gitssh.DefaultPort))
	if configured := gitssh.DefaultSSHConfig.Get(host, "Hostname"); configured != "" {
		host, port = configured, cmp.Or(gitssh.DefaultSSHConfig.Get(host, "Port"), port)
	}
	return net.JoinHostPort(host, port)
}

// config falls back to the user's agent and known_hosts.
func (s *sshSession) config(address string) (*ssh.ClientConfig, error) {
	if key, ok := s.auth.(gitssh.AuthMethod); ok {
		return key.ClientConfig()
	}
	agent, err := gitssh.NewSSHAgentAuth(s.endpoint.User)
	if err != nil {
		return nil, err
	}
	known, err := gitssh.NewKnownHostsDb()
	if err != nil {
		return nil, err
	}
	agent.HostKeyCallback, agent.HostKeyAlgorithms = known.HostKeyCallback(), known.HostKeyAlgorithms(address)
	return agent.ClientConfig()
}

func (s *sshSession) connect(ctx context.Context) error {
	address := sshAddress(s.endpoint)
	config, err := s.config(address)
	if err != nil {
		return err
	}
	network, err := proxy.Dial(ctx, "tcp", address)
	if err != nil {
		return err
	}
	stop := context.AfterFunc(ctx, func() { _ = network.Close() })
	s.disconnect = func() {
		stop()
		_ = network.Close()
	}
	connection, channels, requests, err := ssh.NewClientConn(network, address, config)
	switch {
	case err == nil:
	case strings.Contains(err.Error(), "unable to authenticate"): // the library has no type for it
		return fmt.Errorf("%w: %w", transport.ErrAuthorizationFailed, err)
	case strings.Contains(err.Error(), "knownhosts: "), strings.Contains(err.Error(), "no common algorithm for host key"):
		return fmt.Errorf("%w: known_hosts needs a current key of %s, such as ssh-keyscan prints", err, address)
	default:
		return err
	}
	if s.command, err = ssh.NewClient(connection, channels, requests).NewSession(); err != nil {
		return err
	}
	if s.stdin, err = s.command.StdinPipe(); err != nil {
		return err
	}
	stdout, err := s.command.StdoutPipe()
	if err != nil {
		return err
	}
	s.stdout, s.command.Stderr = &limitedReader{ReadCloser: io.NopCloser(stdout), limit: maxResponse}, &s.stderr
	if remote := remoteFromContext(ctx); remote != nil {
		s.stdout.limit = remote.pool.maxResponse
	}
	quoted := strings.NewReplacer("'", `'\''`, "!", `'\!'`).Replace(s.endpoint.Path) // as git does, so that git-shell accepts it
	return s.command.Start(s.service + " '" + quoted + "'")
}

// AdvertisedReferences implements transport.Session.
func (s *sshSession) AdvertisedReferences() (*packp.AdvRefs, error) {
	return s.AdvertisedReferencesContext(context.Background())
}

// AdvertisedReferencesContext implements transport.Session. It must be called once, before any request.
func (s *sshSession) AdvertisedReferencesContext(ctx context.Context) (*packp.AdvRefs, error) {
	if err := s.connect(ctx); err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	advertised := packp.NewAdvRefs()
	switch err := advertised.Decode(s.stdout); {
	case errors.Is(err, packp.ErrEmptyInput):
		return nil, s.earlyExitError()
	case err != nil && !errors.Is(err, packp.ErrEmptyAdvRefs):
		return nil, s.stderr.addTo(err)
	}
	s.idle = true
	if advertised.IsEmpty() && s.service == transport.UploadPackServiceName {
		return nil, transport.ErrEmptyRemoteRepository
	}
	transport.FilterUnsupportedCapabilities(advertised.Capabilities)
	return advertised, nil
}

// earlyExitError explains why the service exited before it listed any references. Hosts do that for a missing
// repository or a read-only key.
func (s *sshSession) earlyExitError() error {
	exit := s.command.Wait() // also drains stderr
	err := s.stderr.addTo(fmt.Errorf("%s ended early (%w)", s.service, cmp.Or(exit, io.EOF)))
	if s.service == transport.ReceivePackServiceName && errors.As(exit, new(*ssh.ExitError)) {
		return &refusedError{err}
	}
	return err
}

// UploadPack implements transport.UploadPackSession.
func (s *sshSession) UploadPack(_ context.Context, request *packp.UploadPackRequest) (*packp.UploadPackResponse, error) {
	if request.IsEmpty() {
		return nil, transport.ErrEmptyUploadPackRequest
	}
	s.idle = false
	go func() { // with multi_ack, the server responds while it reads; if writing fails, so does reading
		if request.UploadRequest.Encode(s.stdin) == nil && request.UploadHaves.Encode(s.stdin, true) == nil {
			_ = pktline.NewEncoder(s.stdin).EncodeString("done\n")
		}
		_ = s.stdin.Close()
	}()
	response := packp.NewUploadPackResponse(request)
	if err := response.Decode(s.stdout); err != nil {
		return nil, s.stderr.addTo(err)
	}
	s.stdout.limit = maxPack
	return response, nil
}

// ReceivePack implements transport.ReceivePackSession.
func (s *sshSession) ReceivePack(_ context.Context, request *packp.ReferenceUpdateRequest) (*packp.ReportStatus, error) {
	s.idle = false
	sendErr := request.Encode(s.stdin) // a server that stops reading may still say why
	_ = s.stdin.Close()
	if !request.Capabilities.Supports(capability.ReportStatus) {
		return nil, s.stderr.addTo(cmp.Or(sendErr, s.command.Wait()))
	}
	var output io.Reader = s.stdout
	if request.Capabilities.Supports(capability.Sideband64k) {
		demuxer := sideband.NewDemuxer(sideband.Sideband64k, output)
		demuxer.Progress, output = request.Progress, demuxer
	}
	report := packp.NewReportStatus()
	if err := report.Decode(output); err != nil {
		return nil, s.stderr.addTo(cmp.Or(sendErr, err))
	}
	_, err := io.Copy(io.Discard, output) // hooks such as post-receive run after the report
	if err == nil && report.Error() != nil && request.Progress != nil {
		_ = s.command.Wait() // also drains stderr
		_, _ = io.WriteString(request.Progress, s.stderr.String())
	}
	return report, report.Error()
}

// Close implements transport.Session.
func (s *sshSession) Close() error {
	if s.idle { // so that the server logs no error
		_, _ = s.stdin.Write(pktline.FlushPkt)
	}
	if s.disconnect != nil {
		s.disconnect()
	}
	return nil
}
