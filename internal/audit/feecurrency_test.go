package audit_test

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/audit"
)

// If an Offering sets (pins) the currency of its fee, Verify must report each fee row in
// another currency.
func TestVerifyChecksPinnedFeeCurrency(t *testing.T) {
	// The fixture has two final fee rows in EUR.
	for currency, want := range map[string]int{"EUR": 0, "USD": 2} {
		db, settings := newFixture(t)
		db.Run(t, "ALTER TABLE offerings DISABLE TRIGGER USER")
		db.Run(t, "UPDATE offerings SET spec = jsonb_set(spec, '{pricing,subscriptionFee,currency}', to_jsonb('"+currency+"'::text))")
		var out strings.Builder
		got, err := audit.Verify(t.Context(), settings, audit.Request{}, &out)
		if err != nil {
			t.Fatal(err)
		}
		if got.Differences != int64(want) || strings.Count(out.String(), "subscription: currency is") != want {
			t.Errorf("pinned to %s: want %d differences, got:\n%s", currency, want, &out)
		}
	}
}
