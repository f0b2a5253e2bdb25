package audit_test

import (
	"io"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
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

// Verify splits its total by currency; XXX means none. The fixture has fees of 30 and 40
// EUR, and a CPU charge of 37,438 micros (millionths), of which PriceBook 1 priced
// 11,883.
func TestVerifyNamesCurrencies(t *testing.T) {
	for change, want := range map[string]string{
		"": "",
		"UPDATE pricebooks SET currency = 'USD' WHERE id = 1":                            "70025555 micros in EUR, 11883 micros in USD.\n",
		"UPDATE subscription_charges SET currency = NULL WHERE amount_micros = 30000000": "40037438 micros in EUR, 30000000 micros in XXX.\n",
	} {
		db, settings := newFixture(t)
		db.Run(t, "ALTER TABLE pricebooks DISABLE TRIGGER USER; ALTER TABLE subscription_charges DISABLE TRIGGER USER;"+change)
		got, err := audit.Verify(t.Context(), settings, audit.Request{}, io.Discard)
		if _, parts, _ := strings.Cut(got.CurrencyNote(), ": "); err != nil || parts != want || got.Amount.String() != "70037438" {
			t.Errorf("%s: got %q of %s micros, %v; want %q", change, parts, got.Amount, err, want)
		}
	}
}
