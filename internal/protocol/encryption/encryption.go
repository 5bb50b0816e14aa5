// Package encryption encrypts Secrets of the hub for the agent of one cluster, with HPKE (RFC 9180): X25519, HKDF-SHA256 and
// AES-256-GCM. It does not authenticate the sender: the hub signs the ciphertext. See Encrypt and Key.Decrypt.
package encryption

import (
	"crypto/ecdh"
	"crypto/hpke"
	"encoding/base64"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
)

// ClaimName is the ClusterClaim with the agent's public key. OCM reports a limited number of custom claims in the order of their
// names, so this name sorts late: it must not displace a claim that is in use.
const ClaimName = "x25519.wheelwright.dev"

// MaxBytes limits the keys and values of a Secret, so that it fits into a ManifestWork.
const MaxBytes = 256 << 10

// ErrPublicKey means that a claim is not a usable public key.
var ErrPublicKey = errors.New("it is not a valid X25519 public key")

// Content is the part of a Secret that is delivered. Metadata is left out: annotations can contain the data in plain text.
type Content struct {
	Type corev1.SecretType
	Data map[string][]byte
}

// Target binds a ciphertext to one Secret on one cluster.
type Target struct {
	Cluster string
	Secret  types.NamespacedName
}

func (t Target) info() []byte {
	return fmt.Appendf(nil, "wheelwright secret v1\n%s\n%s", t.Cluster, t.Secret)
}

func kem() hpke.KEM { return hpke.DHKEM(ecdh.X25519()) }

// Key is the private key of an agent.
type Key struct{ private hpke.PrivateKey }

// NewKey derives a key from random bytes.
func NewKey(seed []byte) (*Key, error) {
	private, err := kem().DeriveKeyPair(seed)
	if err != nil {
		return nil, fmt.Errorf("deriving the encryption key: %w", err)
	}
	return &Key{private}, nil
}

// Public returns the value of the ClusterClaim.
func (k *Key) Public() string {
	return base64.StdEncoding.EncodeToString(k.private.PublicKey().Bytes())
}

// ClaimOf returns the public key that a cluster advertises. It is empty if there is none, or the cluster is nil.
func ClaimOf(cluster *clusterv1.ManagedCluster) string {
	if cluster == nil {
		return ""
	}
	for _, claim := range cluster.Status.ClusterClaims {
		if claim.Name == ClaimName {
			return claim.Value
		}
	}
	return ""
}

// Size returns the number of bytes that count toward MaxBytes.
func (c Content) Size() int { return c.secret().Size() }

func (c Content) secret() *corev1.Secret { return &corev1.Secret{Type: c.Type, Data: c.Data} }

// Encrypt returns a different ciphertext on each call. The error is ErrPublicKey if the recipient is unusable.
func Encrypt(content Content, recipient string, target Target) ([]byte, error) {
	plaintext, err := content.secret().Marshal() // protobuf, since JSON would add a third
	if err != nil {
		return nil, fmt.Errorf("encoding Secret %s: %w", target.Secret, err)
	}
	raw, err := base64.StdEncoding.DecodeString(recipient)
	if err != nil {
		return nil, ErrPublicKey
	}
	public, err := kem().NewPublicKey(raw)
	if err != nil {
		return nil, ErrPublicKey
	}
	ciphertext, err := hpke.Seal(public, hpke.HKDFSHA256(), hpke.AES256GCM(), target.info(), plaintext)
	if err != nil { // a point of low order
		return nil, ErrPublicKey
	}
	return ciphertext, nil
}

// Decrypt is the inverse of Encrypt.
func (k *Key) Decrypt(ciphertext []byte, target Target) (Content, error) {
	plaintext, err := hpke.Open(k.private, hpke.HKDFSHA256(), hpke.AES256GCM(), target.info(), ciphertext)
	if err != nil {
		return Content{}, fmt.Errorf("decrypting Secret %s: %w", target.Secret, err)
	}
	secret := &corev1.Secret{}
	if secret.Unmarshal(plaintext) != nil { // the error could quote the content
		return Content{}, fmt.Errorf("the decrypted Secret %s is malformed", target.Secret)
	}
	return Content{Type: secret.Type, Data: secret.Data}, nil
}
