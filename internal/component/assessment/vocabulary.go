package assessment

import (
	"slices"
	"strings"
)

// meaning classifies a word, phase or reason by its implication for health.
type meaning int

const (
	neutral meaning = iota
	// achieved names a goal, such as Ready. As a condition, it should be True.
	achieved
	// operating is normal for a service, but not the end for a task, such as Running. As a condition, it may be False.
	operating
	// transitional is on the way to a goal, such as Provisioning.
	transitional
	// broken names a failure.
	broken
	// negation reverses a word that follows it.
	negation
)

// vocabulary lists words rather than patterns such as "ends in -ing": a word that is wrongly taken for a problem blocks a release
// forever. Paused, Suspended and Stopped are neutral, because a spec asks for them.
var vocabulary = func() map[string]meaning {
	words := map[string]meaning{}
	for class, list := range map[meaning]string{
		achieved: `accepted admitted applied approved available bound complete completed configured connected deployed done
			established finished green healthy initialized installed ok programmed promoted provisioned ready reconciled resolved
			succeed succeeded success successful synced synchronized valid`,
		operating: `active online running`,
		transitional: `applying awaiting binding bootstrapping building cloning configuring connecting creating deleting deploying
			downloading draining finalising finalizing importing initialising initializing inprogress installing issuing launching
			migrating missing notready pending preparing processing progress progressing promoting provisioning queued rebalancing
			reconciling recovering recreating resizing restarting restoring resuming retrying rolling scaling starting stopping
			submitted terminating unavailable unknown unready unreconciled updating upgrading validating verifying wait waiting yellow`,
		broken: `aborted backoff broken canceled cancelled conflicted crashed crashloop critical degraded denied disconnected err error
			errored errors exceeded fail failed failing failure failures fatal invalid irreconcilable lost misconfigured red rejected
			stalled terminal timedout timeout unhealthy unreachable unrecoverable unschedulable`,
		negation: `no non not without`,
	} {
		for word := range strings.FieldsSeq(list) {
			words[word] = class
		}
	}
	return words
}()

// maxWords bounds how much of a text is read: the rest of a sentence explains, and may use any word.
const maxWords = 8

// appendWords splits camelCase, UPPER_CASE and sentences into words in lower case.
func appendWords(words []string, text string) []string {
	text = text[:min(len(text), 128)]
	isUpper := func(i int) bool { return 'A' <= text[i] && text[i] <= 'Z' }
	isLower := func(i int) bool { return i < len(text) && 'a' <= text[i] && text[i] <= 'z' }
	start := 0
	for i := 0; i <= len(text) && len(words) < maxWords; i++ {
		isLetter := i < len(text) && (isUpper(i) || isLower(i))
		if isLetter && !(i > start && isUpper(i) && (isLower(i-1) || isLower(i+1))) {
			continue
		}
		if i > start {
			words = append(words, strings.ToLower(text[start:i]))
		}
		if start = i; !isLetter {
			start++
		}
	}
	return words
}

// meaningOf classifies a phase, a state or a reason. A failure outweighs a transition, which outweighs the rest.
func meaningOf(text string) meaning {
	words := appendWords(make([]string, 0, maxWords), text)
	result, negated := neutral, false
	for _, word := range words {
		class := vocabulary[word]
		switch {
		case class == negation:
			negated = true
			continue
		case negated && (class == achieved || class == operating || word == "found"):
			class = transitional
		case negated:
			continue
		}
		result = max(result, class)
	}
	if result == transitional && !negated && isCompletion(words) {
		return achieved
	}
	return result
}

// isCompletion recognizes the end of a transition, as in ProvisioningSucceeded.
func isCompletion(words []string) bool {
	return slices.Contains([]string{"complete", "completed", "done", "finished", "succeeded", "success", "successful"}, words[len(words)-1]) &&
		!slices.Contains([]string{"awaiting", "pending", "wait", "waiting"}, words[0])
}

// conditionMeaning classifies a True condition of the given type, and reports whether it covers only a part of the
// object, as DatabaseReady does.
func conditionMeaning(conditionType string) (class meaning, partial bool) {
	name := conditionType[strings.LastIndexByte(conditionType, '/')+1:]
	words := appendWords(make([]string, 0, maxWords), name)
	if len(words) == 0 {
		return neutral, true
	}
	last := words[len(words)-1]
	class, partial = vocabulary[last], len(words) > 1
	negated := slices.ContainsFunc(words, func(word string) bool { return vocabulary[word] == negation })
	switch {
	case name == "ResolvedRefs":
		return achieved, false
	case strings.HasSuffix(name, "UpToDate") && !negated:
		return achieved, true
	case last == "available" && slices.ContainsFunc(words, func(word string) bool { return word == "update" || word == "upgrade" || word == "version" }):
		return neutral, true // an offer, as in UpgradeAvailable
	case negated && class == achieved:
		return transitional, len(words) > 2
	case negated && class == broken:
		return achieved, true
	case negated:
		return neutral, true
	case class == neutral && vocabulary[words[0]] == broken:
		return broken, true
	}
	return class, partial
}

// isAboutSideTask reports whether a condition or field describes background work of a running service, such as
// LastBackupFailed.
func isAboutSideTask(name string) bool {
	return strings.Contains(name, "Backup") || strings.HasPrefix(name, "backup")
}

// isOptOut reports whether a reason says that a feature is not in use.
func isOptOut(reason string) bool {
	lower := strings.ToLower(reason)
	return slices.ContainsFunc([]string{
		"disabled", "skipped", "unmanaged", "notapplicable", "notconfigured", "notenabled", "notneeded", "notrequested", "notrequired",
	}, func(word string) bool { return strings.Contains(lower, word) })
}
