package main

import (
	"context"
	"fmt"
	"time"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/test/resident"
)

// An Application has at most 100 components, so 500 components need five.
var (
	applications = rounds(5, 1)
	components   = rounds(100, 3)
)

// memory measures the resident memory of the hub manager and the agent, including workers, with 500 components. The
// baseline is their idle memory.
func (b *bench) memory(ctx context.Context) ([]record, error) {
	hubIdle, agentIdle, err := b.resident()
	if err != nil {
		return nil, err
	}
	var apps []*corev1alpha1.Application
	for i := range applications {
		app := b.newApplication(fmt.Sprintf("many%d", i), components)
		if err := b.hubClient.Create(ctx, app); err != nil {
			return nil, err
		}
		apps = append(apps, app)
	}
	for _, app := range apps {
		if err := b.awaitReady(ctx, app, 10*time.Minute); err != nil {
			return nil, err
		}
	}
	hubFull, agentFull, err := b.resident()
	if err != nil {
		return nil, err
	}
	for _, app := range apps {
		if err := b.remove(ctx, app); err != nil {
			return nil, err
		}
	}
	return []record{
		measured("hub-memory-500", hubFull, "MiB").withBaseline(hubIdle, "the idle hub"),
		measured("agent-memory-500", agentFull, "MiB").withBaseline(agentIdle, "the idle agent"),
	}, nil
}

func (b *bench) resident() (hub, agent float64, err error) {
	if hub, err = residentOf(b.fleet.Pods(b.fleet.Hub().Name).Pods()[0].Pid); err != nil {
		return 0, 0, err
	}
	agent, err = residentOf(b.fleet.Pods(b.spoke).Pods()[0].Pid)
	return hub, agent, err
}

// residentOf returns the resident memory of a process and its workers, in MiB.
func residentOf(pid int) (float64, error) {
	bytes, err := resident.WithChildren(pid)
	return float64(bytes) / (1 << 20), err
}
