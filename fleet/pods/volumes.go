package pods

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// mount maps a pod volume to a host directory.
type mount struct {
	volume                  corev1.Volume
	containerPath, hostPath string
}

// newMounts assigns each volume mount a directory under dir.
func newMounts(volumes []corev1.Volume, volumeMounts []corev1.VolumeMount, dir string) ([]mount, error) {
	var mounts []mount
	for _, vm := range volumeMounts {
		i := slices.IndexFunc(volumes, func(v corev1.Volume) bool { return v.Name == vm.Name })
		if i < 0 {
			return nil, fmt.Errorf("%w: it mounts volume %s, which it does not have", errUnsupported, vm.Name)
		}
		volume := volumes[i]
		if volume.ConfigMap == nil && volume.Secret == nil && volume.EmptyDir == nil {
			return nil, fmt.Errorf("%w: volume %s is not of kind configMap, secret or emptyDir", errUnsupported, volume.Name)
		}
		if vm.SubPath != "" || vm.SubPathExpr != "" {
			return nil, fmt.Errorf("%w: the mount of volume %s has a subPath", errUnsupported, volume.Name)
		}
		mounts = append(mounts, mount{volume: volume, containerPath: filepath.Clean(vm.MountPath), hostPath: filepath.Join(dir, volume.Name)})
	}
	return mounts, nil
}

// relocate rewrites container mount paths in text to host paths, because a host process has no mount namespace of its
// own.
func relocate(text string, mounts []mount) string {
	for i := 0; i < len(text); {
		var found *mount
		for j := range mounts {
			m := &mounts[j]
			if pathAt(text, i, m.containerPath) && (found == nil || len(m.containerPath) > len(found.containerPath)) {
				found = m
			}
		}
		if found == nil {
			i++
			continue
		}
		text = text[:i] + found.hostPath + text[i+len(found.containerPath):]
		i += len(found.hostPath)
	}
	return text
}

// pathAt reports whether path occurs in text at offset, on path element boundaries.
func pathAt(text string, offset int, path string) bool {
	const nameChars = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
	rest, ok := strings.CutPrefix(text[offset:], path)
	if !ok || offset > 0 && strings.ContainsRune(nameChars, rune(text[offset-1])) {
		return false
	}
	return rest == "" || !strings.ContainsRune(nameChars, rune(rest[0]))
}

// sync writes the ConfigMap or Secret to the host directory. As in Kubernetes, a missing object is an error unless it
// is optional.
func (m mount) sync(ctx context.Context, objects objectReader) error {
	if m.volume.EmptyDir != nil {
		return os.MkdirAll(m.hostPath, 0o700)
	}
	var content map[string][]byte
	var items []corev1.KeyToPath
	var optional *bool
	var err error
	if source := m.volume.ConfigMap; source != nil {
		items, optional = source.Items, source.Optional
		content, err = objects.configMap(ctx, source.Name)
	} else {
		source := m.volume.Secret
		items, optional = source.Items, source.Optional
		content, err = objects.secret(ctx, source.SecretName)
	}
	if apierrors.IsNotFound(err) && optional != nil && *optional {
		content, err = nil, nil
	}
	if err != nil {
		return fmt.Errorf("volume %s: %w", m.volume.Name, err)
	}
	if err := writeFiles(m.hostPath, projectItems(content, items)); err != nil {
		return fmt.Errorf("volume %s: %w", m.volume.Name, err)
	}
	return nil
}

// exists reports whether the host directory has been created.
func (m mount) exists() bool {
	_, err := os.Stat(m.hostPath)
	return err == nil
}

// projectItems returns the files of a volume: the listed items, or all keys if there are none.
func projectItems(content map[string][]byte, items []corev1.KeyToPath) map[string][]byte {
	if len(items) == 0 {
		return content
	}
	files := map[string][]byte{}
	for _, item := range items {
		if value, ok := content[item.Key]; ok {
			files[item.Path] = value
		}
	}
	return files
}

// dataLink is the symlink to the current version of a volume.
const dataLink = "..data"

// writeFiles atomically replaces the contents of dir, so that readers never see, for example, a new certificate with an
// old key. As in the kubelet, each file is a symlink through dataLink, which is switched to a new directory.
func writeFiles(dir string, files map[string][]byte) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if sameFiles(filepath.Join(dir, dataLink), files) {
		return nil
	}
	old, _ := os.Readlink(filepath.Join(dir, dataLink))
	version, err := os.MkdirTemp(dir, "..version-")
	if err != nil {
		return err
	}
	for name, content := range files {
		file := filepath.Join(version, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			return err
		}
		if err := os.WriteFile(file, content, 0o600); err != nil {
			return err
		}
	}
	if err := relink(filepath.Base(version), filepath.Join(dir, dataLink)); err != nil {
		return err
	}
	if err := linkFiles(dir, files); err != nil {
		return err
	}
	if old == "" {
		return nil
	}
	return os.RemoveAll(filepath.Join(dir, old))
}

// linkFiles creates a symlink for each top-level name in files and removes stale ones.
func linkFiles(dir string, files map[string][]byte) error {
	names := map[string]bool{}
	for file := range files {
		name, _, _ := strings.Cut(file, "/")
		names[name] = true
		if err := relink(filepath.Join(dataLink, name), filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), "..") && !names[entry.Name()] {
			if err := os.Remove(filepath.Join(dir, entry.Name())); err != nil {
				return err
			}
		}
	}
	return nil
}

// relink atomically points link at target.
func relink(target, link string) error {
	tmp := filepath.Join(filepath.Dir(link), "..new")
	if err := os.RemoveAll(tmp); err != nil {
		return err
	}
	if err := os.Symlink(target, tmp); err != nil {
		return err
	}
	return os.Rename(tmp, link)
}

func sameFiles(dir string, files map[string][]byte) bool {
	entries, err := os.ReadDir(dir)
	if err != nil || len(entries) > len(files) {
		return false
	}
	for name, want := range files {
		got, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil || !bytes.Equal(got, want) {
			return false
		}
	}
	return true
}
