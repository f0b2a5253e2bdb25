package store

import (
	"math/bits"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// MonthHours are the hours in which a stored sum has a row. The Bytes of a scanned value are
// valid only until the next row.
type MonthHours struct {
	Month time.Time
	Hours pgtype.Bits
}

func (m *MonthHours) at(i int) time.Time { return m.Month.Add(time.Duration(i) * hour.Length) }

// Has reports whether the hour of t is included.
func (m *MonthHours) Has(t time.Time) bool {
	i := int(t.Sub(m.Month) / hour.Length)
	return !t.Before(m.Month) && i < int(m.Hours.Len) && m.Hours.Bytes[i/8]&(0x80>>(i%8)) != 0
}

// HasDay reports whether any hour of a day is included. The first day is 0.
func (m *MonthHours) HasDay(day int) bool { return [3]byte(m.Hours.Bytes[3*day:]) != [3]byte{} }

func (m *MonthHours) firstHour() time.Time {
	for i, b := range m.Hours.Bytes {
		if b != 0 {
			return m.at(8*i + bits.LeadingZeros8(b))
		}
	}
	return m.Month
}

// LastHour returns the last included hour, or the start of the month if there is none.
func (m *MonthHours) LastHour() time.Time {
	for i, b := range slices.Backward(m.Hours.Bytes) {
		if b != 0 {
			return m.at(8*i + 7 - bits.TrailingZeros8(b))
		}
	}
	return m.Month
}

func (m *MonthHours) count() (n int) {
	for _, b := range m.Hours.Bytes {
		n += bits.OnesCount8(b)
	}
	return n
}
