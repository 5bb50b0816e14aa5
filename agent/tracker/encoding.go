package tracker

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/gzipped"
)

const (
	// maxPlain is the longest list that is stored uncompressed.
	maxPlain = 100
	// maxCompressed is the size limit of one tracker. Base64 adds a third, and etcd allows 1.5 MiB.
	maxCompressed = 1 << 20
	// maxDecoded limits the decompressed size, even of a tampered tracker.
	maxDecoded = 16 << 20
)

// encode stores resources in spec. About 20,000 fit.
func encode(spec *corev1alpha1.ResourceTrackerSpec, resources []corev1alpha1.TrackedResource) error {
	spec.Count = int32(len(resources))
	if len(resources) <= maxPlain {
		spec.Resources = slices.Clone(resources)
		return nil
	}
	list, err := json.Marshal(resources)
	if err != nil {
		return fmt.Errorf("encoding the tracked resources: %w", err)
	}
	spec.Compressed = gzipped.Encode(list)
	if len(spec.Compressed) > maxCompressed || len(list) > maxDecoded {
		return fmt.Errorf("the Component has %d objects, more than can be tracked: divide it into several", len(resources))
	}
	return nil
}

// decode returns the resources in spec. No input makes it use more memory than a valid tracker would.
func decode(spec *corev1alpha1.ResourceTrackerSpec) ([]corev1alpha1.TrackedResource, error) {
	if len(spec.Compressed) == 0 {
		return spec.Resources, nil
	}
	content, err := gzipped.Decode(spec.Compressed, maxDecoded)
	if err != nil {
		return nil, fmt.Errorf("spec.compressed: %w", err)
	}
	resources, err := decodeList(json.NewDecoder(bytes.NewReader(content)))
	if err != nil {
		return nil, fmt.Errorf("spec.compressed is not a list of resources: %w", err)
	}
	return resources, nil
}

// decodeList fails at the first incomplete entry, because a million empty entries are small as JSON but large in
// memory.
func decodeList(decoder *json.Decoder) ([]corev1alpha1.TrackedResource, error) {
	if first, err := decoder.Token(); err != nil || first != json.Delim('[') {
		return nil, errors.Join(errors.New("it does not begin with ["), err)
	}
	var resources []corev1alpha1.TrackedResource
	for decoder.More() {
		var resource corev1alpha1.TrackedResource
		if err := decoder.Decode(&resource); err != nil {
			return nil, fmt.Errorf("entry %d: %w", len(resources), err)
		}
		if resource.Version == "" || resource.Kind == "" || resource.Name == "" {
			return nil, fmt.Errorf("entry %d lacks a version, kind or name", len(resources))
		}
		resources = append(resources, resource)
	}
	_, err := decoder.Token()
	return resources, err
}
