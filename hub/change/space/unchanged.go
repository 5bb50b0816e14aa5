package space

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/hub/internal/override"
	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// hashOf hashes the part of a release that the selected clusters get. Overrides for other clusters are ignored, since a
// Space with per-cluster values files has the files of all stages.
func hashOf(objects *release.Objects, fleet rollout.Fleet, selected []string) (string, error) {
	hash := sha256.New()
	encoder := json.NewEncoder(hash)
	for _, app := range objects.Applications {
		spec, matching := app.Spec, sets.New[int]()
		overrides, err := override.New(spec.Components, spec.Overrides)
		if err != nil { // the Application reports that, and no release counts as unchanged
			return "", nil
		}
		for _, name := range selected {
			matching.Insert(overrides.Matching(name, fleet.Clusters[name].Labels)...)
		}
		spec.Overrides, spec.ConfirmedRemovals = nil, nil
		for _, i := range sets.List(matching) {
			spec.Overrides = append(spec.Overrides, app.Spec.Overrides[i])
		}
		if err := cmp.Or(encoder.Encode(app.Name), encoder.Encode(spec)); err != nil {
			return "", err
		}
	}
	err := encoder.Encode(objects.Valds)
	return fmt.Sprintf("%.16x", hash.Sum(nil)), err
}

// recordHash records the hash of a release, and the revision since which it is unchanged. before may be nil.
func recordHash(current, before *changev1alpha1.Release, hash string) {
	current.Hash = hash
	switch {
	case before == nil || hash == "" || before.Hash != hash:
	case before.Revision < current.Revision:
		current.UnchangedSince = cmp.Or(before.UnchangedSince, before.Revision)
	case before.UID == current.UID:
		current.UnchangedSince = before.UnchangedSince
	}
}
