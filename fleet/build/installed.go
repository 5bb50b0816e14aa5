package build

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
)

// installedSources returns the places on this machine that may have the programs of Kubernetes.
func installedSources() []source {
	var found []source
	if dir := os.Getenv("KUBEBUILDER_ASSETS"); dir != "" {
		found = append(found, source{"KUBEBUILDER_ASSETS", func(_ context.Context, _ *progress, to string) error { return copyPrograms(dir, to) }})
	}
	if _, err := exec.LookPath(kubernetesPrograms[0]); err == nil {
		found = append(found, source{"PATH", func(_ context.Context, _ *progress, to string) error { return copyPrograms("", to) }})
	}
	return found
}

// copyPrograms copies the programs from a folder, or from the PATH if from is empty. Links would break the cache when the originals change.
func copyPrograms(from, to string) error {
	for _, program := range kubernetesPrograms {
		name := program
		if from != "" {
			name = from + string(filepath.Separator) + program // Join would drop ".", and LookPath would then search the PATH
		}
		path, err := exec.LookPath(name)
		if err != nil {
			return err
		}
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		err = writeProgram(filepath.Join(to, program), file)
		file.Close()
		if err != nil {
			return err
		}
	}
	return nil
}
