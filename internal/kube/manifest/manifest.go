// Package manifest splits YAML and JSON files into documents, whatever editor or web page they came from.
package manifest

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"

	goyaml "go.yaml.in/yaml/v3"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"
)

// A Mode says which files Read accepts.
type Mode int

const (
	// Lenient accepts what kubectl does, such as concatenated JSON objects.
	Lenient Mode = iota
	// Strict refuses repeated keys, and text after a document's first value.
	Strict
)

// Read decodes each document as JSON into a T; one with only comments counts as null.
// With an error, it returns the documents that precede the invalid one.
func Read[T any](data []byte, mode Mode) (documents []T, _ error) {
	data, err := Clean(data)
	if err != nil {
		return nil, err
	}
	text := bytes.NewReader(data)
	var decode func(into any) error
	if mode == Strict {
		reader := utilyaml.NewYAMLReader(bufio.NewReader(text))
		decode = func(into any) error { return decodeStrict(reader, into) }
	} else {
		decode = utilyaml.NewYAMLOrJSONDecoder(text, 4096).Decode
	}
	for {
		var document T
		if err := decode(&document); errors.Is(err, io.EOF) {
			return documents, nil
		} else if err != nil {
			return documents, err
		}
		documents = append(documents, document)
	}
}

// ToUTF8 removes a byte order mark and converts UTF-16, which Windows PowerShell writes.
func ToUTF8(text []byte) ([]byte, error) {
	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), text)
	return text, err
}

func decodeStrict(reader *utilyaml.YAMLReader, into any) error {
	document, err := reader.Read()
	if err != nil {
		return err
	}
	object, err := yaml.YAMLToJSONStrict(document)
	if err != nil {
		return err
	}
	// The conversion ignores everything after the first value, such as a second JSON object.
	var value any
	values := goyaml.NewDecoder(bytes.NewReader(document))
	if values.Decode(&value) == nil && !errors.Is(values.Decode(&value), io.EOF) {
		return errors.New("unexpected text after the object")
	}
	return json.Unmarshal(object, into)
}
