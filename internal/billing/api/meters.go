package api

import (
	"context"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// meterDescriptions is the part of a response that describes the custom meters in it.
type meterDescriptions struct {
	CustomMeters []meter.Custom `json:"customMeters,omitempty"`
}

// A meterSet collects the custom meters that a response names.
type meterSet map[meter.Name]bool

// add ignores the fee, built-in meters and classes.
func (s meterSet) add(source string) {
	if name := meter.Name(source).Meter(); !s[name] && name.Custom() {
		s[name] = true
	}
}

// describe reads nothing if s is empty.
func (s meterSet) describe(ctx context.Context, from Database) (d meterDescriptions, _ error) {
	if len(s) == 0 {
		return d, nil
	}
	catalog, err := from.customMeters(ctx)
	if err != nil {
		return d, err
	}
	for _, name := range slices.Sorted(maps.Keys(s)) {
		if m, known := catalog[name]; known {
			d.CustomMeters = append(d.CustomMeters, m)
		}
	}
	return d, nil
}

func (d Database) customMeters(ctx context.Context) (meter.Catalog, error) {
	return read(ctx, d, func(s *store.Snapshot) (meter.Catalog, error) { return s.CustomMeters(ctx) })
}

// parseSource checks the form of a source. Only checkSource knows which custom meters exist.
func parseSource(text string) (meter.Name, error) {
	if source := meter.Name(text); source.Valid() {
		return source, nil
	}
	return oneOf(meter.Sources()...)(text)
}

// checkSource rejects the parameter "meter" if it names a custom meter that the scope is
// not charged for. The error does not tell whether that meter exists.
func (p *parameters) checkSource(ctx context.Context, from Database, source meter.Name) error {
	if !source.Custom() {
		return nil
	}
	catalog, err := from.customMeters(ctx)
	if err != nil {
		return err
	}
	if _, err := oneOf(catalog.Names()...)(string(source.Meter())); err != nil {
		p.reject("meter", err.Error())
	}
	return p.err()
}
