package vald

import (
	"encoding/json"
	"fmt"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/shared/nodepool"
)

// Annotations on the work of a ValdRelease. They are written with its content, and record settings that are immutable
// while it runs.
const (
	// generationAnnotation is the ValdOperatorRelease generation that the content was built from, under the key that
	// Vald's operator uses. On the ValdRelease itself, it would change every release with each edit.
	generationAnnotation = "managed-generation"
	// agentPoolAnnotation records whether agents run on dedicated nodes.
	agentPoolAnnotation = "vald.wheelwright.dev/agent-pool"
	agentsAnnotation    = "vald.wheelwright.dev/agents"
	// volumeAnnotation is agent.persistentVolume as JSON, or null if agents have no volumes.
	volumeAnnotation = "vald.wheelwright.dev/volume"
	nameAnnotation   = "vald.wheelwright.dev/name"
)

// Running describes the release that already runs on a cluster.
type Running struct {
	// Pools are the node pools that it was created with.
	Pools nodepool.Pools

	identity
	agents int64
	// hash identifies the delivered content.
	hash string
}

// identity holds the immutable properties of a running release. It is empty if none is running.
type identity struct {
	// name is the name of the ValdRelease and its Helm release.
	name string
	// volume is the agents' original volume, as in volumeAnnotation.
	volume string
}

func identityOf(release Release) identity {
	return identity{name: release.Object.GetName(), volume: volumeOf(release)}
}

// RunningOf reads the annotations of the work of a ValdRelease.
func RunningOf(annotations map[string]string) Running {
	agents, err := strconv.ParseInt(annotations[agentsAnnotation], 10, 64)
	if err != nil {
		agents = 0 // used only for a warning
	}
	return Running{
		Pools:    nodepool.Pools{General: true, Agent: annotations[agentPoolAnnotation] == "true"},
		identity: identity{name: annotations[nameAnnotation], volume: annotations[volumeAnnotation]},
		agents:   agents, hash: annotations[dispatch.ContentHashAnnotation],
	}
}

// annotationsOf returns the work annotations for a release built for the given pools.
func annotationsOf(release Release, pools nodepool.Pools, generation int64) map[string]string {
	return map[string]string{
		generationAnnotation: strconv.FormatInt(generation, 10), agentPoolAnnotation: strconv.FormatBool(pools.Agent),
		agentsAnnotation: strconv.FormatInt(agentsOf(release), 10), volumeAnnotation: volumeOf(release),
		nameAnnotation: release.Object.GetName(),
	}
}

func agentsOf(release Release) int64 {
	agents, _, _ := unstructured.NestedInt64(release.Object.Object, "spec", "agent", "minReplicas")
	return agents
}

func volumeOf(release Release) string {
	volume, _, _ := unstructured.NestedFieldNoCopy(release.Object.Object, "spec", "agent", "persistentVolume")
	encoded, err := json.Marshal(volume)
	if err != nil {
		return "null" // unreachable: the value was decoded from JSON
	}
	return string(encoded)
}

// Follow adapts a release to the one that is already running. It keeps the name, because a rename would recreate the
// release and lose its indexes. It keeps the volumes, because they are immutable in a StatefulSet and Helm would fail.
// An error explains why the cluster must stay unchanged.
func Follow(release Release, running Running) (Release, error) {
	if running.name != "" && running.name != release.Object.GetName() {
		release.Object = release.Object.DeepCopy()
		release.Object.SetName(running.name)
	}
	for _, resource := range []string{"cpu", "memory"} {
		request, found, _ := unstructured.NestedString(release.Object.Object, "spec", "agent", "resources", "requests", resource)
		if found && request == "0" && agentsOf(release) > 0 {
			return release, fmt.Errorf("running agents would no longer request %s: set the machineResource of their node pool to a quantity such as 16 or 32Gi", resource)
		}
	}
	wanted := volumeOf(release)
	if running.volume == "" || wanted == running.volume {
		return release, nil
	}
	if !hasVolume(wanted) && !hasVolume(running.volume) {
		return release, nil
	}
	if hasVolume(wanted) != hasVolume(running.volume) {
		return release, fmt.Errorf("volumes of running agents cannot be added or removed: remove the cluster from spec.infrastructure, and add it again when Vald is deleted there")
	}
	var kept object
	if err := json.Unmarshal([]byte(running.volume), &kept); err != nil {
		return release, fmt.Errorf("the annotation %s of the cluster's ManifestWork cannot be read: %w", volumeAnnotation, err)
	}
	release.Object = &unstructured.Unstructured{Object: merge(release.Object.Object, object{
		"spec": object{"agent": object{"persistentVolume": kept}},
	})}
	return release, nil
}

func hasVolume(encoded string) bool {
	volume := struct{ Enabled bool }{}
	return json.Unmarshal([]byte(encoded), &volume) == nil && volume.Enabled
}
