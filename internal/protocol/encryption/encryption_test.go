package encryption_test

import (
	"bytes"
	"encoding/base64"
	"errors"
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/internal/protocol/encryption"
)

func newKey(t *testing.T, seed string) *encryption.Key {
	t.Helper()
	key, err := encryption.NewKey([]byte(seed))
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func target(cluster, namespace, name string) encryption.Target {
	return encryption.Target{Cluster: cluster, Secret: types.NamespacedName{Namespace: namespace, Name: name}}
}

func TestDecryptRequiresKeyAndTarget(t *testing.T) {
	content := encryption.Content{Type: corev1.SecretTypeOpaque, Data: map[string][]byte{"password": []byte("hunter2\x00\xff"), "empty": {}}}
	key, intended := newKey(t, "seed"), target("dev", "shop", "db")
	ciphertext, err := encryption.Encrypt(content, key.Public(), intended)
	if err != nil || bytes.Contains(ciphertext, []byte("hunter2")) || bytes.Contains(ciphertext, []byte("password")) {
		t.Fatalf("got %q, %v", ciphertext, err)
	}
	if got, err := newKey(t, "seed").Decrypt(ciphertext, intended); err != nil || !reflect.DeepEqual(got, content) {
		t.Errorf("after a restart, got %v, %v", got, err)
	}
	if _, err := newKey(t, "other").Decrypt(ciphertext, intended); err == nil {
		t.Error("another key decrypts it")
	}
	for _, other := range []encryption.Target{target("prod", "shop", "db"), target("dev", "other", "db"), target("dev", "shop", "other")} {
		if _, err := key.Decrypt(ciphertext, other); err == nil {
			t.Errorf("it is decrypted as %v", other)
		}
	}
	for i := range ciphertext {
		altered := bytes.Clone(ciphertext)
		altered[i] ^= 1
		if _, err := key.Decrypt(altered, intended); err == nil {
			t.Errorf("a change of byte %d is accepted", i)
		}
		if _, err := key.Decrypt(ciphertext[:i], intended); err == nil {
			t.Errorf("the first %d bytes are accepted", i)
		}
	}
}

func TestEncryptRejectsInvalidPublicKey(t *testing.T) {
	for _, claim := range []string{"", "not base64", "c2hvcnQ=", base64.StdEncoding.EncodeToString(make([]byte, 32))} {
		if _, err := encryption.Encrypt(encryption.Content{}, claim, encryption.Target{}); !errors.Is(err, encryption.ErrPublicKey) {
			t.Errorf("%q: got %v, want ErrPublicKey", claim, err)
		}
	}
}
