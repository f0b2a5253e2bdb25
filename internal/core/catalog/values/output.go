package values

import (
	"errors"
	"fmt"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
)

// CheckOutput returns an error unless the output of a template is empty, or one YAML
// mapping without duplicate keys.
func CheckOutput(output string) error {
	value, err := ocm.DecodeValue([]byte(output))
	if err != nil {
		return fmt.Errorf("the output is not valid YAML: %w", err)
	}
	if _, mapping := value.(map[string]any); value != nil && !mapping {
		return errors.New("the output must be a YAML mapping, as in values.yaml")
	}
	return nil
}
