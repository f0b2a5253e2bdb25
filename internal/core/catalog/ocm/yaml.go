package ocm

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

const maxAliasedNodes = 1000

var tagDirectivePattern = regexp.MustCompile(`%TAG[ \t]+!`)

var errEmpty = errors.New("the document is empty")

// DecodeValue parses one YAML or JSON document of a resource, such as a Kubernetes
// manifest, under the limits of a descriptor. Numbers are json.Number, and an empty
// document is nil.
func DecodeValue(data []byte) (value any, err error) {
	if len(data) > MaxDocumentBytes {
		return nil, errTooLong
	}
	if json.Valid(data) {
		err = unmarshalJSON(data, &value)
		return value, err
	}
	if value, err = (&yamlConverter{allNumbers: true}).document(data); errors.Is(err, errEmpty) {
		err = nil
	}
	return value, err
}

func yamlToJSON(data []byte) ([]byte, error) {
	value, err := new(yamlConverter).document(data)
	if err != nil {
		return nil, err
	}
	return marshal(value)
}

func (c *yamlConverter) document(data []byte) (any, error) {
	if err := checkYAMLSource(data); err != nil {
		return nil, err
	}
	var root, next yaml.Node
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	if err := decoder.Decode(&root); errors.Is(err, io.EOF) {
		return nil, errEmpty
	} else if err != nil {
		return nil, err
	}
	for err := decoder.Decode(&next); !errors.Is(err, io.EOF); err = decoder.Decode(&next) {
		if err != nil || next.Content[0].ShortTag() != "!!null" {
			return nil, errors.New("unexpected content after the first YAML document")
		}
	}
	return c.value(&root, 1, false)
}

// checkYAMLSource bounds the parser's memory, which has no limit of its own. Every
// node or comment needs an indicator character, so counting those overestimates safely.
func checkYAMLSource(data []byte) error {
	if !utf8.Valid(data) {
		return errors.New("the encoding must be UTF-8")
	}
	if tagDirectivePattern.Match(data) { // The parser copies the prefix into each tagged node.
		return errors.New("YAML TAG directives are not supported")
	}
	indicators := 0
	for i, c := range data {
		switch c {
		case ',', ':', '?', '[', '{', '#':
			indicators++
		case '-':
			if i+1 == len(data) || data[i+1] <= ' ' || data[i+1] >= utf8.RuneSelf {
				indicators++
			}
		}
	}
	if indicators > maxValues {
		return errTooMany
	}
	return nil
}

// yamlConverter expands a node tree into JSON values. The library's own decoder
// has no alias limit that callers can set, and compares keys in quadratic time.
type yamlConverter struct {
	aliasedNodes, bytes int
	// allNumbers converts notations that JSON lacks, such as the file mode 0644.
	// Otherwise they are strings.
	allNumbers bool
}

func (c *yamlConverter) value(node *yaml.Node, depth int, aliased bool) (any, error) {
	if err := c.count(node, aliased); err != nil {
		return nil, err
	}
	if depth > maxDepth+1 { // unmarshalJSON checks the exact bound.
		return nil, errTooDeep
	}
	switch node.Kind {
	case yaml.DocumentNode:
		return c.value(node.Content[0], depth, aliased)
	case yaml.AliasNode:
		return c.value(node.Alias, depth, true)
	case yaml.MappingNode:
		return c.mapping(node, depth, aliased)
	case yaml.SequenceNode:
		items := make([]any, len(node.Content))
		for i, child := range node.Content {
			item, err := c.value(child, depth+1, aliased)
			if err != nil {
				return nil, err
			}
			items[i] = item
		}
		return items, nil
	case yaml.ScalarNode:
	}
	if tag := node.ShortTag(); c.allNumbers && (tag == "!!int" || tag == "!!float") {
		return decodeNumber(node)
	}
	return scalar(node)
}

func decodeNumber(node *yaml.Node) (json.Number, error) {
	var value any
	if err := node.Decode(&value); err != nil {
		return "", err
	}
	text, err := json.Marshal(value)
	if err != nil {
		return "", fmt.Errorf("line %d: a number must be finite", node.Line)
	}
	return json.Number(text), nil
}

func (c *yamlConverter) count(node *yaml.Node, aliased bool) error {
	if aliased {
		c.aliasedNodes++
		if c.aliasedNodes > maxAliasedNodes {
			return fmt.Errorf("YAML aliases exceed the limit of %d nodes", maxAliasedNodes)
		}
	}
	c.bytes += len(node.Value)
	if c.bytes > MaxDocumentBytes {
		return errTooLong
	}
	return nil
}

func (c *yamlConverter) mapping(node *yaml.Node, depth int, aliased bool) (map[string]any, error) {
	fields := map[string]any{}
	merges := false
	for i := 0; i+1 < len(node.Content); i += 2 {
		key := node.Content[i]
		if key.Kind != yaml.ScalarNode {
			return nil, fmt.Errorf("line %d: a key must be a string", key.Line)
		}
		if _, ok := fields[key.Value]; ok {
			return nil, fmt.Errorf("line %d: duplicate key %.128q", key.Line, key.Value)
		}
		if err := c.count(key, aliased); err != nil {
			return nil, err
		}
		value, err := c.value(node.Content[i+1], depth+1, aliased)
		if err != nil {
			return nil, err
		}
		fields[key.Value] = value
		merges = merges || key.ShortTag() == "!!merge"
	}
	if merges {
		return fields, merge(fields)
	}
	return fields, nil
}

// merge applies YAML's "<<" key. Explicit keys and earlier sources take precedence.
func merge(fields map[string]any) error {
	sources, ok := fields["<<"].([]any)
	if !ok {
		sources = []any{fields["<<"]}
	}
	delete(fields, "<<")
	for _, source := range sources {
		defaults, ok := source.(map[string]any)
		if !ok {
			return errors.New("the value of << must be a mapping or a list of mappings")
		}
		for key, value := range defaults {
			if _, ok := fields[key]; !ok {
				fields[key] = value
			}
		}
	}
	return nil
}

func scalar(node *yaml.Node) (value any, err error) {
	switch node.ShortTag() {
	case "!!int", "!!float":
		if json.Valid([]byte(node.Value)) {
			return json.Number(node.Value), nil
		}
	case "!!null", "!!bool":
		err = node.Decode(&value)
		return value, err
	}
	return node.Value, nil
}
