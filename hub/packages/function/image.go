package function

import (
	"context"
	"errors"

	"sigs.k8s.io/kustomize/api/filters/imagetag"
	"sigs.k8s.io/kustomize/api/types"
)

type imageConfig struct {
	Image      types.Image
	Additional types.FsSlice `yaml:"additionalImageFields"`
}

// setImage changes the name, tag or digest of an image wherever a container uses it, and in the additional fields.
func setImage(_ context.Context, list *ResourceList) (err error) {
	var config imageConfig
	if list.hasConfigMap() {
		config.Image, err = decodeConfig[types.Image](list, configMap)
	} else {
		config, err = decodeConfig[imageConfig](list, configMap, "SetImage")
	}
	if err != nil {
		return err
	}
	image := config.Image
	additional, err := additionalFields(config.Additional, nil)
	switch {
	case err != nil:
		return list.configError(err)
	case image.Name == "":
		return list.configError(errors.New("name is missing: it is the image to change, without its tag"))
	case image == types.Image{Name: image.Name}:
		return list.configError(errors.New("there is nothing to set: add newName, newTag or digest"))
	case image.Digest != "" && image.NewTag != "":
		list.warn("newTag is ignored, because digest is set")
		image.NewTag = ""
	}
	defer keepFormatting(list.Items)()
	if _, err := (imagetag.LegacyFilter{ImageTag: image}).Filter(list.nodes()); err != nil || len(additional) == 0 {
		return err
	}
	_, err = imagetag.Filter{ImageTag: image, FsSlice: additional}.Filter(list.nodes())
	return err
}
