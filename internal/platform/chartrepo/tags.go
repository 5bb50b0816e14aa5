package chartrepo

import (
	"context"
	"fmt"
	"strings"

	"github.com/Masterminds/semver/v3"
)

// maxTags bounds the tags that are read for one chart.
const maxTags = 100_000

// HighestTag returns the highest version of a chart in a registry that is in a range.
func (c *Client) HighestTag(ctx context.Context, chart, versions string) (string, error) {
	constraint, err := semver.NewConstraint(versions)
	if err != nil {
		return "", invalid("version %q is neither a version such as 1.2.3 nor a range such as 1.x", versions)
	}
	repository, err := c.registry(chart)
	if err != nil {
		return "", err
	}
	var highest *semver.Version
	found, count := "", 0
	err = repository.Tags(ctx, "", func(tags []string) error {
		for _, tag := range tags {
			tag = strings.ReplaceAll(tag, "_", "+")
			// The lenient parser would take a date or a build number for a very high major version.
			version, err := semver.StrictNewVersion(strings.TrimPrefix(tag, "v"))
			if err == nil && constraint.Check(version) && (highest == nil || version.GreaterThan(highest)) {
				found, highest = tag, version
			}
		}
		if count += max(len(tags), 1); count > maxTags {
			return fmt.Errorf("it has more than %d tags: use an exact version", maxTags)
		}
		return nil
	})
	if err == nil && found == "" {
		err = fmt.Errorf("its registry has no version in the range %s", versions)
	}
	return found, err
}
