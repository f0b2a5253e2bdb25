package rerating

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// KeepsExample reports whether an example rate still applies to a source in an hour that
// stored has priced.
func (s Stack) KeepsExample(hour time.Time, source meter.Name, stored charge.PriceBook) bool {
	if source.Custom() {
		return s.CustomBook(hour, source, stored).Example
	}
	_, replaced := s.Rate(hour, source)
	return stored.Example && !replaced
}
