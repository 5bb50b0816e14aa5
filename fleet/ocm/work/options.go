package work

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"k8s.io/client-go/rest"
)

// FeedbackMode controls how the agent handles feedbackScrapeType.
type FeedbackMode int

const (
	// HonourWatch watches objects with scrape type Watch, like OCM 1.3 and later.
	HonourWatch FeedbackMode = iota
	// PollOnly ignores the field, as older agents do: feedback is read at each status interval.
	PollOnly
)

// NeverEvict is the grace period at or above which eviction is disabled.
const NeverEvict = 100 * 365 * 24 * time.Hour

// Options configure an agent. The two configs and the cluster name are required.
type Options struct {
	// HubConfig needs permission to read and patch the cluster's works. The hash of its host is part of each
	// AppliedManifestWork's name, so a different spelling of the address counts as a different hub.
	HubConfig *rest.Config
	// SpokeConfig is the config of the cluster that manifests are applied to.
	SpokeConfig *rest.Config
	// ClusterName is the namespace of the cluster's works on the hub.
	ClusterName string
	// AgentID identifies this agent's AppliedManifestWorks across hub changes. Defaults to the hub hash.
	AgentID string

	// StatusSyncInterval is the feedback polling interval, with up to 90% jitter added. Defaults to 10 seconds.
	StatusSyncInterval time.Duration
	// ResyncInterval is the interval at which unchanged works are reapplied, with up to 50% jitter added. Defaults to 4
	// minutes.
	ResyncInterval time.Duration
	// EvictionGracePeriod is how long an AppliedManifestWork outlives its work on the hub. NeverEvict disables
	// eviction. Defaults to 60 minutes.
	EvictionGracePeriod time.Duration
	// MaxFeedbackWatch caps the watches that Watch feedback may open, one for each kind and
	// namespace; objects beyond it are polled. Default 50; a negative number allows none.
	MaxFeedbackWatch int
	// Feedback defaults to HonourWatch.
	Feedback FeedbackMode

	// QPS and Burst limit each client of the agent. Default 50 and 100, which is about 15 new
	// works a second.
	QPS   float32
	Burst int
}

// HubHash returns the hub identifier used in AppliedManifestWorks: the hex SHA-256 of the exact URL.
func HubHash(hubURL string) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(hubURL)))
}

// withDefaults validates the required options and defaults the rest.
func (o Options) withDefaults() (Options, error) {
	switch {
	case o.HubConfig == nil:
		return o, errors.New("work agent: HubConfig is not set")
	case o.SpokeConfig == nil:
		return o, errors.New("work agent: SpokeConfig is not set")
	case o.ClusterName == "":
		return o, errors.New("work agent: ClusterName is not set")
	}
	o.AgentID = cmp.Or(o.AgentID, HubHash(o.HubConfig.Host))
	o.StatusSyncInterval = cmp.Or(o.StatusSyncInterval, 10*time.Second)
	o.ResyncInterval = cmp.Or(o.ResyncInterval, 4*time.Minute)
	o.EvictionGracePeriod = cmp.Or(o.EvictionGracePeriod, time.Hour)
	o.MaxFeedbackWatch = cmp.Or(o.MaxFeedbackWatch, 50)
	o.QPS = cmp.Or(o.QPS, 50)
	o.Burst = cmp.Or(o.Burst, 100)
	o.HubConfig = o.clientConfig(o.HubConfig)
	o.SpokeConfig = o.clientConfig(o.SpokeConfig)
	return o, nil
}

// clientConfig returns a copy of config with the agent's rate limits and user agent. The user agent is also the default
// field manager.
func (o Options) clientConfig(config *rest.Config) *rest.Config {
	config = rest.CopyConfig(config)
	config.QPS, config.Burst, config.RateLimiter = o.QPS, o.Burst, nil
	config.UserAgent = fieldManager
	return config
}
