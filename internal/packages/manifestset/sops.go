package manifestset

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chartutil"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// CiphertextAnnotation with the value "deliver" marks an object whose SOPS ciphertext is decrypted on the cluster.
const CiphertextAnnotation = "package.wheelwright.dev/ciphertext"

// ciphertext begins each value that SOPS has encrypted.
const ciphertext = "ENC[AES256_GCM,data:"

var (
	// sopsMetadata is in every YAML or JSON file that SOPS has encrypted.
	sopsMetadata = regexp.MustCompile(`(?m)^\s*"?mac"?: *"?` + regexp.QuoteMeta(ciphertext))
	// decryptedOnCluster matches the kinds of SOPS operators, and the annotation.
	decryptedOnCluster = regexp.MustCompile(`(?m)^kind: *"?Sops|` + regexp.QuoteMeta(CiphertextAnnotation) + `"?: *"?deliver`)
)

// EncryptedError reports a file that is encrypted with SOPS. Nothing decrypts it, so clusters would use the ciphertext as the value.
type EncryptedError struct{ Place string }

func (e EncryptedError) Error() string {
	return e.Place + " is encrypted with SOPS, which Wheelwright does not decrypt: create the Secret on the hub, and deliver it with wheel deploy --secret NAME, or with spec.secrets of the Space"
}

// CheckValues rejects a chart's values if SOPS has encrypted their file as a whole.
func CheckValues(place string, values chartutil.Values) error {
	if mac, _ := values.PathValue("sops.mac"); strings.HasPrefix(fmt.Sprint(mac), ciphertext) {
		return EncryptedError{place}
	}
	return nil
}

// CheckEncryption returns an EncryptedError if a package would deliver SOPS ciphertext. It is for new revisions: Of still opens such a package.
func CheckEncryption(ctx context.Context, files content.Files) error {
	suspects := slices.DeleteFunc(files.Paths(), func(name string) bool { return !strings.Contains(files[name], ciphertext) })
	if len(suspects) == 0 {
		return nil
	}
	set, err := Of(ctx, files)
	if err != nil { // a file whose kind and name are encrypted fails in many ways
		if i := slices.IndexFunc(suspects, func(name string) bool { return isEncrypted(files[name]) }); i >= 0 && ctx.Err() == nil {
			return fmt.Errorf("%w; %w", err, EncryptedError{suspects[i]})
		}
		return err
	}
	for _, object := range set.Objects {
		if !HasCiphertext(object) {
			continue
		}
		if object.YNode().Line > 0 {
			return EncryptedError{object.Place()}
		}
		inputs := slices.DeleteFunc(slices.Clone(suspects), func(name string) bool { return !set.used[name] })
		return EncryptedError{fmt.Sprintf("%s, which is built from %s,", object.Identity(), cmp.Or(Enumerate(inputs), object.File))}
	}
	for _, chart := range set.charts() {
		for _, name := range suspects {
			isRendered := name == path.Join(chart, chartutil.ValuesfileName) || isBelow(name, path.Join(chart, chartutil.TemplatesDir))
			if isRendered && isEncrypted(files[name]) {
				return EncryptedError{name}
			}
		}
	}
	return nil
}

func isEncrypted(text string) bool {
	return sopsMetadata.MatchString(text) && !decryptedOnCluster.MatchString(text)
}

// HasCiphertext reports whether an object has values that SOPS has encrypted, and that nothing on the cluster decrypts.
func HasCiphertext(object *content.Resource) bool {
	switch kind := object.GetKind(); {
	case object.GetAnnotations()[CiphertextAnnotation] == "deliver", strings.HasPrefix(kind, "Sops"), kind == "CustomResourceDefinition":
		return false
	case object.Group() == corev1alpha1.GroupVersion.Group: // a chart may take single encrypted values for a SOPS operator
		return object.Field("sops") != nil || hasEncryptedValues(object.YNode())
	case kind == "Secret":
		for _, encoded := range object.GetDataMap() {
			if value, _ := base64.StdEncoding.DecodeString(encoded); strings.Contains(string(value), ciphertext) {
				return true
			}
		}
	}
	return containsCiphertext(object.YNode())
}

func containsCiphertext(node *yaml.Node) bool {
	return strings.Contains(node.Value, ciphertext) || slices.ContainsFunc(node.Content, containsCiphertext)
}

// hasEncryptedValues finds the metadata of SOPS at the top of a chart's values.
func hasEncryptedValues(node *yaml.Node) bool {
	if node.Kind == yaml.MappingNode {
		if mac, _ := yaml.NewRNode(node).Pipe(yaml.Lookup("values", "sops", "mac")); mac != nil && containsCiphertext(mac.YNode()) {
			return true
		}
	}
	return slices.ContainsFunc(node.Content, hasEncryptedValues)
}
