package cue

import (
	"errors"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// PlainOutput returns an output for an object that needs no evaluation, with the same validation as for a rendered
// object. The object must have a name.
func PlainOutput(name string, fields map[string]any) (Output, error) {
	object := &unstructured.Unstructured{Object: fields}
	if messages := validateObject(fields, "apiVersion", "kind"); len(messages) > 0 {
		return Output{}, errors.New(strings.Join(messages, "; "))
	}
	if object.GetName() == "" {
		return Output{}, errors.New("the object has no metadata.name")
	}
	if IsComponent(object) {
		if err := CheckComponent(object); err != nil {
			return Output{}, err
		}
	}
	return Output{Name: name, Declared: name, Type: OutputTypeResource, Object: object}, nil
}
