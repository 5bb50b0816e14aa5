package undo

import (
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

// files reads "name=text|name=text". The text of a.yaml needs no name.
func files(text string) content.Files {
	all := content.Files{}
	for part := range strings.SplitSeq(text, "|") {
		name, data, isNamed := strings.Cut(part, "=")
		if !isNamed {
			name, data = "a.yaml", part
		}
		all[name] = data
	}
	return all
}

func TestFind(t *testing.T) {
	const none, part, whole = "nothing", "a part", "a whole revision"
	job := func(name string) string { return "{kind: Job, metadata: {name: " + name + "}}\n" }
	// The revision marked with < is replaced by the one marked with >.
	for name, test := range map[string]struct {
		revisions []string
		want      string
	}{
		"revert":                      {[]string{"<v: 1", ">v: 2", "v: 1"}, whole},
		"revert in another format":    {[]string{"<{v: a, w: b}", ">{v: c, w: b}", "# back\nw: b\nv: 'a'"}, whole},
		"revert with another file":    {[]string{"<v: 1", ">v: 2", "v: 1|b.yaml=w: 1"}, whole},
		"revert with the next line":   {[]string{"<v: 1\nw: 1", ">v: 2\nw: 1", "v: 1\nw: 2"}, whole},
		"revert, then another value":  {[]string{"<v: 1", ">v: 2", "v: 1", "v: 3"}, whole},
		"revert, then the same value": {[]string{"<v: 1", ">v: 2", "v: 1", "v: 2"}, none},
		"revert of the first of two":  {[]string{"<{v: 1, w: 1}", "{v: 2, w: 1}", ">{v: 2, w: 2}", "{v: 1, w: 2}"}, whole},
		"revert of the second of two": {[]string{"<v: 1", "v: 2", ">v: 3", "v: 2"}, whole},
		"revert of combined commits":  {[]string{"<{v: 1, w: 1}", ">{v: 2, w: 2}", "{v: 1, w: 2}"}, part},
		"reset to before the last":    {[]string{"v: 0", "<v: 1", ">v: 2", "v: 0"}, part},
		"new file":                    {[]string{"<v: 1", ">v: 1|b.yaml=w: 1", "v: 2"}, whole},
		"deleted file":                {[]string{"<v: 1|b.yaml=w: 1", ">v: 1", "v: 2|b.yaml=w: 1"}, whole},
		"new object":                  {[]string{"<" + job("a"), ">" + job("a") + "---\n" + job("b"), job("a") + "---\n" + job("c")}, whole},
		"item that moves":             {[]string{"<[{name: a, v: 1}]", ">[{name: a, v: 2}]", "[{name: b, v: 2}, {name: a, v: 1}]"}, whole},
		"item without a name":         {[]string{"<[{v: 1, w: 1}]", ">[{v: 2, w: 1}]", "[{v: 1, w: 2}]"}, whole},
		"new argument":                {[]string{"<[a]", ">[a, bad]", "[a, other]"}, whole},
		"order of arguments":          {[]string{"<[a, b]", ">[b, a]", "[a, b]"}, whole},
		"line of a string":            {[]string{`<v: "a\nb\n"`, `>v: "a\nbad\n"`, `v: "c\nb\n"`}, whole},
		"line of a template":          {[]string{"<{{ if a }}\nv: 1\n{{ end }}", ">{{ if a }}\nv: 2\n{{ end }}", "{{ if b }}\nv: 1\n{{ end }}"}, whole},
		"archive":                     {[]string{"<c.tgz=\x001", ">c.tgz=\x002", "c.tgz=\x001"}, whole},

		"unrelated change":           {[]string{"<{v: 1, w: 1}", ">{v: 2, w: 1}", "{v: 2, w: 2}"}, none},
		"next version":               {[]string{"v: 0", "<v: 1", ">v: 2", "v: 3"}, none},
		"next version of a new file": {[]string{"<v: 1", ">v: 1|b.yaml=w: 1", "v: 1|b.yaml=w: 2"}, none},
		"next version of a line":     {[]string{"<a.txt=v1", ">a.txt=v2", "a.txt=v3"}, none},
		"next version of an item":    {[]string{"<[a, v1]", ">[a, v2]", "[a, v3]"}, none},
		"next name of an object":     {[]string{"<" + job("v1"), ">" + job("v2"), job("v3")}, none},
		"next name of a file":        {[]string{"<1.yaml=a: b", ">2.yaml=a: b", "3.yaml=a: b"}, none},
		"revert of a delivered one":  {[]string{"{v: 0, w: 1}", "<{v: 1, w: 1}", ">{v: 1, w: 2}", "{v: 0, w: 2}"}, none},
		"revert of a revert":         {[]string{"<v: 1", "v: 2", ">v: 1", "v: 2"}, none},
		"comment":                    {[]string{"<v: 1", ">v: 1 # note", "v: 1"}, none},
		"nothing newer":              {[]string{"<v: 1", ">v: 2"}, none},
	} {
		var history History
		for _, text := range test.revisions {
			switch revision := files(strings.TrimLeft(text, "<>")); {
			case text[0] == '>':
				history.Carried = revision
			case history.Carried != nil:
				history.Later = append(history.Later, revision)
			case text[0] == '<':
				history.Replaced = append(history.Replaced, revision)
				fallthrough
			default:
				history.Earlier = append(history.Earlier, revision)
			}
		}
		got := none
		if found := Find(history); found.IsWhole {
			got = whole
		} else if found.File != "" {
			got = part
		}
		if got != test.want {
			t.Errorf("%s: %s is undone, want %s", name, got, test.want)
		}
	}
}
