package artifact

import (
	"bytes"
	"encoding/json"
)

// JSON returns the canonical encoding of a value: sorted keys, no white space and no
// HTML escaping. Numbers take the form in which the Kubernetes API server stores
// them, such as 1 for 1.0, so the encoding is the same after a round trip through it.
func JSON(value any) ([]byte, error) {
	data, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	var tree any
	if err := DecodeJSON(data, &tree); err != nil {
		return nil, err
	}
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(normalizeNumbers(tree)); err != nil {
		return nil, err
	}
	return bytes.TrimSuffix(out.Bytes(), []byte("\n")), nil
}

// DecodeJSON decodes numbers as json.Number, which keeps large integers exact.
func DecodeJSON(data []byte, into any) error {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	return decoder.Decode(into)
}

func normalizeNumbers(value any) any {
	switch value := value.(type) {
	case Object:
		for key, field := range value {
			value[key] = normalizeNumbers(field)
		}
	case []any:
		for i, item := range value {
			value[i] = normalizeNumbers(item)
		}
	case json.Number:
		if integer, err := value.Int64(); err == nil {
			return integer
		}
		float, _ := value.Float64() // An overflow gives infinity, which the encoder rejects.
		if float == 0 {
			return 0 // Also for -0.0.
		}
		return float
	}
	return value
}
