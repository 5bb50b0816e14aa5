package work

import (
	"regexp"
	"strings"

	workv1 "open-cluster-management.io/api/work/v1"
)

// selectConfig merges the configs that match object. The first match that sets feedback rules or an update strategy
// wins; for the scrape type the last match wins. A scrape type on its own is ignored.
func selectConfig(object workv1.ManifestResourceMeta, configs []manifestConfig) manifestConfig {
	var selected manifestConfig
	for _, config := range configs {
		if !matches(object, config.ResourceIdentifier) {
			continue
		}
		if len(selected.FeedbackRules) == 0 {
			selected.FeedbackRules = config.FeedbackRules
		}
		if len(selected.ConditionRules) == 0 {
			selected.ConditionRules = config.ConditionRules
		}
		if selected.UpdateStrategy == nil {
			selected.UpdateStrategy = config.UpdateStrategy
		}
		selected.FeedbackScrapeType = config.FeedbackScrapeType
	}
	if len(selected.FeedbackRules) == 0 && len(selected.ConditionRules) == 0 && selected.UpdateStrategy == nil {
		return manifestConfig{}
	}
	return selected
}

// matches reports whether identifier selects object. Its name and namespace may contain "*".
func matches(object workv1.ManifestResourceMeta, identifier workv1.ResourceIdentifier) bool {
	return object.Group == identifier.Group &&
		object.Resource == identifier.Resource &&
		globMatches(identifier.Namespace, object.Namespace) &&
		globMatches(identifier.Name, object.Name)
}

func globMatches(glob, value string) bool {
	if !strings.Contains(glob, "*") {
		return glob == value
	}
	pattern := strings.ReplaceAll(regexp.QuoteMeta(glob), `\*`, ".*")
	matched, err := regexp.MatchString("^"+pattern+"$", value)
	return err == nil && matched
}
