package audit

import (
	"fmt"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A Period is a UTC month, day or hour. End is exclusive.
type Period struct {
	Granularity charge.Granularity
	Start, End  time.Time
}

func (p Period) isHour() bool { return p.Granularity == charge.Hour }

// ParsePeriod reads a month such as 2026-04, a day such as 2026-04-01, or an hour
// such as 2026-04-01T10 or 2026-04-01T10:00:00Z. An hour may also be written as
// psql prints it. Without an offset it is in UTC.
func ParsePeriod(text string) (Period, error) {
	normalized := strings.Replace(strings.TrimSuffix(strings.ToUpper(strings.TrimSpace(text)), " UTC"), " ", "T", 1)
	for _, form := range []struct {
		layout      string
		granularity charge.Granularity
	}{
		{"2006-01", charge.Month},
		{time.DateOnly, charge.Day},
		{"2006-01-02T15", charge.Hour},
		{"2006-01-02T15:04Z07:00", charge.Hour},
		{"2006-01-02T15Z07", charge.Hour},
		{"2006-01-02T15:04", charge.Hour},
		{"2006-01-02T15:04Z07", charge.Hour},
		{"2006-01-02T15:04:05", charge.Hour},
		{"2006-01-02T15:04:05Z07", charge.Hour},
		{"2006-01-02T15:04:05Z0700", charge.Hour},
		{"2006-01-02T15:04:05 Z0700", charge.Hour},
		{time.RFC3339, charge.Hour},
	} {
		t, err := time.Parse(form.layout, normalized)
		if err != nil {
			continue
		}
		if form.granularity == charge.Hour && !hour.Of(t).Equal(t) {
			return Period{}, fmt.Errorf("cannot use %q: an hour begins at minute 0", text)
		}
		start, end := form.granularity.Span(t)
		if year := start.Year(); year < 0 || year > 9999 { // An offset moved it beyond what RFC 3339 can express.
			return Period{}, fmt.Errorf("cannot use %q: in UTC, its year must be between 0000 and 9999", text)
		}
		return Period{Granularity: form.granularity, Start: start, End: end}, nil
	}
	return Period{}, fmt.Errorf("cannot read %q as a month (2026-04), a day (2026-04-01) or an hour (2026-04-01T10)", text)
}

// ParseSource validates a charge source. The empty string selects all sources.
func ParseSource(text string) (meter.Name, error) {
	if text != "" && !meter.Name(text).Valid() {
		return "", fmt.Errorf("cannot explain %q: SOURCE must be one of %v, a CustomMeter or METER/CLASS", text, meter.Sources())
	}
	return meter.Name(text), nil
}
