package vald

import (
	"errors"
	"fmt"

	"gopkg.in/inf.v0"
)

// Config holds the hub-wide settings for all ValdOperatorReleases. It is immutable once read.
type Config struct {
	// template is the base layer of every ValdRelease.
	template layer
	// RequireNodePoolMatch creates ValdReleases only on clusters with matching nodes.
	RequireNodePoolMatch bool
	// NodePoolLabelPrefix is the key prefix, without the slash, of the labels of nodes and ValdReleases.
	NodePoolLabelPrefix string
	// AgentPodsPerNode is how many agents share a node.
	AgentPodsPerNode int64
	// StorageClass and AccessMode are the defaults for volumes.
	StorageClass, AccessMode string
	// VolumeRatio is an agent's volume size relative to its memory request. VolumeMinimum is the lower bound in bytes.
	VolumeRatio   *inf.Dec
	VolumeMinimum int64
	// EnableIngress allows ValdOperatorReleases to request an ingress.
	EnableIngress bool
	// IngressAnnotations are added to every ingress.
	IngressAnnotations map[string]string
	// GatewayServiceType is the default Service type of gateways.
	GatewayServiceType string
	// LogLevel is the default log level of components.
	LogLevel string
	// DiscovererMaxSurge and DiscovererMaxUnavailable configure the rolling update of a discoverer DaemonSet.
	DiscovererMaxSurge, DiscovererMaxUnavailable string
}

// setting is an environment variable of the hub.
type setting struct {
	name string
	// fallback is the default value.
	fallback string
	read     func(value string) error
}

// settings returns all variables. Their names and defaults match Vald's own operator.
func (c *Config) settings() []setting {
	return []setting{
		{"DEFAULT_VRS_PATH", defaultTemplate, c.readTemplate},
		{"REQUIRE_NODEPOOL_MATCH", "false", boolSetting(&c.RequireNodePoolMatch)},
		{"NODEPOOL_LABEL_PREFIX", "", stringSetting(&c.NodePoolLabelPrefix, labelPrefix)},
		{"AGENT_PODS_PER_NODE", "2", intSetting(&c.AgentPodsPerNode, maxPodsPerNode)},
		{"DEFAULT_STORAGE_CLASS", "standard", stringSetting(&c.StorageClass, objectName)},
		{"DEFAULT_ACCESS_MODE", "ReadWriteOnce", stringSetting(&c.AccessMode, oneOf("ReadWriteOnce", "ReadWriteOncePod", "ReadWriteMany", "ReadOnlyMany"))},
		{"PV_BUFFER_RATIO", "1.5", c.readVolumeRatio},
		{"PV_MIN_SIZE_BYTES", "1073741824", intSetting(&c.VolumeMinimum, 1<<60)},
		{"ENABLE_INGRESS", "true", boolSetting(&c.EnableIngress)},
		{"GATEWAY_INGRESS_ANNOTATIONS", "", c.readAnnotations},
		{"GATEWAY_SERVICE_TYPE", "NodePort", stringSetting(&c.GatewayServiceType, oneOf(serviceTypes...))},
		{"VRS_LOG_LEVEL", "warn", stringSetting(&c.LogLevel, oneOf(logLevels...))},
		{"DISCOVERER_DS_MAX_SURGE", "30%", stringSetting(&c.DiscovererMaxSurge, podsOrPercent)},
		{"DISCOVERER_DS_MAX_UNAVAILABLE", "0%", stringSetting(&c.DiscovererMaxUnavailable, podsOrPercent)},
	}
}

// Variables returns the names of all environment variables that ReadConfig reads.
func Variables() []string {
	var names []string
	for _, setting := range new(Config).settings() {
		names = append(names, setting.name)
	}
	return names
}

// ReadConfig reads the environment and the template that it refers to. An empty variable counts as unset. The error
// lists each invalid variable with the expected format.
func ReadConfig(getenv func(name string) string) (*Config, error) {
	config := &Config{}
	var errs []error
	for _, setting := range config.settings() {
		value := getenv(setting.name)
		if value == "" {
			value = setting.fallback
		}
		if err := setting.read(value); err != nil {
			errs = append(errs, fmt.Errorf("%s is %q: %w", setting.name, value, err))
		}
	}
	if len(errs) > 0 {
		return nil, errors.Join(errs...)
	}
	return config, nil
}
