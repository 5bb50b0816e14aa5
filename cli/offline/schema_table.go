package offline

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
)

// Print writes the parameters as a table. Nested paths are a.b for fields, a[] for list items and a.* for map values.
// Each top-level alternative gets its own table.
func (s *Schema) Print(out io.Writer) error {
	forms := s.forms()
	if forms == nil {
		return s.printTable(out)
	}
	if _, err := fmt.Fprintf(out, "%s takes one of %d forms of parameters.\n", s.Title, len(forms)); err != nil {
		return err
	}
	for i, form := range forms {
		form.Title = fmt.Sprintf("Form %d", i+1)
		if _, err := fmt.Fprintf(out, "\n%s:\n", form.Title); err != nil {
			return err
		}
		if err := form.printTable(out); err != nil {
			return err
		}
	}
	return nil
}

func (s *Schema) printTable(out io.Writer) error {
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	if _, others := s.AdditionalProperties.(*Schema); !s.hasFields() && !others {
		_, err := fmt.Fprintf(out, "%s has no parameters.\n", s.Title)
		return err
	}
	fmt.Fprintln(table, "NAME\tTYPE\tREQUIRED\tDEFAULT\tCONSTRAINT\tDESCRIPTION")
	s.printFields(table, "", "yes")
	return table.Flush()
}

// printFields writes a row per field. requiredText is the REQUIRED cell of required fields.
func (s *Schema) printFields(table io.Writer, prefix, requiredText string) {
	for _, name := range s.order {
		required := "no"
		if slices.Contains(s.Required, name) {
			required = requiredText
		}
		s.Properties[name].printRow(table, prefix+name, required)
	}
	if rest, ok := s.AdditionalProperties.(*Schema); ok && (prefix == "" || rest.hasFields()) {
		rest.printRow(table, prefix+"*", "no")
	}
}

func (s *Schema) printRow(table io.Writer, path, required string) {
	row := []string{path, s.typeText(), required, cmp.Or(s.defaultText, "-"), cmp.Or(s.constraint(), "-"), cmp.Or(s.Description, "-")}
	fmt.Fprintln(table, strings.Join(row, "\t"))
	s.printChildren(table, path+".")
	if s.Items != nil {
		s.Items.printChildren(table, path+"[].")
	}
}

// printChildren writes the nested fields of a row.
func (s *Schema) printChildren(table io.Writer, prefix string) {
	s.printFields(table, prefix, "yes")
	for i, form := range s.forms() {
		form.printFields(table, prefix, fmt.Sprintf("in form %d", i+1))
	}
}

// forms returns the alternatives if any of them has fields, and otherwise nil.
func (s *Schema) forms() []*Schema {
	if slices.ContainsFunc(s.AnyOf, (*Schema).hasFields) {
		return s.AnyOf
	}
	return nil
}

// hasFields reports whether the schema declares properties.
func (s *Schema) hasFields() bool { return len(s.order) > 0 }
