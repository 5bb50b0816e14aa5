package signing

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/keys"
	"wheelwright.dev/wheelwright/shared/sign"
)

// Hub manages the signing keys of a hub.
type Hub struct {
	// Client reads live.
	Client client.Client
	// Namespace of the hub's manager.
	Namespace string
	// Steps reports progress.
	Steps *terminal.Steps
	// Poll is the interval for checking the hub and its clusters. Default 1 second.
	Poll time.Duration
}

// Uses of a key.
const (
	UseSigns  = "signs"
	UseNext   = "signs next"
	UseFormer = "signed before"
	UseNone   = "not trusted"
)

// Key describes a key that the hub holds or that has signed a work.
type Key struct {
	ID  string `json:"id"`
	Use string `json:"use"`
	// Works is the number of works signed with the key.
	Works int `json:"works"`
}

// Keys returns the trusted keys, and any others that still have signed works.
func (h Hub) Keys(ctx context.Context) ([]Key, error) {
	ring, err := keys.Read(ctx, h.Client, h.Namespace)
	if err != nil {
		return nil, err
	}
	works, err := h.works(ctx, "")
	if err != nil {
		return nil, err
	}
	var found []Key
	index := map[string]int{}
	add := func(id, use string) int {
		if _, ok := index[id]; !ok {
			index[id] = len(found)
			found = append(found, Key{ID: id, Use: use})
		}
		return index[id]
	}
	for _, key := range ring.Trusted() {
		add(key.ID(), useOf(ring, key.ID()))
	}
	for _, work := range works {
		_, id, _ := strings.Cut(dispatch.SigningEpochOf(&work), "-")
		found[add(id, UseNone)].Works++
	}
	return found, nil
}

func useOf(ring *sign.Ring, id string) string {
	switch {
	case id == ring.Signing.ID():
		return UseSigns
	case ring.Next != nil && id == ring.Next.ID():
		return UseNext
	}
	return UseFormer
}

// Print writes keys as a table.
func Print(out io.Writer, found []Key) error {
	rows := [][]string{{"KEY", "USE", "WORKS"}}
	for _, key := range found {
		rows = append(rows, []string{key.ID, key.Use, strconv.Itoa(key.Works)})
	}
	if err := terminal.Table(out, rows); err != nil {
		return fmt.Errorf("printing the keys: %w", err)
	}
	return nil
}
