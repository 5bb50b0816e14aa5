package function

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// search is the configuration of search-replace.
type search struct {
	ByPath       string `yaml:"by-path"`
	ByValue      string `yaml:"by-value"`
	ByValueRegex string `yaml:"by-value-regex"`
	ByFilePath   string `yaml:"by-file-path"`
	PutValue     string `yaml:"put-value"`
	PutComment   string `yaml:"put-comment"`

	path, value *regexp.Regexp
}

// searchReplace finds fields by path or value, and changes their values or comments.
func searchReplace(_ context.Context, list *ResourceList) error {
	s, err := decodeConfig[search](list, configMap)
	if err != nil {
		return err
	}
	if err := s.compile(); err != nil {
		return list.configError(err)
	}
	for _, item := range list.Items {
		// The Kptfile has the values to search for, so it is only searched if by-file-path names it.
		if s.ByFilePath != "" && !doublestar.MatchUnvalidated(s.ByFilePath, item.File) ||
			item.GetKind() == content.KptfileName && path.Base(s.ByFilePath) != content.KptfileName {
			continue
		}
		matched := func(fieldPath, value string) {
			list.report(v1alpha1.ResultItem{
				Message: "matched " + value, Severity: "info", Field: &v1alpha1.ResultField{Path: fieldPath[1:]}, File: &v1alpha1.ResultFile{Path: item.File},
			})
		}
		if !s.createsField() {
			s.visit(nil, item.YNode(), "", matched)
			continue
		}
		field, err := item.Pipe(yaml.LookupCreate(yaml.ScalarNode, strings.Split(s.ByPath, ".")...))
		if err != nil || field == nil {
			return fmt.Errorf("%s: %s cannot be set in %s: %w", item.Place(), s.ByPath, item.Identity(), cmp.Or(err, errors.New("its parent is null")))
		}
		s.put(field.YNode())
		matched("."+s.ByPath, s.PutValue)
	}
	return nil
}

// createsField reports whether the search names one field and its value, so that objects without the field get it.
func (s *search) createsField() bool {
	return s.ByPath != "" && !strings.ContainsAny(s.ByPath, "*[") && s.ByValue == "" && s.ByValueRegex == "" && s.PutValue != ""
}

var (
	captureGroup     = regexp.MustCompile(`\$\{(\d+)\}`)
	bareCaptureGroup = regexp.MustCompile(`\$(\d)`)
)

func (s *search) compile() (err error) {
	switch {
	case s.ByPath == "" && s.ByValue == "" && s.ByValueRegex == "":
		return errors.New("by-path, by-value or by-value-regex must say what to search for")
	case s.ByValue != "" && s.ByValueRegex != "":
		return errors.New("by-value and by-value-regex exclude each other: remove one of them")
	case !doublestar.ValidatePattern(s.ByFilePath):
		return fmt.Errorf("by-file-path %q is not a valid pattern", s.ByFilePath)
	}
	if s.ByPath != "" {
		if s.path, err = fieldPattern(s.ByPath); err != nil {
			return fmt.Errorf("by-path is not valid: %w", err)
		}
	}
	if s.ByValueRegex == "" {
		return nil
	}
	if s.value, err = regexp.Compile(s.ByValueRegex); err != nil {
		return fmt.Errorf("by-value-regex is not valid: %w", err)
	}
	exists := func(group string) bool {
		number, err := strconv.Atoi(group)
		return err == nil && number >= 1 && number <= s.value.NumSubexp()
	}
	for _, match := range captureGroup.FindAllStringSubmatch(s.PutValue+" "+s.PutComment, -1) {
		if !exists(match[1]) {
			return fmt.Errorf("by-value-regex has no capture group for %s", match[0])
		}
	}
	for _, match := range bareCaptureGroup.FindAllStringSubmatch(s.PutValue, -1) { // earlier releases expanded these, and the catalog does not
		if exists(match[1]) {
			return fmt.Errorf("%s in put-value is ambiguous: write ${%s} for the capture group", match[0], match[1])
		}
	}
	return nil
}

