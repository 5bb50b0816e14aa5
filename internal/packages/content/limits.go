package content

import "fmt"

// Limits applies the limits on aliases and depth to YAML that another parser is about to read. The zero value is ready to use.
type Limits struct {
	// added counts the nodes added by alias expansion across all texts so far.
	added int
}

// Check returns an error with the file and line if a text exceeds the limits. Syntax errors and repeated keys are left to the other parser.
func (l *Limits) Check(file, text string) error {
	documents, _ := decodeYAML(file, text) // with the documents before an error, which the other parser may expand first
	for _, document := range documents {
		dropOverridden(document)
		if err := checkNodes(document, &l.added); err != nil {
			return fmt.Errorf("%s:%w", file, err)
		}
	}
	return nil
}
