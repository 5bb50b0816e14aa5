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

// hashOf identifies what the selected clusters get of a release. Overrides for other clusters do not count, since a Space with values files
// per cluster has those of all stages.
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

// noteHash records the hash of a release, and since when it has been the same. before may be nil.
func noteHash(now, before *changev1alpha1.Release, hash string) {
	now.Hash = hash
	switch {
	case before == nil || hash == "" || before.Hash != hash:
	case before.Revision < now.Revision:
		now.UnchangedSince = cmp.Or(before.UnchangedSince, before.Revision)
	case before.UID == now.UID:
		now.UnchangedSince = before.UnchangedSince
	}
}