// fieldPattern compiles a path for paths such as .spec.ports[0].name. An element "*" is any one field, "**" any number of them, and "[*]" any index.
func fieldPattern(path string) (*regexp.Regexp, error) {
	var pattern strings.Builder
	for element := range strings.SplitSeq(path, ".") {
		name, index, indexed := strings.Cut(element, "[")
		switch {
		case element == "**":
			pattern.WriteString(`(\.[^.]*)*`)
		case element == "*":
			pattern.WriteString(`\.[^.]*`)
		case name == "*":
			pattern.WriteString(`\.[^.[]*`)
		case element == "" || strings.Contains(name, "*"):
			return nil, fmt.Errorf("element %q must be a name, * or **", element)
		default:
			pattern.WriteString(`\.` + regexp.QuoteMeta(name))
		}
		if indexed {
			if !validIndex.MatchString(index) {
				return nil, fmt.Errorf("the index in %q must be a number or *", element)
			}
			pattern.WriteString(strings.ReplaceAll(regexp.QuoteMeta("["+index), `\*`, `\d+`) + `(\[\d+\])*`)
		}
	}
	return regexp.Compile("^" + pattern.String() + "$")
}

var validIndex = regexp.MustCompile(`^(\d+|\*)\](\[(\d+|\*)\])*$`)

// visit changes what matches in a node and below it. The key is nil for elements of lists.
func (s *search) visit(key, node *yaml.Node, fieldPath string, matched func(fieldPath, value string)) {
	if len(fieldPath) > content.MaxPath { // created by a script; the package is rejected after all functions have run
		return
	}
	switch node.Kind {
	case yaml.MappingNode:
		for i := 0; i+1 < len(node.Content); i += 2 {
			s.visit(node.Content[i], node.Content[i+1], fieldPath+"."+node.Content[i].Value, matched)
		}
	case yaml.SequenceNode:
		if key != nil && s.PutComment != "" && s.path != nil && len(node.Content) > 0 && s.path.MatchString(fieldPath) { // list setters need the comment on the key
			key.LineComment, node.LineComment, node.Style = comment(s.PutComment), "", 0
			matched(fieldPath, "a list")
		}
		for i, element := range node.Content {
			s.visit(nil, element, fieldPath+"["+strconv.Itoa(i)+"]", matched)
		}
	case yaml.ScalarNode:
		if (s.path == nil || s.path.MatchString(fieldPath)) && (s.ByValue == "" || node.Value == s.ByValue) && (s.value == nil || s.value.MatchString(node.Value)) {
			s.put(node)
			matched(fieldPath, node.Value)
		}
	}
}

// put sets the comment and the whole value. Unless the old value is in quotes, the new one has the type that its text implies.
func (s *search) put(node *yaml.Node) {
	if s.PutComment != "" {
		node.LineComment = comment(s.expand(s.PutComment, node.Value))
	}
	if s.PutValue == "" {
		return
	}
	if node.Kind != yaml.ScalarNode || node.Style&yaml.TaggedStyle != 0 {
		node.Style = 0
	}
	node.Kind, node.Tag, node.Value, node.Alias, node.Content = yaml.ScalarNode, "", s.expand(s.PutValue, node.Value), nil, nil
}

// expand replaces ${1} and so on by the capture groups of the value. Other references, such as those of setters, stay.
func (s *search) expand(template, value string) string {
	if s.value == nil {
		return template
	}
	groups := s.value.FindStringSubmatch(value)
	return captureGroup.ReplaceAllStringFunc(template, func(reference string) string {
		number, _ := strconv.Atoi(strings.Trim(reference, "${}")) // compile has checked it
		return groups[number]
	})
}

// comment returns the text as the parser would, so that the next function finds it.
func comment(text string) string {
	if strings.HasPrefix(text, "#") {
		return text
	}
	return "# " + text
}
