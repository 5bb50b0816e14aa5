package function

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/Masterminds/semver/v3"

	"wheelwright.dev/wheelwright/hub/packages/kptfile"
)

// splitImage returns the repository and the tag of an image, without its digest.
func splitImage(image string) (repository, tag string) {
	image, _, _ = strings.Cut(image, "@")
	if colon := strings.LastIndex(image, ":"); colon > strings.LastIndex(image, "/") {
		return image[:colon], image[colon+1:]
	}
	return image, ""
}

// isRange reports whether kpt would resolve the tag against the tags in a registry, as with "~0.2" or "1.x".
func isRange(tag string) bool {
	_, notVersion := semver.NewVersion(tag)
	_, notConstraint := semver.NewConstraint(tag)
	return tag != "" && notVersion != nil && notConstraint == nil
}

var validTag = regexp.MustCompile(`^\w[\w.-]{0,127}$`)

// imageOf returns the image to run. As in kpt, the function's tag replaces both the tag and the digest of its image.
func imageOf(function kptfile.Function) (string, error) {
	switch {
	case function.Tag == "":
		return function.Image, nil
	case isRange(function.Tag):
		return "", fmt.Errorf("tag %q is a range of versions, which is not supported: name one version", function.Tag)
	case !validTag.MatchString(function.Tag):
		return "", fmt.Errorf("tag %q is not a valid image tag", function.Tag)
	}
	repository, _ := splitImage(function.Image)
	return repository + ":" + function.Tag, nil
}
