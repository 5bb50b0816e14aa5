package main

import (
	"io/fs"
	"os"
	"path"
	"reflect"
	"regexp"

	"k8s.io/apimachinery/pkg/util/sets"
)

// charts requires each value to keep its name and default, and templates to keep reading it.
func (r *report) charts(old, current string) error {
	return compareFiles(r, old, current, "manifests/charts/*/values.yaml", func(name string, before, after map[string]any) {
		r.values(name+" ", before, after)
		for value := range usedValues(old, path.Dir(name)).Difference(usedValues(current, path.Dir(name))) {
			r.addf(name+" "+value, "no template reads it any more")
		}
	})
}

func (r *report) values(where string, old, current map[string]any) {
	for key, before := range old {
		after, exists := current[key]
		beforeMap, wasMap := before.(map[string]any)
		afterMap, isMap := after.(map[string]any)
		switch {
		case !exists:
			r.addf(where+"."+key, "removed")
		case wasMap && isMap:
			r.values(where+"."+key, beforeMap, afterMap)
		case !reflect.DeepEqual(before, after):
			r.addf(where+"."+key, "default changed from %#v to %#v", before, after)
		}
	}
}

var valueReference = regexp.MustCompile(`\.Values(\.\w+)`)

// usedValues returns the top-level values that a chart's templates refer to. It skips unreadable templates.
func usedValues(root, chart string) sets.Set[string] {
	used, files := sets.New[string](), os.DirFS(root)
	templates, _ := fs.Glob(files, chart+"/templates/*")
	for _, name := range templates {
		content, _ := fs.ReadFile(files, name)
		for _, match := range valueReference.FindAllSubmatch(content, -1) {
			used.Insert(string(match[1]))
		}
	}
	return used
}
