package commands

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/kubernetes/scheme"
	strictjson "sigs.k8s.io/json"

	"wheelwright.dev/wheelwright/cli/offline"
	"wheelwright.dev/wheelwright/internal/component/assessment"
	"wheelwright.dev/wheelwright/internal/platform/yamlstream"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// maxLiveObjectsBytes bounds one file of objects.
const maxLiveObjectsBytes = 128 << 20

// readLiveObjects returns the objects of all files. A file without objects is an error.
func readLiveObjects(ctx context.Context, stdin io.Reader, files []string) ([]*unstructured.Unstructured, error) {
	var objects []*unstructured.Unstructured
	for _, file := range files {
		documents, err := readDocuments(ctx, stdin, file)
		if file == "-" {
			file = "standard input"
		}
		if err != nil {
			return nil, fmt.Errorf("reading %s: %w", file, err)
		}
		if len(documents) == 0 {
			return nil, fmt.Errorf("%s has no objects", file)
		}
		for i, document := range documents {
			if document.Err != nil {
				return nil, fmt.Errorf("%s: %w", file, document.Err)
			}
			live := &unstructured.Unstructured{Object: document.Object}
			if err := checkLiveObject(live); err != nil {
				return nil, fmt.Errorf("%s: object %d %w", file, i+1, err)
			}
			objects = append(objects, live)
		}
	}
	return objects, nil
}

// checkLiveObject rejects a malformed apiVersion or kind, which would miss its health rule and likely be assessed as
// healthy.
func checkLiveObject(live *unstructured.Unstructured) error {
	version, err := schema.ParseGroupVersion(live.GetAPIVersion())
	switch {
	case live.GetKind() == "" || live.GetAPIVersion() == "":
		return errors.New("needs apiVersion and kind")
	case err != nil || version.Version == "" || strings.Contains(version.Version, "."):
		return fmt.Errorf("has the apiVersion %q: write it as group/version", live.GetAPIVersion())
	case len(validation.IsDNS1035Label(strings.ToLower(live.GetKind()))) > 0:
		return fmt.Errorf("has the kind %q, which is not a valid name", live.GetKind())
	case live.GetKind() == "List":
		return errors.New("is a List without items, or within another List")
	}
	for known := range scheme.Scheme.KnownTypes(version) {
		if known != live.GetKind() && strings.EqualFold(known, live.GetKind()) {
			return fmt.Errorf("has the kind %q: write %s", live.GetKind(), known)
		}
	}
	return nil
}

// readDocuments stops waiting for a terminal or a pipe when ctx is canceled.
func readDocuments(ctx context.Context, stdin io.Reader, name string) ([]yamlstream.Document, error) {
	var content []byte
	done := make(chan error, 1)
	go func() {
		var err error
		content, err = readLimited(stdin, name)
		done <- err
	}()
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case err := <-done:
		if err != nil {
			return nil, err
		}
		return yamlstream.Read(bytes.NewReader(content))
	}
}

func readLimited(input io.Reader, name string) ([]byte, error) {
	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		input = file
	}
	content, err := io.ReadAll(io.LimitReader(input, maxLiveObjectsBytes+1))
	if len(content) > maxLiveObjectsBytes {
		return nil, fmt.Errorf("it is larger than %d MiB: split it", maxLiveObjectsBytes>>20)
	}
	return content, err
}

// readHealthRules compiles the rules of all files. Earlier ones take precedence.
func readHealthRules(ctx context.Context, files []string) (*assessment.Rules, error) {
	var all []corev1alpha1.HealthRule
	for _, file := range files {
		content, err := offline.ReadJSON(ctx, file)
		if err != nil {
			return nil, err
		}
		rules, err := decodeHealthRules(content)
		if err == nil {
			_, err = assessment.Compile(rules) // so that an error has the index within this file
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		all = append(all, rules...)
	}
	return assessment.Compile(all)
}

func decodeHealthRules(content []byte) ([]corev1alpha1.HealthRule, error) {
	const form = "write a list of rules, or a map with the key healthRules; a rule has group, kind, and either ignore: true or the strings current, inProgress and failed"
	var file struct {
		HealthRules []corev1alpha1.HealthRule `json:"healthRules"`
	}
	if bytes.HasPrefix(bytes.TrimSpace(content), []byte("[")) {
		content = fmt.Appendf(nil, `{"healthRules":%s}`, content)
	}
	unknown, err := strictjson.UnmarshalStrict(content, &file)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%w: %s", err, form)
	case len(unknown) > 0:
		return nil, fmt.Errorf("%w: %s", unknown[0], form)
	case file.HealthRules == nil:
		return nil, errors.New("it has no rules: " + form)
	}
	return file.HealthRules, nil
}
