package ocm

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
)

const (
	// MaxDocumentBytes limits a descriptor or a manifest.
	MaxDocumentBytes = 4 << 20

	maxDepth = 100
	// maxValues bounds memory: a two-byte value takes over 100 bytes once parsed.
	maxValues = 100_000
)

var (
	errTooLong = fmt.Errorf("exceeds the limit of %d bytes", MaxDocumentBytes)
	errTooDeep = fmt.Errorf("nesting exceeds the limit of %d levels", maxDepth)
	errTooMany = fmt.Errorf("exceeds the limit of %d values", maxValues)
)

func unmarshalDocument(data []byte, into any) (err error) {
	if len(data) > MaxDocumentBytes {
		return errTooLong
	}
	if !json.Valid(data) {
		if data, err = yamlToJSON(data); err != nil {
			return err
		}
	}
	return unmarshalJSON(data, into)
}

// unmarshalJSON is json.Unmarshal with limits. It rejects duplicate keys, on which
// parsers disagree.
func unmarshalJSON(data []byte, into any) error {
	if !json.Valid(data) {
		return errors.New("invalid JSON")
	}
	checker := jsonChecker{decoder: newDecoder(data)}
	if err := checker.value(1); err != nil {
		return err
	}
	return newDecoder(data).Decode(into)
}

func newDecoder(data []byte) *json.Decoder {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	return decoder
}

type jsonChecker struct {
	decoder *json.Decoder
	values  int
}

func (c *jsonChecker) value(depth int) error {
	c.values++
	if c.values > maxValues {
		return errTooMany
	}
	token, err := c.decoder.Token()
	opening, nested := token.(json.Delim)
	if !nested {
		return err
	}
	if depth > maxDepth {
		return errTooDeep
	}
	keys := map[json.Token]bool{}
	for c.decoder.More() {
		if opening == '{' {
			key, err := c.decoder.Token()
			if err != nil {
				return err
			}
			if keys[key] {
				return fmt.Errorf("duplicate key %.128q", key)
			}
			keys[key] = true
		}
		if err := c.value(depth + 1); err != nil {
			return err
		}
	}
	_, err = c.decoder.Token()
	return err
}
