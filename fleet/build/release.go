package build

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"time"
)

// releaseURL is where the Kubernetes project publishes its programs, each with its checksum in a file beside it.
const releaseURL = "https://dl.k8s.io/release/"

// stallTimeout is how long a download may receive nothing, from the name lookup to the last byte.
const stallTimeout = 8 * time.Second

// maxProgramBytes is several times the size of the largest program.
const maxProgramBytes = 512 << 20

// release is the download of one release of Kubernetes for one platform.
type release struct {
	url   string
	stall time.Duration
}

func (r release) source() source {
	return source{"its release", func(ctx context.Context, show *progress, dir string) error {
		for _, program := range kubernetesPrograms {
			if err := r.download(ctx, show, program, dir); err != nil {
				return err
			}
		}
		return nil
	}}
}

func (r release) download(ctx context.Context, show *progress, program, dir string) error {
	var want string
	err := r.get(ctx, show, program+".sha256", func(body io.Reader) error {
		content, err := io.ReadAll(io.LimitReader(body, 1<<10))
		if err != nil {
			return err
		}
		want, _, _ = strings.Cut(strings.TrimSpace(string(content)), " ")
		if sum, err := hex.DecodeString(want); err != nil || len(sum) != sha256.Size {
			return fmt.Errorf("%.80q is not a SHA-256", want)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return r.get(ctx, show, program, func(body io.Reader) error {
		hash := sha256.New()
		if err := writeProgram(filepath.Join(dir, program), io.TeeReader(io.LimitReader(body, maxProgramBytes), hash)); err != nil {
			return err
		}
		if got := hex.EncodeToString(hash.Sum(nil)); got != want {
			return fmt.Errorf("its SHA-256 is %s, not %s", got, want)
		}
		return nil
	})
}

// get passes the content of a file to read.
func (r release) get(ctx context.Context, show *progress, file string, read func(io.Reader) error) (err error) {
	url := r.url + "/" + file
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	watchdog := time.AfterFunc(r.stall, func() { cancel(fmt.Errorf("no data for %s", r.stall)) })
	defer watchdog.Stop()
	defer func() {
		if err != nil {
			err = fmt.Errorf("%s: %w", url, cmp.Or(context.Cause(ctx), err))
		}
	}()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	return read(io.TeeReader(response.Body, &counter{onWrite: func(total int) {
		watchdog.Reset(r.stall)
		show.set("downloaded %d MB of %s", total>>20, file)
	}}))
}

// counter reports how many bytes have been written to it.
type counter struct {
	onWrite func(total int)
	total   int
}

func (c *counter) Write(content []byte) (int, error) {
	c.total += len(content)
	c.onWrite(c.total)
	return len(content), nil
}
