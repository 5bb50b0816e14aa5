package main

import (
	"archive/tar"
	"crypto/x509"
	"io"
	"os"
	"testing"
	"testing/fstest"

	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/validate"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestEachArchitectureHasItsPrograms(t *testing.T) {
	programs, dir, sources := t.TempDir(), t.TempDir(), fstest.MapFS{}
	for _, name := range []string{"amd64/hub", "amd64/agent", "arm64/hub", "arm64/agent"} {
		sources[name] = &fstest.MapFile{Data: []byte(name)}
	}
	if err := os.CopyFS(programs, sources); err != nil {
		t.Fatal(err)
	}
	if err := write("example.com/wheelwright:v1.2.3", programs, dir); err != nil {
		t.Fatal(err)
	}
	root := must(layout.ImageIndexFromPath(dir))
	index := must(root.ImageIndex(must(root.IndexManifest()).Manifests[0].Digest))
	manifests := must(index.IndexManifest()).Manifests
	if err := validate.Index(index); err != nil || len(manifests) != 2 {
		t.Fatalf("got %d images, %v", len(manifests), err)
	}
	for _, manifest := range manifests {
		image := must(index.Image(manifest.Digest))
		if user := must(image.ConfigFile()).Config.User; user != "65532:65532" {
			t.Errorf("the image runs as %q", user)
		}
		files, modes, archive := map[string][]byte{}, map[string]int64{}, tar.NewReader(mutate.Extract(image))
		for header, err := archive.Next(); err == nil; header, err = archive.Next() {
			files[header.Name], modes[header.Name] = must(io.ReadAll(archive)), header.Mode
		}
		for _, name := range []string{"hub", "agent"} {
			if string(files[name]) != manifest.Platform.Architecture+"/"+name || modes[name] != 0o755 {
				t.Errorf("%s: /%s is %q, mode %o", manifest.Platform, name, files[name], modes[name])
			}
		}
		if !x509.NewCertPool().AppendCertsFromPEM(files["etc/ssl/certs/ca-certificates.crt"]) {
			t.Error("the image has no root certificates")
		}
	}
}
