package git_test

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"
	"golang.org/x/crypto/ssh/knownhosts"

	"wheelwright.dev/wheelwright/hub/packages/git"
)

// sshHost has two types of host keys, like the large hosts, and accepts the key of one user.
type sshHost struct {
	address string
	keys    []ssh.Signer
	user    ed25519.PrivateKey
}

func newKey() ed25519.PrivateKey {
	seed := make([]byte, ed25519.SeedSize)
	_, _ = rand.Read(seed)
	return ed25519.NewKeyFromSeed(seed)
}

// serve handles connections until the test ends.
func serve(t *testing.T, listener net.Listener, handle func(net.Conn)) {
	var group sync.WaitGroup
	group.Go(func() {
		for {
			connection, err := listener.Accept()
			if err != nil {
				return
			}
			group.Go(func() { handle(connection) })
			group.Go(func() {
				<-t.Context().Done()
				_ = connection.Close()
			})
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		group.Wait()
	})
}

// newSSHHost runs a script for each command, which it gets as $1.
func newSSHHost(t *testing.T, script string) *sshHost {
	t.Helper()
	listener := must(net.Listen("tcp", "127.0.0.1:0"))(t)
	host := &sshHost{address: listener.Addr().String(), user: newKey()}
	user := must(ssh.NewPublicKey(host.user.Public()))(t)
	config := &ssh.ServerConfig{PublicKeyCallback: func(_ ssh.ConnMetadata, key ssh.PublicKey) (*ssh.Permissions, error) {
		if !bytes.Equal(key.Marshal(), user.Marshal()) {
			return nil, errors.New("unknown key")
		}
		return nil, nil
	}}
	for _, key := range []crypto.Signer{newKey(), must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))(t)} {
		signer := must(ssh.NewSignerFromSigner(key))(t)
		host.keys = append(host.keys, signer)
		config.AddHostKey(signer)
	}
	serve(t, listener, func(connection net.Conn) {
		_, channels, requests, err := ssh.NewServerConn(connection, config)
		if err != nil {
			return
		}
		go ssh.DiscardRequests(requests)
		for offered := range channels {
			if channel, requests, err := offered.Accept(); err == nil {
				runCommand(channel, <-requests, script)
			}
		}
	})
	return host
}

func runCommand(channel ssh.Channel, request *ssh.Request, script string) {
	defer func() { _ = channel.Close() }()
	var payload struct{ Command string }
	if request == nil || ssh.Unmarshal(request.Payload, &payload) != nil || request.Reply(true, nil) != nil {
		return
	}
	command := exec.Command("sh", "-c", script, "sh", payload.Command)
	command.Stdout, command.Stderr = channel, channel.Stderr()
	stdin, err := command.StdinPipe()
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(stdin, channel)
		_ = stdin.Close()
	}()
	var exit struct{ Status uint32 }
	if command.Run() != nil {
		exit.Status = 1
	}
	_, _ = channel.SendRequest("exit-status", false, ssh.Marshal(exit))
}

// runsGit turns "git-upload-pack 'path'" into "git upload-pack 'path'".
const runsGit = `eval "exec git ${1#git-}"`

func (h *sshHost) url(dir string) string { return "ssh://git@" + h.address + dir }

func (h *sshHost) credentials(t *testing.T, hostKey ssh.Signer) git.Credentials {
	return git.Credentials{
		SSHKey: string(pem.EncodeToMemory(must(ssh.MarshalPrivateKey(h.user, ""))(t))), KnownHosts: knownhosts.Line([]string{h.address}, hostKey.PublicKey()),
	}
}

func (h *sshHost) open(t *testing.T, dir string, credentials git.Credentials) *git.Remote {
	t.Helper()
	return must(must(git.NewRemotes(t.TempDir(), false))(t).Get(h.url(dir), credentials))(t)
}

