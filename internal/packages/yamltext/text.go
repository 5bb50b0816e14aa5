package yamltext

import "strings"

// BOM is the byte order mark that some editors put before UTF-8 text.
const BOM = "\ufeff"

// Marker starts a document.
const Marker = "---"

// Split returns the documents of a YAML file, each with its marker. Together they are the whole text.
func Split(text string) []string {
	var documents []string
	for from := 0; ; {
		at := strings.Index(text[from:], "\n"+Marker)
		if at < 0 {
			return append(documents, text)
		}
		if from += at + 1; HasMarker(text[from:]) {
			documents, text, from = append(documents, text[:from]), text[from:], 0
		}
	}
}

// Join is the reverse of Split. It adds the markers that documents need in their new places.
func Join(documents []string, crlf bool) string {
	var text strings.Builder
	newline := WithLineEnds("\n", crlf)
	for i, document := range documents {
		if i > 0 && !strings.HasSuffix(documents[i-1], "\n") {
			text.WriteString(newline)
		}
		if i > 0 && !HasMarker(document) {
			text.WriteString(Marker + newline)
		}
		text.WriteString(document)
	}
	return text.String()
}

// HasMarker reports whether the text starts with a document marker.
func HasMarker(text string) bool {
	rest, found := strings.CutPrefix(text, Marker)
	return found && (rest == "" || strings.ContainsAny(rest[:1], " \t\r\n"))
}

// IsBlank reports whether the text has only comments, markers and white space.
func IsBlank(text string) bool {
	for line := range strings.Lines(strings.TrimPrefix(text, BOM)) {
		if HasMarker(line) {
			line = line[len(Marker):]
		}
		if !isGap(line) {
			return false
		}
	}
	return true
}

// isGap reports whether a line is empty or a comment.
func isGap(line string) bool {
	line = strings.TrimSpace(line)
	return line == "" || line[0] == '#'
}

// IsCRLF reports whether the first line ends with CRLF.
func IsCRLF(text string) bool {
	at := strings.IndexByte(text, '\n')
	return at > 0 && text[at-1] == '\r'
}

// WithLineEnds returns the text with CRLF or with LF at the end of every line.
func WithLineEnds(text string, crlf bool) string {
	text = strings.ReplaceAll(text, "\r\n", "\n")
	if crlf {
		return strings.ReplaceAll(text, "\n", "\r\n")
	}
	return text
}
