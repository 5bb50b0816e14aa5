package outbound

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"syscall"
	"time"
)

const (
	maxRedirects   = 5
	connectTimeout = 10 * time.Second
)

// ErrTooLarge is returned if a response exceeds the size limit.
var ErrTooLarge = errors.New("it is too large")

// metadataV6 is where some clouds serve a machine's credentials over IPv6. Over IPv4 they all use a link-local address.
var metadataV6 = netip.MustParseAddr("fd00:ec2::254")

// Options configures a client.
type Options struct {
	// PlainHTTP reports whether a host, as in URL.Host, may be reached over http://. Nil allows only https://.
	PlainHTTP func(host string) bool
	// LinkLocal allows link-local addresses, where clouds serve the machine's own credentials.
	LinkLocal bool
	// CA holds PEM certificates that are trusted in addition to the system roots.
	CA []byte
	// Certificates are the TLS client certificates.
	Certificates []tls.Certificate
	// SkipVerify disables verification of the server certificate.
	SkipVerify bool
}

// NewClient returns a client with keep-alives disabled. It fails if CA is set but contains no certificate.
func NewClient(options Options) (*http.Client, error) {
	pool, err := x509.SystemCertPool()
	if err != nil {
		pool = x509.NewCertPool()
	}
	if len(options.CA) > 0 && !pool.AppendCertsFromPEM(options.CA) {
		return nil, errors.New("the CA has no certificate in PEM")
	}
	dialer := &net.Dialer{Timeout: connectTimeout, Control: func(_, address string, _ syscall.RawConn) error {
		return options.checkAddress(address)
	}}
	transport := &http.Transport{
		Proxy: http.ProxyFromEnvironment, DialContext: dialer.DialContext, DisableKeepAlives: true,
		TLSHandshakeTimeout: connectTimeout,
		TLSClientConfig:     &tls.Config{RootCAs: pool, Certificates: options.Certificates, InsecureSkipVerify: options.SkipVerify, MinVersion: tls.VersionTLS12},
	}
	return &http.Client{Transport: guard{options, transport}, CheckRedirect: checkRedirect}, nil
}

// guard checks every request, including redirects and requests to a registry's token service.
type guard struct {
	options Options
	next    http.RoundTripper
}

func (g guard) RoundTrip(request *http.Request) (*http.Response, error) {
	if err := g.options.CheckURL(request.URL); err != nil {
		return nil, err
	}
	return g.next.RoundTrip(request)
}

// CheckURL returns an error if a URL is not allowed. Resolved IP addresses are checked later, at dial time.
func (o Options) CheckURL(address *url.URL) error {
	switch {
	case address.Scheme == "http" && (o.PlainHTTP == nil || !o.PlainHTTP(address.Host)):
		return errors.New("plain http:// is not allowed: use https://, or let the agent's operator allow it for this host")
	case address.Scheme != "http" && address.Scheme != "https":
		return fmt.Errorf("scheme %q is not allowed: use https://", address.Scheme)
	case address.Hostname() == "":
		return errors.New("it names no host")
	}
	// Behind a proxy the agent does not connect to this address itself.
	if ip, err := netip.ParseAddr(address.Hostname()); err == nil {
		return o.checkIP(ip)
	}
	return nil
}

func (o Options) checkAddress(address string) error {
	parsed, err := netip.ParseAddrPort(address)
	if err != nil {
		return fmt.Errorf("invalid address %s: %w", address, err)
	}
	return o.checkIP(parsed.Addr())
}

func (o Options) checkIP(ip netip.Addr) error {
	ip = ip.Unmap().WithZone("")
	if !o.LinkLocal && (ip.IsLinkLocalUnicast() || ip.IsLinkLocalMulticast() || ip == metadataV6) {
		return fmt.Errorf("%s is a link-local address, where clouds serve credentials, "+
			"and those are not allowed", ip)
	}
	return nil
}

func checkRedirect(request *http.Request, via []*http.Request) error {
	switch last := via[len(via)-1].URL; {
	case len(via) > maxRedirects:
		return fmt.Errorf("it redirects more than %d times", maxRedirects)
	case last.Scheme == "https" && request.URL.Scheme != "https":
		return errors.New("it redirects from https:// to another scheme")
	}
	return nil
}

// ReadAll reads at most limit bytes, and returns ErrTooLarge if the body is longer.
func ReadAll(body io.Reader, limit int64) ([]byte, error) {
	content, err := io.ReadAll(io.LimitReader(body, limit+1))
	if err != nil {
		return nil, err
	}
	if int64(len(content)) > limit {
		return nil, fmt.Errorf("%w: more than %d bytes are not allowed", ErrTooLarge, limit)
	}
	return content, nil
}
