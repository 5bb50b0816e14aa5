package vald

import (
	"context"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/hub/vald"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/nodepool"
)

// Options configures Render and Diff.
type Options struct {
	// File of the ValdOperatorRelease.
	File string
	// Environment is an optional file with the hub's environment variables.
	Environment string
	// Capability lists the node pools of every cluster: general, agent or both. The default is both.
	Capability []string
}

// Result is what would be delivered.
type Result struct {
	Clusters []Cluster
	// Warnings holds the hub's warnings, and anything that would block delivery.
	Warnings []string
}

// Cluster holds the objects for one cluster.
type Cluster struct {
	// Cluster is the cluster's ID.
	Cluster string           `json:"cluster"`
	Objects []map[string]any `json:"objects"`
}

// Render builds the same objects as the hub, from files alone.
func Render(ctx context.Context, options Options) (*Result, error) {
	vor, err := readRelease(ctx, options.File)
	if err != nil {
		return nil, err
	}
	built, warnings, err := options.build(vor, func(vald.Capability) {})
	if err != nil {
		return nil, err
	}
	result := &Result{Clusters: []Cluster{}, Warnings: warnings}
	if clusters := vald.CheckClusters(vor); clusters.Status != metav1.ConditionTrue {
		result.Warnings = append(result.Warnings, "nothing is delivered yet: "+clusters.Message)
	}
	for _, release := range built.Releases {
		if release.Waits != "" {
			result.Warnings = append(result.Warnings, "a ValdRelease waits: "+release.Waits)
			continue
		}
		result.Clusters = append(result.Clusters, Cluster{release.Cluster, []map[string]any{release.Object.Object}})
	}
	return result, nil
}

// build runs the hub's builder. override can replace the assumed capability of individual clusters.
func (o Options) build(vor *valdv1.ValdOperatorRelease, override func(vald.Capability)) (*vald.Built, []string, error) {
	variables, warnings, err := readEnvironment(o.Environment)
	if err != nil {
		return nil, nil, err
	}
	config, err := vald.ReadConfig(func(name string) string { return variables[name] })
	if err != nil {
		return nil, nil, err
	}
	capability, err := capabilityOf(vor, config, o.Capability)
	if err != nil {
		return nil, nil, err
	}
	override(capability)
	built, err := vald.Build(vor, config, capability)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", o.File, err)
	}
	return built, append(warnings, built.Warnings...), nil
}

// capabilityOf assigns the same pools to every cluster.
func capabilityOf(vor *valdv1.ValdOperatorRelease, config *vald.Config, names []string) (vald.Capability, error) {
	if len(names) == 0 {
		if config.RequireNodePoolMatch {
			return nil, errors.New("REQUIRE_NODEPOOL_MATCH is true: list the node pools of the clusters, as in --capability general,agent")
		}
		names = []string{nodepool.General, nodepool.Agent}
	}
	var pools nodepool.Pools
	for _, name := range names {
		switch name {
		case nodepool.General:
			pools.General = true
		case nodepool.Agent:
			pools.Agent = true
		default:
			return nil, fmt.Errorf("unknown capability %q: use general, agent, or both with a comma between", name)
		}
	}
	capability := vald.Capability{}
	for _, infrastructure := range vor.Spec.Infrastructure {
		for _, cluster := range infrastructure.Clusters {
			capability[cluster.ID] = pools
		}
	}
	return capability, nil
}
