package manifest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	goyaml "go.yaml.in/yaml/v3"
)

// oddSpaces look like a space or like nothing, but are ordinary characters in YAML.
const (
	wideSpaces = `\x{A0}\x{2000}-\x{200A}\x{202F}\x{205F}\x{3000}`
	oddSpaces  = wideSpaces + `\x{AD}\x{200B}-\x{200F}\x{2060}\x{FEFF}`
)

var (
	fenced = regexp.MustCompile("(?s)^(\\s*)```[\\w ]*(\n.*\n)```\\s*$")

	// layout matches the places where a space is syntax: the indentation, and after a line's key.
	layout    = regexp.MustCompile(`(?m)^[ ` + wideSpaces + `]*(-[ ` + wideSpaces + `]+)*([\w./-]+:[ ` + wideSpaces + `]*)?`)
	wideSpace = regexp.MustCompile(`[` + wideSpaces + `]`)
	oddSpace  = regexp.MustCompile(`[` + oddSpaces + `]`)
	oddKey    = regexp.MustCompile(`^[` + oddSpaces + `]|[` + oddSpaces + `]$|:[` + oddSpaces + `]`)
	errorLine = regexp.MustCompile(`line (\d+)`)
)

// A mistake is text that editors and web pages put into a file, and that the parser's
// errors do not name.
type mistake struct {
	pattern     *regexp.Regexp
	replacement string
	advice      string
}

var mistakes = []mistake{
	{regexp.MustCompile(`(?m)^[ -]*\t[ \t]*`), "  ", "is indented with a tab; use spaces"},
	{regexp.MustCompile("(?m)^(```|~~~).*"), "", "is a Markdown code fence; remove it and any text outside the block"},
	{oddSpace, " ", "has a non-breaking or invisible space; replace it with an ordinary one"},
	{regexp.MustCompile(`[“”„‘’]`), `"`, "has typographic quotes; use straight ones"},
	{regexp.MustCompile(`(?m)^ *[–—•] `), "- ", "starts with a dash or bullet; use a hyphen"},
	{regexp.MustCompile(`\x{FFFD}`), "?", "is not valid UTF-8; save the file as UTF-8"}, // The pattern matches invalid bytes.
	{regexp.MustCompile(`[\x00-\x08\x0B\x0C\x0E-\x1F\x7F]`), "", "has a control character; remove it, and save the file as UTF-8"},
}

// Clean returns a YAML or JSON file as UTF-8 with line feeds. It removes a Markdown fence
// around the file, and replaces non-breaking spaces that break its layout. If a mistake of
// that kind remains, it returns an error with the line and the cause; other errors are
// left to the decoder. A valid file keeps its values, and every file its line numbers.
func Clean(data []byte) ([]byte, error) {
	text, err := ToUTF8(data)
	if err != nil {
		return nil, err
	}
	text = []byte(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(text)))
	text = fenced.ReplaceAll(text, []byte("$1$2"))
	if !slices.ContainsFunc(mistakes, func(m mistake) bool { return m.pattern.Match(text) }) || isJSON(text) || check(text) == nil {
		return text, nil
	}
	text = layout.ReplaceAllFunc(text, func(match []byte) []byte { return wideSpace.ReplaceAll(match, []byte(" ")) })
	if err := check(text); err != nil {
		return text, diagnose(text, err)
	}
	return text, nil
}

// diagnose names the mistake whose correction changes the error, or returns nil.
func diagnose(text []byte, failure error) error {
	reported := 0
	if match := errorLine.FindStringSubmatch(failure.Error()); match != nil {
		reported, _ = strconv.Atoi(match[1])
	}
	for _, m := range mistakes {
		if !m.pattern.Match(text) {
			continue
		}
		if err := check(m.pattern.ReplaceAll(text, []byte(m.replacement))); err != nil && err.Error() == failure.Error() {
			continue
		}
		// The parser reports the mistake's line or an earlier one, and rarely the next.
		culprit := 0
		number := 0
		for line := range bytes.Lines(text) {
			number++
			if culprit < max(reported-1, 1) && m.pattern.Match(line) {
				culprit = number
			}
		}
		return fmt.Errorf("line %d %s", culprit, m.advice)
	}
	return nil
}

func isJSON(text []byte) bool {
	for decoder := json.NewDecoder(bytes.NewReader(text)); ; {
		if err := decoder.Decode(new(json.RawMessage)); err != nil {
			return errors.Is(err, io.EOF)
		}
	}
}

// check returns a syntax error, or an error for an odd space that has become part of a
// key or has joined a key to its value.
func check(text []byte) error {
	return eachScalar(text, func(key, scalar *goyaml.Node) error {
		if followsKey := key != nil && key != scalar && key.Line == scalar.Line; followsKey || !oddKey.MatchString(scalar.Value) {
			return nil
		}
		return fmt.Errorf("line %d: unexpected space", scalar.Line)
	})
}

// Fields calls visit for each field with an unquoted scalar value, as it is written. It
// stops at the first error of visit, and ignores what follows a syntax error.
func Fields(text []byte, visit func(line int, key, value string) error) (err error) {
	_ = eachScalar(text, func(key, scalar *goyaml.Node) error {
		if key != nil && key != scalar {
			err = visit(scalar.Line, key.Value, scalar.Value)
		}
		return err
	})
	return err
}

// eachScalar visits the unquoted scalars of all documents. key is the scalar itself for a
// key, and nil outside a map.
func eachScalar(text []byte, visit func(key, scalar *goyaml.Node) error) error {
	var walk func(key, n *goyaml.Node) error
	walk = func(key, n *goyaml.Node) error {
		if n.Kind == goyaml.ScalarNode && n.Style == 0 {
			return visit(key, n)
		}
		for i, child := range n.Content {
			key = nil
			if n.Kind == goyaml.MappingNode {
				key = n.Content[i-i%2]
			}
			if err := walk(key, child); err != nil {
				return err
			}
		}
		return nil
	}
	for decoder := goyaml.NewDecoder(bytes.NewReader(text)); ; {
		var document goyaml.Node
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := walk(nil, &document); err != nil {
			return err
		}
	}
}
