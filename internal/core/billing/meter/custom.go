package meter

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// The limits of custom meters.
const (
	MaxCustom     = 100     // Meters in a cluster.
	MaxSeries     = 100_000 // Series of a meter in one hour.
	MaxClasses    = 200     // Classes of a meter in one hour.
	MaxClassRunes = 128
)

// customName excludes the built-in usage meters, which have capital letters.
var customName = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$`)

// WithClass returns the source of a custom meter's class, such as storage/ssd. Each class
// is a source of its own, because it has its own rate, terms and statement line.
func (n Name) WithClass(class string) Name {
	if class == "" {
		return n
	}
	return n + "/" + Name(class)
}

// Meter returns the name without its class.
func (n Name) Meter() Name {
	name, _, _ := strings.Cut(string(n), "/")
	return Name(name)
}

// Class returns the class, or "" if there is none.
func (n Name) Class() string {
	_, class, _ := strings.Cut(string(n), "/")
	return class
}

// Custom reports whether n has the form of a custom meter, with or without a class.
func (n Name) Custom() bool {
	return !Known(n.Meter()) && customName.MatchString(string(n.Meter()))
}

// Valid reports whether n has the form of a source: the fee, a built-in meter, or a custom
// one with or without a class.
func (n Name) Valid() bool {
	class := n.Class()
	return Known(n) || n.Custom() && n.Meter().WithClass(class) == n &&
		utf8.ValidString(class) && utf8.RuneCountInString(class) <= MaxClassRunes && !strings.ContainsRune(class, 0)
}

// Covers reports whether source is n or, if n has no class, one of its classes.
func (n Name) Covers(source Name) bool { return n == source || n == source.Meter() }

// A Custom describes a CustomMeter.
type Custom struct {
	Name  Name   `json:"name"`
	Title string `json:"displayName,omitempty"`
	Unit  string `json:"unit"`
	Kind  Kind   `json:"type"`
}

// A Kind is how a custom meter is measured.
type Kind string

// The kinds.
const (
	Gauge    Kind = "Gauge"
	Counter  Kind = "Counter"
	Declared Kind = "Declared"
)

// A Catalog holds the custom meters of a cluster by name.
type Catalog map[Name]Custom

// Known reports whether a source is the fee, a built-in meter, or belongs to a custom one.
func (c Catalog) Known(source Name) bool {
	_, custom := c[source.Meter()]
	return custom || Known(source)
}

// Names returns [Sources], followed by the custom meters in alphabetical order.
func (c Catalog) Names() []Name { return append(Sources(), slices.Sorted(maps.Keys(c))...) }

// Lookup is like the function [Lookup], and also describes the sources of custom meters.
func (c Catalog) Lookup(source Name) Definition {
	m, custom := c[source.Meter()]
	if !custom {
		return Lookup(source)
	}
	if m.Title == "" {
		m.Title = string(m.Name)
	}
	return Definition{Name: m.Name, Unit: m.Unit, Title: m.Title, DisplayUnit: m.Unit, Rank: len(table)}
}
