package postgres_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// Each distinct combination of currency and rates is stored once. want is the row's ID.
func TestStorePriceBook(t *testing.T) {
	pool := pgtest.Database(t).Pool
	book := func(currency string, tariff pricing.ParsedRates) postgres.PriceBook {
		return postgres.PriceBook{Namespace: "finops", Name: "tariff", UID: uidA, Generation: 1, Prices: pricing.Prices{Currency: currency, Rates: tariff}}
	}

	for _, step := range []struct {
		reason string
		book   postgres.PriceBook
		want   int64
	}{
		{"A new PriceBook adds a row.", book("EUR", pricing.ParsedRates{pricing.FieldCPUHour: 31000}), 1},
		{"An unchanged PriceBook reuses its row.", book("EUR", pricing.ParsedRates{pricing.FieldCPUHour: 31000}), 1},
		{"Changed rates add a row.", book("EUR", pricing.ParsedRates{pricing.FieldCPUHour: 32000}), 2},
		{"An explicit zero differs from an unset rate.", book("EUR", pricing.ParsedRates{pricing.FieldCPUHour: 32000, pricing.FieldPVGbHour: 0}), 3},
		{"A changed currency adds a row.", book("USD", pricing.ParsedRates{pricing.FieldCPUHour: 31000}), 4},
		{"Reverted rates reuse the earlier row.", book("EUR", pricing.ParsedRates{pricing.FieldCPUHour: 31000}), 1},
	} {
		got, err := postgres.StorePriceBook(t.Context(), pool, cluster, step.book, allocationHour.Add(time.Minute))
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(postgres.PriceBookRow{ID: step.want, Currency: step.book.Currency}, got); diff != "" {
			t.Fatalf("%s\n-want, +got:\n%s", step.reason, diff)
		}
	}

	want := []string{"31000|-", "32000|-", "32000|0", "31000|-"}
	got := queryStrings(t, pool, "SELECT concat_ws('|', cpu_hour_micros, coalesce(pv_gb_hour_micros::text, '-')) FROM pricebooks ORDER BY id")
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestLastPriceBook(t *testing.T) {
	pool := pgtest.Database(t).Pool
	if last, err := postgres.LastPriceBook(t.Context(), pool, cluster, uidA); last != nil || err != nil {
		t.Errorf("LastPriceBook() before any store = %v, %v, want nil, nil", last, err)
	}

	for _, cpu := range []money.Micros{1, 2} {
		b := postgres.PriceBook{Namespace: "finops", Name: "tariff", UID: uidA, Prices: pricing.Prices{Currency: "EUR", Rates: pricing.ParsedRates{}}}
		b.Rates[pricing.FieldCPUHour] = cpu
		if _, err := postgres.StorePriceBook(t.Context(), pool, cluster, b, allocationHour); err != nil {
			t.Fatal(err)
		}
	}
	// Reverting the rates makes the first row current again.
	first := postgres.PriceBook{Namespace: "finops", Name: "tariff", UID: uidA, Prices: pricing.Prices{Currency: "EUR", Rates: pricing.ParsedRates{pricing.FieldCPUHour: 1}}}
	for range 2 {
		if _, err := postgres.StorePriceBook(t.Context(), pool, cluster, first, allocationHour); err != nil {
			t.Fatal(err)
		}
		back, err := postgres.LastPriceBook(t.Context(), pool, cluster, uidA)
		if diff := cmp.Diff(&postgres.PriceBookRow{ID: 1, Currency: "EUR"}, back.At(allocationHour)); diff != "" || err != nil {
			t.Errorf("reverted rates: %v; -want, +got:\n%s", err, diff)
		}
	}
	other := postgres.PriceBook{Namespace: "finops", Name: "tariff", UID: uidA, Prices: pricing.Prices{Currency: "EUR", Rates: pricing.ParsedRates{pricing.FieldCPUHour: 2}}}
	if _, err := postgres.StorePriceBook(t.Context(), pool, cluster, other, allocationHour); err != nil {
		t.Fatal(err)
	}
	got, err := postgres.LastPriceBook(t.Context(), pool, cluster, uidA)
	if diff := cmp.Diff(&postgres.PriceBookRow{ID: 2, Currency: "EUR"}, got.At(allocationHour)); diff != "" || err != nil {
		t.Errorf("%v; -want, +got:\n%s", err, diff)
	}
}
