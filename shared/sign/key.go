package sign

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
)

// PublicKey is an ed25519 public key, base64 in JSON.
type PublicKey []byte

// ID returns the key ID used in signatures, a prefix of the key's SHA-256.
func (k PublicKey) ID() string {
	sum := sha256.Sum256(k)
	return hex.EncodeToString(sum[:8])
}

// PrivateKey is the seed of an ed25519 key, base64 in JSON.
type PrivateKey []byte

// NewPrivateKey generates a random key.
func NewPrivateKey() PrivateKey {
	_, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		panic(err) // unreachable: crypto/rand crashes instead of returning an error
	}
	return PrivateKey(private.Seed())
}

func (k PrivateKey) private() ed25519.PrivateKey { return ed25519.NewKeyFromSeed(k) }

// Public returns the public key.
func (k PrivateKey) Public() PublicKey { return PublicKey(k.private().Public().(ed25519.PublicKey)) }

// ID returns the ID of the public key.
func (k PrivateKey) ID() string { return k.Public().ID() }

func (k PrivateKey) check() error {
	if len(k) != ed25519.SeedSize {
		return fmt.Errorf("a key has %d bytes, and %d are needed", len(k), ed25519.SeedSize)
	}
	return nil
}

func (k PublicKey) check() error {
	if len(k) != ed25519.PublicKeySize {
		return errors.New("it is not an ed25519 key")
	}
	return nil
}
