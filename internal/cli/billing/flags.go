package billing

import (
	"strings"

	"github.com/spf13/pflag"
)

// A foldedString is a string flag that ignores case: it converts its value to the case in
// which it is stored.
type foldedString struct {
	value *string
	fold  func(string) string
}

func lowercase(value *string) pflag.Value { return foldedString{value, strings.ToLower} }
func uppercase(value *string) pflag.Value { return foldedString{value, strings.ToUpper} }

func (f foldedString) String() string { return *f.value }
func (foldedString) Type() string     { return "string" }

func (f foldedString) Set(text string) error {
	*f.value = f.fold(strings.TrimSpace(text))
	return nil
}
