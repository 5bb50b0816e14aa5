package offline

import (
	"wheelwright.dev/wheelwright/internal/component/dispatchertrait"
	"wheelwright.dev/wheelwright/shared/cue"
)

// Warnings finds what a folder of definitions asks for and does not get, although nothing fails. The error is about the folder itself.
func Warnings(dir string) ([]cue.Problem, error) {
	folder, _, err := readFolder(dir)
	if err != nil {
		return nil, err
	}
	var warnings []cue.Problem
	for _, one := range folder.read {
		if one.kind == kindTrait {
			warnings = append(warnings, one.place.inFolder(dispatchertrait.Warnings(one.definition.Definition))...)
		}
	}
	return warnings, nil
}
