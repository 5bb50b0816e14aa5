package commands

import (
	"cmp"
	"strings"
	"testing"
)

func TestAliasAsName(t *testing.T) {
	for args, want := range map[string]string{
		"why app": "why -- app", "tree -n app app": "tree -n app -- app", "events comp -o json": "events -o json -- comp",
		"why app shop": "", "why application -n app": "", "why app --help": "", "why shop": "", "get app": "",
	} {
		rewritten := aliasAsName(strings.Fields(args))
		if got := strings.Join(rewritten, " "); got != cmp.Or(want, args) {
			t.Errorf("%s: got %s", args, got)
		}
		if found, _, err := rootCommand().Find(rewritten); want != "" && (err != nil || found.Name() != rewritten[0]) {
			t.Errorf("%s runs %s (%v)", args, found.CommandPath(), err)
		}
	}
}
