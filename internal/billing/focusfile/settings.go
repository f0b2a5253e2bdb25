package focusfile

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// The values of Settings.Cost.
const (
	Billed    = "Billed"
	Effective = "Effective"
)

// DefaultTag is the default of Settings.NamespaceTag.
const DefaultTag = "namespace"

// Settings say how rows are added up. The zero value has the defaults.
type Settings struct {
	NamespaceTag string      `json:"namespaceTag"`
	Cost         string      `json:"cost"`
	Exclude      []Exclusion `json:"exclude,omitempty"`
}

// An Exclusion selects rows by a column or by a tag, ignoring case.
type Exclusion struct {
	Column string   `json:"column,omitempty"`
	Tag    string   `json:"tag,omitempty"`
	Values []string `json:"values,omitempty"` // If empty, any value of the tag matches.
}

// WithDefaults fills the empty fields.
func (s Settings) WithDefaults() Settings {
	s.NamespaceTag = cmp.Or(s.NamespaceTag, DefaultTag)
	s.Cost = cmp.Or(s.Cost, Billed)
	return s
}

// Equal reports whether both are the same apart from defaults.
func (s Settings) Equal(other Settings) bool { return s.String() == other.String() }

// String describes the settings completely.
func (s Settings) String() string {
	s = s.WithDefaults()
	return fmt.Sprintf("%q %s %q", s.NamespaceTag, s.Cost, s.Exclude)
}

// Validate returns an error that names the first invalid field.
func (s Settings) Validate() error {
	s = s.WithDefaults()
	if s.Cost != Billed && s.Cost != Effective {
		return fmt.Errorf("invalid cost %q: use %s or %s", s.Cost, Billed, Effective)
	}
	if strings.TrimSpace(s.NamespaceTag) == "" {
		return errors.New("namespaceTag is blank: use the key of a tag, such as namespace")
	}
	for i, e := range s.Exclude {
		if (strings.TrimSpace(e.Column) == "") == (strings.TrimSpace(e.Tag) == "") || e.Column != "" && len(e.Values) == 0 {
			return fmt.Errorf("invalid exclude[%d]: set a column with values, or a tag", i)
		}
	}
	return nil
}

func (e Exclusion) matches(value string) bool {
	if len(e.Values) == 0 {
		return value != ""
	}
	return slices.ContainsFunc(e.Values, func(v string) bool { return strings.EqualFold(strings.TrimSpace(v), value) })
}

// Options are the settings of each billing month.
type Options struct {
	Settings Settings
	ByMonth  map[bill.Month]Settings // Replaces Settings in these months.
}

// For returns the settings of a month.
func (o Options) For(month bill.Month) Settings {
	if s, ok := o.ByMonth[month]; ok {
		return s.WithDefaults()
	}
	return o.Settings.WithDefaults()
}

// reads reports whether the settings of any month can need a column.
func (o Options) reads(column string) bool {
	named := func(name string) bool { return columnKey(name) == columnKey(column) }
	excludes := func(e Exclusion) bool { return named(e.Column) }
	for _, s := range o.ByMonth {
		if slices.ContainsFunc(s.Exclude, excludes) {
			return true
		}
	}
	return slices.ContainsFunc(o.Settings.Exclude, excludes) || slices.ContainsFunc(knownColumns, named) || slices.ContainsFunc(identityColumns, named)
}
