package release

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"

	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/component/rawmanifests"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// manifestsType is the definition of a component that consists of objects as they are. Without a health expression, each object is judged by
// its kind.
const manifestsType = rawmanifests.Type

func manifestsName(space *changev1alpha1.Space) string { return space.Name + "-manifests" }

// wrap makes an Application of all objects that are not of ours, so that they are delivered, judged and removed as everything else is.
func (b *builder) wrap() (*corev1alpha1.Application, error) {
	objects := make([]json.RawMessage, 0, len(b.manifests))
	for _, resource := range b.manifests {
		fields, err := resource.Map()
		if err != nil {
			return nil, fmt.Errorf("%s: %w", resource.Place(), err)
		}
		trim(fields)
		object, err := json.Marshal(rawmanifests.Entry{Name: outputName(resource), Value: fields})
		if err != nil {
			return nil, fmt.Errorf("%s: %w", resource.Place(), err)
		}
		objects = append(objects, object)
	}
	definition := corev1alpha1.OwnDefinition{Name: manifestsType}
	definition.Files = map[string]string{"template.cue": rawmanifests.Template}
	app := b.newApplication(manifestsName(b.space), "objects", manifestsType, rawmanifests.Encode(objects))
	app.Spec.Definitions = &corev1alpha1.OwnDefinitions{Components: []corev1alpha1.OwnDefinition{definition}}
	if fits, err := application.FitsInline(app); fits || err != nil {
		return app, err
	}
	return app, b.storeObjects(app, objects)
}

// outputName stays the same as long as the object does. It can be the value of a label.
func outputName(resource *content.Resource) string {
	sum := sha256.Sum256([]byte(resource.Identity()))
	kind := strings.ToLower(resource.GetKind())
	return fmt.Sprintf("%s-%x", kind[:min(len(kind), 40)], sum[:8])
}
