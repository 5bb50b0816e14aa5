package git

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"os"

	"github.com/go-git/go-git/v5/plumbing/transport"
	githttp "github.com/go-git/go-git/v5/plumbing/transport/http"
	"github.com/go-git/go-git/v5/plumbing/transport/ssh"

	"wheelwright.dev/wheelwright/hub/internal/githost"
)

// Credentials authenticate the client and verify the server. All fields are optional.
type Credentials struct {
	Username, Password string
	BearerToken        string
	// SSHKey is a private key, and KnownHosts lists the trusted host keys in known_hosts format.
	SSHKey, KnownHosts string
	// CA holds PEM certificates that are trusted in addition to those of the system.
	CA string
	// A GitHub App replaces the password and the token for HTTPS. GitHubAppInstallationID and GitHubAppBaseURL are optional.
	GitHubAppID, GitHubAppInstallationID, GitHubAppPrivateKey, GitHubAppBaseURL string
}

// FromSecret reads credentials from the data of a Secret, with the keys that Secrets of the types basic-auth, ssh-auth and tls have.
func FromSecret(data map[string][]byte) Credentials {
	return Credentials{
		Username: string(data["username"]), Password: string(data["password"]), BearerToken: string(data["bearerToken"]),
		SSHKey: string(data["ssh-privatekey"]), KnownHosts: string(data["known_hosts"]), CA: string(data["ca.crt"]),
		GitHubAppID: string(data["githubAppID"]), GitHubAppInstallationID: string(data["githubAppInstallationID"]),
		GitHubAppPrivateKey: string(data["githubAppPrivateKey"]), GitHubAppBaseURL: string(data["githubAppBaseURL"]),
	}
}

func (c Credentials) app() githost.App {
	return githost.App{ID: c.GitHubAppID, InstallationID: c.GitHubAppInstallationID, PrivateKey: c.GitHubAppPrivateKey, BaseURL: c.GitHubAppBaseURL}
}

// usesApp reports whether the transport authenticates, as a GitHub App. Its tokens expire, so they cannot be part of the method.
func (c Credentials) usesApp(endpoint *transport.Endpoint) bool {
	return endpoint.Protocol != "ssh" && c.app() != githost.App{}
}

// authMethod returns the go-git authentication method. dir is used for a temporary file.
func (c Credentials) authMethod(endpoint *transport.Endpoint, dir string) (transport.AuthMethod, error) {
	switch {
	case endpoint.Protocol == "ssh":
		return c.ssh(endpoint, dir)
	case c.usesApp(endpoint):
		return nil, nil
	case c.BearerToken != "":
		return &githttp.TokenAuth{Token: c.BearerToken}, nil
	case c.Username != "" || c.Password != "":
		return &githttp.BasicAuth{Username: c.Username, Password: c.Password}, nil
	case c.SSHKey != "":
		return nil, errors.New("the Secret has only an ssh key, and the address is not an ssh address: add username and password, or bearerToken")
	default:
		return nil, nil
	}
}

// ssh returns nil if the user's ssh agent provides the key.
func (c Credentials) ssh(endpoint *transport.Endpoint, dir string) (transport.AuthMethod, error) {
	switch {
	case c.SSHKey == "" && os.Getenv("SSH_AUTH_SOCK") == "":
		return nil, errors.New("an ssh address needs a key: on the hub, name a Secret with ssh-privatekey and known_hosts; elsewhere, run ssh-agent")
	case c.SSHKey == "":
		return nil, nil
	case c.KnownHosts == "":
		return nil, errors.New("the Secret has no known_hosts: without it, the server's identity cannot be verified")
	}
	key, err := ssh.NewPublicKeys(cmp.Or(endpoint.User, ssh.DefaultUsername), []byte(c.SSHKey), "")
	if err != nil {
		return nil, fmt.Errorf("reading ssh-privatekey of the Secret: %w", err)
	}
	file, err := os.CreateTemp(dir, "known-hosts-*") // go-git only reads it from a file
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.Remove(file.Name()) }()
	if _, err := file.WriteString(c.KnownHosts); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	if err := file.Close(); err != nil {
		return nil, err
	}
	known, err := ssh.NewKnownHostsDb(file.Name())
	if err != nil {
		return nil, fmt.Errorf("reading known_hosts of the Secret: %w", err)
	}
	// Without the algorithms, the server may present a type of key that known_hosts does not have.
	key.HostKeyCallback, key.HostKeyAlgorithms = known.HostKeyCallback(), known.HostKeyAlgorithms(sshAddress(endpoint))
	return key, nil
}

// roundTripper returns a transport that trusts the CA.
func (c Credentials) roundTripper() (http.RoundTripper, error) {
	if c.CA == "" {
		return http.DefaultTransport, nil
	}
	roots, err := x509.SystemCertPool()
	if err != nil {
		return nil, fmt.Errorf("reading the certificates of the system: %w", err)
	}
	if !roots.AppendCertsFromPEM([]byte(c.CA)) {
		return nil, errors.New("the CA bundle (ca.crt of the Secret) has no certificate in PEM format")
	}
	withCA := http.DefaultTransport.(*http.Transport).Clone()
	withCA.TLSClientConfig = &tls.Config{RootCAs: roots}
	return withCA, nil
}
