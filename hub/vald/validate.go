package vald

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/robfig/cron/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Values allowed by Vald's ValdRelease CRD.
var (
	logLevels     = []string{"debug", "info", "warn", "error", "fatal"}
	serviceTypes  = []string{"NodePort", "ClusterIP", "LoadBalancer"}
	objectTypes   = []string{"float", "float16", "uint8"}
	distanceTypes = []string{
		"l1", "l2", "ang", "angle", "ham", "hamming", "cos", "cosine", "poincare", "poinc", "lorentz", "loren", "jac", "jaccard",
		"spjac", "sparsejaccard", "norml2", "normalizedl2", "normang", "normalizedangle", "normcos", "normalizedcosine",
		"dotproduct", "innerproduct", "dp", "ip",
	}
)

// rules are Vald's constraints on the fields that a ValdOperatorRelease sets. They apply to the final, merged values.
var rules = []struct {
	path  string
	valid func(value any) bool
	// expected completes the sentence "Vald accepts".
	expected string
}{
	{"defaults.logging.level", isOneOf(logLevels), anyOf(logLevels)},
	{"agent.logging.level", isOneOf(logLevels), anyOf(logLevels)},
	{"gateway.lb.logging.level", isOneOf(logLevels), anyOf(logLevels)},
	{"discoverer.logging.level", isOneOf(logLevels), anyOf(logLevels)},
	{"manager.index.logging.level", isOneOf(logLevels), anyOf(logLevels)},
	{"gateway.lb.serviceType", isOneOf(serviceTypes), anyOf(serviceTypes)},
	{"discoverer.serviceType", isOneOf(serviceTypes), anyOf(serviceTypes)},
	{"agent.ngt.distance_type", isOneOf(distanceTypes), anyOf(distanceTypes)},
	{"agent.ngt.object_type", isOneOf(objectTypes), anyOf(objectTypes)},
	{"agent.ngt.dimension", atLeast(2), "a number of at least 2"},
	{"gateway.lb.gateway_config.index_replica", atLeast(1), "a number of at least 1"},
	{"manager.index.indexer.concurrency", atLeast(1), "a number of at least 1"},
	{"manager.index.creator.concurrency", atLeast(1), "a number of at least 1"},
	{"manager.index.creator.schedule", isSchedule, "a schedule such as 0 2 * * *"},
	{"manager.index.saver.schedule", isSchedule, "a schedule such as 0 2 * * *"},
	{"manager.index.indexer.auto_index_check_duration", isDuration, "a duration such as 30m"},
	{"manager.index.indexer.auto_save_index_wait_duration", isDuration, "a duration such as 30m"},
}

// validate warns about values in the merged spec that Vald cannot run with.
func (w *warnings) validate(spec object) {
	for _, rule := range rules {
		value, found, err := unstructured.NestedFieldNoCopy(spec, strings.Split(rule.path, ".")...)
		if err == nil && found && !rule.valid(value) {
			w.warn("spec.%s of the ValdReleases is %s: Vald accepts %s", rule.path, formatValue(value), rule.expected)
		}
	}
	agents, _, _ := unstructured.NestedInt64(spec, "agent", "minReplicas")
	copies, _, _ := unstructured.NestedInt64(spec, "gateway", "lb", "gateway_config", "index_replica")
	if agents > 0 && copies > max(1, agents*3/10) {
		w.warn("each vector is stored on %d of %d agents: Vald recommends at most 30%% of them", copies, agents)
	}
}

func formatValue(value any) string {
	switch value := value.(type) {
	case string:
		return fmt.Sprintf("%q", value)
	case object:
		return "a map"
	case []any:
		return "a list"
	}
	return fmt.Sprint(value)
}

func anyOf(allowed []string) string { return "one of " + strings.Join(allowed, ", ") }

func isOneOf(allowed []string) func(any) bool {
	return func(value any) bool {
		word, isString := value.(string)
		return isString && slices.Contains(allowed, word)
	}
}

func atLeast(minimum int64) func(any) bool {
	return func(value any) bool {
		number, isNumber := value.(int64)
		return isNumber && number >= minimum
	}
}

func isDuration(value any) bool {
	text, _ := value.(string)
	_, err := time.ParseDuration(text)
	return err == nil
}

// isSchedule reports whether a CronJob accepts the value. Time zones are not allowed.
func isSchedule(value any) bool {
	text, _ := value.(string)
	if strings.Contains(text, "TZ") {
		return false
	}
	_, err := cron.ParseStandard(text)
	return err == nil
}
