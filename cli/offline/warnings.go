package offline

import (
	"wheelwright.dev/wheelwright/internal/component/dispatchertrait"
	"wheelwright.dev/wheelwright/shared/cue"
)

// Warnings reports settings in a folder of definitions that are accepted but have no effect. It returns an error only
// for the folder itself.
func Warnings(dir string) ([]cue.Problem, error) {
	folder, _, err := readFolder(dir)
	if err != nil {
		return nil, err
	}
	var warnings []cue.Problem
	for _, def := range folder.definitions {
		if def.kind == kindTrait {
			warnings = append(warnings, def.location.inFolder(dispatchertrait.Warnings(def.definition.Definition))...)
		}
	}
	return warnings, nil
}
