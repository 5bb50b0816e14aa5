package tracker

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// randomResources returns resources with poorly compressible names of the given length.
func randomResources(count, length int) []corev1alpha1.TrackedResource {
	random := rand.New(rand.NewPCG(1, 2))
	resources := make([]corev1alpha1.TrackedResource, count)
	for i := range resources {
		name := []byte(fmt.Sprintf("r%06d", i))
		for len(name) < length {
			name = append(name, "abcdefghijklmnopqrstuvwxyz0123456789"[random.IntN(36)])
		}
		resources[i] = config(string(name))
	}
	return resources
}

func compressed(t *testing.T, text string) []byte {
	t.Helper()
	var buffer bytes.Buffer
	writer := gzip.NewWriter(&buffer)
	if _, err := writer.Write([]byte(text)); err != nil {
		t.Fatal(err)
	}
	if err := writer.Close(); err != nil {
		t.Fatal(err)
	}
	return buffer.Bytes()
}

func TestEncodeCompressesLongLists(t *testing.T) {
	for _, tc := range []struct {
		count      int
		compressed bool
	}{{0, false}, {3, false}, {100, false}, {200, true}, {2000, true}} {
		var spec corev1alpha1.ResourceTrackerSpec
		resources := randomResources(tc.count, 20)
		if err := encode(&spec, resources); err != nil {
			t.Fatal(err)
		}
		if got := len(spec.Compressed) > 0; got != tc.compressed || got && spec.Resources != nil {
			t.Errorf("%d resources: compressed is %v, want %v, and %d are plain", tc.count, got, tc.compressed, len(spec.Resources))
		}
		got, err := decode(&spec)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(resources, got) || int(spec.Count) != tc.count {
			t.Errorf("%d resources come back as %d, with count %d", tc.count, len(got), spec.Count)
		}
	}
}

func TestDecodeRejectsCorruptContent(t *testing.T) {
	valid := compressed(t, `[{"version":"v1","kind":"ConfigMap","name":"a"}]`)
	for name, tc := range map[string]struct {
		content []byte
		want    string
	}{
		"not compressed":   {[]byte("hello"), "not gzip"},
		"truncated gzip":   {valid[:len(valid)-4], "cannot be decompressed"},
		"flipped":          {append(bytes.Clone(valid[:len(valid)-6]), 0, 0, 0, 0, 0, 0), "cannot be decompressed"},
		"gzip bomb":        {compressed(t, strings.Repeat(" ", maxDecoded+1)), "has more than"},
		"not a list":       {compressed(t, `{"version":"v1"}`), "begin with ["},
		"empty entry":      {compressed(t, `[{},{}]`), "entry 0 lacks"},
		"wrong field type": {compressed(t, `[{"version":"v1","kind":"ConfigMap","name":1}]`), "entry 0"},
		"truncated JSON":   {compressed(t, `[{"version":"v1","kind":"ConfigMap","name":"a"}`), "list of resources"},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := decode(&corev1alpha1.ResourceTrackerSpec{Compressed: tc.content})
			if err == nil || !strings.Contains(err.Error(), tc.want) || got != nil {
				t.Errorf("got %d resources and error %v, want an error with %q", len(got), err, tc.want)
			}
		})
	}
}

func TestEncodeSizeLimit(t *testing.T) {
	for length, fits := range map[int]bool{30: true, 253: false} {
		var spec corev1alpha1.ResourceTrackerSpec
		err := encode(&spec, randomResources(8000, length))
		if (err == nil) != fits {
			t.Errorf("8000 resources with random names of %d letters take %d bytes: %v", length, len(spec.Compressed), err)
		}
		if err != nil && !strings.Contains(err.Error(), "8000 objects, more than can be tracked: divide it into several") {
			t.Error(err)
		}
	}
}