func TestSSHHostKeyTypes(t *testing.T) {
	host := newSSHHost(t, runsGit)
	for _, key := range host.keys {
		server, _ := newServer(t)
		dir := filepath.Join(t.TempDir(), "it's $here!.git")
		if err := os.Symlink(server.Dir(repository), dir); err != nil {
			t.Fatal(err)
		}
		publishAndRead(t, func() *git.Remote { return host.open(t, dir, host.credentials(t, key)) })
	}
}

func TestSSHAgent(t *testing.T) {
	server, _ := newServer(t)
	host, keys, dir := newSSHHost(t, runsGit), agent.NewKeyring(), t.TempDir()
	t.Setenv("SSH_AUTH_SOCK", "")
	_, err := remoteWith(t, host.url("/a.git"), nil)
	wantError(t, err, "ssh-privatekey", "ssh-agent")

	t.Chdir(dir) // the path of a socket must be short
	t.Setenv("SSH_AUTH_SOCK", "agent")
	t.Setenv("SSH_KNOWN_HOSTS", "known")
	if err := errors.Join(keys.Add(agent.AddedKey{PrivateKey: host.user}), os.WriteFile("known", []byte(host.credentials(t, host.keys[0]).KnownHosts), 0o600)); err != nil {
		t.Fatal(err)
	}
	serve(t, must(net.Listen("unix", "agent"))(t), func(connection net.Conn) { _ = agent.ServeAgent(keys, connection) })
	must(host.open(t, server.Dir(repository), git.Credentials{}).Publish(t.Context(), publication("web", "1", 1)))(t)
}

func TestSSHErrors(t *testing.T) {
	server, _ := newServer(t)
	dir := server.Dir(repository)
	host := newSSHHost(t, runsGit)
	readOnly := newSSHHost(t, `case $1 in git-receive-pack*) printf '\nERROR:\nthe key is read-only\n' >&2; exit 1;; esac; `+runsGit)

	_, err := host.open(t, dir, host.credentials(t, readOnly.keys[0])).References(t.Context())
	wantError(t, err, "key mismatch", "known_hosts")
	stranger := host.credentials(t, host.keys[0])
	stranger.SSHKey = readOnly.credentials(t, host.keys[0]).SSHKey
	if _, err := host.open(t, dir, stranger).References(t.Context()); !errors.Is(err, git.ErrCredentials) {
		t.Errorf("an unknown key returns %v", err)
	}
	_, err = host.open(t, dir+"-missing", host.credentials(t, host.keys[0])).References(t.Context())
	wantError(t, err, "the server says", "-missing")

	setHook(t, server, "pre-receive", "echo main is protected; exit 1")
	for want, target := range map[string]*sshHost{"main is protected": host, "the key is read-only": readOnly} {
		_, err := target.open(t, dir, target.credentials(t, target.keys[0])).Publish(t.Context(), publication("web", "1", 1))
		if wantError(t, err, want); !git.IsRefused(err) {
			t.Errorf("%v is not a refusal", err)
		}
	}
}

// The limit applies to the list of references, and not to the pack.
func TestSSHReferenceListLimit(t *testing.T) {
	server, _ := newServer(t)
	host, remotes := newSSHHost(t, runsGit), must(git.NewRemotes(t.TempDir(), false))(t)
	const limit = 16 << 10
	remotes.SetMaxAnswer(limit)
	large := publication("web", "1", 1)
	for range 8 * limit / len(rand.Text()) {
		large.Files["a.yaml"] += rand.Text()
	}
	credentials := host.credentials(t, host.keys[0])
	commit := must(host.open(t, server.Dir(repository), credentials).Publish(t.Context(), large))(t)
	remote := must(remotes.Get(host.url(server.Dir(repository)), credentials))(t)
	must(remote.Read(t.Context(), "v1", "apps/web"))(t)

	var references strings.Builder
	for i := 0; references.Len() < 2*limit; i++ {
		fmt.Fprintf(&references, "%s refs/tags/%06d\n", commit, i)
	}
	if err := os.WriteFile(filepath.Join(server.Dir(repository), "packed-refs"), []byte(references.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := remote.References(t.Context())
	wantError(t, err, "response is larger than")
	wantError(t, remote.Fetch(t.Context()), "response is larger than")
}
