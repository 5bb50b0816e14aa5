package peerimport

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/internal/packages/manifestset"
)

// variables holds the postBuild variables of a Kustomization.
type variables struct {
	known map[string]string
	// secret maps each secret variable to the Secret that declares it.
	secret map[string]reference
	// missing lists the ConfigMaps and Secrets that are not in the repository. isRequired is set if any of them is not
	// optional.
	missing    []string
	isRequired bool
	// escaped are the names that the files have only as $${NAME}, which the build turns into what looks like a reference.
	escaped map[string]bool
}

var anyReference = regexp.MustCompile(`(\$+)\{(\w+)`)

// findEscaped sets escaped from the texts that were built.
func (v *variables) findEscaped(texts []string) {
	v.escaped = map[string]bool{}
	for _, text := range texts {
		for _, match := range anyReference.FindAllStringSubmatch(text, -1) {
			wasEscaped, isSeen := v.escaped[match[2]]
			v.escaped[match[2]] = len(match[1])%2 == 0 && (wasEscaped || !isSeen)
		}
	}
}

func (f *fluxCluster) variablesOf(o *origin, k *kustomization) variables {
	v := variables{known: map[string]string{}, secret: map[string]reference{}}
	declare := func(pairs map[string]string) {
		for name, value := range pairs {
			v.known[name] = strings.ReplaceAll(value, "\n", "") // as Flux does
			delete(v.secret, name)
		}
	}
	pass := func(name string) {
		if value, isPassed := f.Variables[name]; isPassed {
			declare(map[string]string{name: value})
			delete(f.unused, "--var "+name)
		}
	}
	for _, from := range k.Spec.PostBuild.SubstituteFrom.get() {
		source := reference{Kind: from.Kind, Name: from.Name}.from(o)
		switch data := f.data[source]; {
		case data == nil:
			v.missing, v.isRequired = append(v.missing, source.String()), v.isRequired || !from.Optional
			for name := range f.Variables {
				pass(name)
			}
		case from.Kind == "Secret":
			for name := range data {
				delete(v.known, name)
				v.secret[name] = source
				pass(name)
			}
		default:
			declare(data)
			o.note("the variables of %s are copied, so edit them in the Spaces from now on", source)
		}
	}
	declare(k.Spec.PostBuild.Substitute.get())
	if len(v.known) == 0 && len(v.secret)+len(v.missing) > 0 { // defaults and $$ are replaced only if there is a variable
		v.known["SUBSTITUTE"] = "true"
	}
	return v
}

// forBuild keeps the references to secret variables, also those with a default, so that their uses can be found.
func (v variables) forBuild() map[string]string {
	all := maps.Clone(v.known)
	for name := range v.secret {
		all[name] = "${" + name + "}"
	}
	return all
}

// report names the variables that some objects still refer to. Without objects, any variable may be in use.
func (v variables) report(o *origin, objects []object) {
	var secret, unknown []string
	for _, obj := range objects {
		for _, name := range manifestset.VariablesIn(obj.resource) {
			if v.escaped[name] {
				continue
			}
			if _, isSecret := v.secret[name]; isSecret {
				secret = appendNew(secret, name)
			} else if _, isKnown := v.known[name]; !isKnown && len(v.known) > 0 {
				unknown = appendNew(unknown, name)
			}
		}
	}
	isUnseen := objects == nil && len(o.children) == 0
	if isUnseen {
		secret = slices.Sorted(maps.Keys(v.secret))
	}
	if len(secret) > 0 {
		o.gap("the variables %s come from a Secret, whose values are not copied: pass those that are not confidential with --var, and read the others with "+
			"fromSource or from the Secret itself", manifestset.Enumerate(secret))
	}
	switch missing := strings.Join(v.missing, " or "); {
	case len(unknown) > 0 && v.isRequired:
		o.gap("the variables %s may come from %s, which the repository does not have: pass them with --var, or use fromCluster", manifestset.Enumerate(unknown), missing)
	case isUnseen && v.isRequired:
		o.gap("its variables come from %s, which the repository does not have: add them to spec.git.build.variables", missing)
	case len(unknown) > 0:
		o.note("the references to %s stay as they are, because nothing declares them. Flux replaces them with nothing, unless they are written as $${NAME}",
			manifestset.Enumerate(unknown))
	case missing != "":
		o.note("the repository does not have %s, so variables with a default get that. Pass other values with --var", missing)
	}
}
