package webhook

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

const (
	// rereadAfter is the longest delay until a rotated secret takes effect, once the kubelet has updated the files.
	rereadAfter = 10 * time.Second
	minSecret   = 16
	// maxSecrets bounds the hashes that one request costs.
	maxSecrets = 16
)

// keyring has the secrets in the files of a directory, such as a mounted Secret. It is safe for concurrent use.
type keyring struct {
	dir string
	now func() time.Time

	mutex    sync.Mutex
	lastRead time.Time
	secrets  [][]byte
	err      error
}

func (k *keyring) current() ([][]byte, error) {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	if now := k.now(); now.Sub(k.lastRead) >= rereadAfter {
		k.lastRead = now
		k.secrets, k.err = readSecrets(k.dir)
	}
	return k.secrets, k.err
}

func readSecrets(dir string) (secrets [][]byte, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("reading the webhook secrets: %w", err)
	}
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), "..") { // kubelet bookkeeping
			continue
		}
		secret, err := os.ReadFile(filepath.Join(dir, entry.Name()))
		if err != nil {
			return nil, fmt.Errorf("reading the webhook secrets: %w", err)
		}
		if secret = bytes.TrimSpace(secret); len(secret) < minSecret {
			return nil, fmt.Errorf("the webhook secret %s has fewer than %d characters: generate one with openssl rand -hex 32", entry.Name(), minSecret)
		}
		secrets = append(secrets, secret)
	}
	if len(secrets) == 0 || len(secrets) > maxSecrets {
		return nil, fmt.Errorf("%s has %d webhook secrets: provide from 1 to %d, one in each file", dir, len(secrets), maxSecrets)
	}
	return secrets, nil
}
