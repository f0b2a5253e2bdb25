package postgres_test

import (
	"errors"
	"fmt"
	"iter"
	"math/big"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// storeCharges stores a batch as a charge run does and returns the row counts.
func storeCharges(t *testing.T, pool *pgxpool.Pool, hours postgres.Hours, charges []postgres.Charge, windows []postgres.ChargedWindow) (written, deleted int64) {
	t.Helper()
	conn, err := pool.Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = conn.Conn().Close(t.Context()) // Drops the temporary tables.
		conn.Release()
	}()
	if err := postgres.PrepareCharges(t.Context(), conn); err != nil {
		t.Fatal(err)
	}
	err = pgx.BeginFunc(t.Context(), conn, func(tx pgx.Tx) error {
		if _, err := postgres.StageCharges(t.Context(), tx, chargeSeq(charges)); err != nil {
			return err
		}
		if err := postgres.StageWindows(t.Context(), tx, slices.Values(windows)); err != nil {
			return err
		}
		if deleted, err = postgres.DeleteVanishedCharges(t.Context(), tx, billingCluster, hours); err != nil {
			return err
		}
		if written, err = postgres.MergeCharges(t.Context(), tx, billingCluster, hours, chargeHour); err != nil {
			return err
		}
		return postgres.AdvanceWatermarks(t.Context(), tx, billingCluster, chargeHour)
	})
	if err != nil {
		t.Fatal(err)
	}
	return written, deleted
}

func chargeSeq(charges []postgres.Charge) iter.Seq2[postgres.Charge, error] {
	return func(yield func(postgres.Charge, error) bool) {
		for _, c := range charges {
			if !yield(c, nil) {
				return
			}
		}
	}
}

// dumpCharges formats all charges, without their creation and update times.
func dumpCharges(t *testing.T, pool *pgxpool.Pool) []string {
	t.Helper()
	rows, err := pool.Query(t.Context(), `
		SELECT format('%s %s %s amount=%s quantity=%s price=%s book=%s currency=%s final=%s details=%s',
		              subscription_uid, to_char(window_start AT TIME ZONE 'UTC', 'HH24'), charge_source, amount_micros,
		              quantity, unit_price_micros, pricebook_id, currency, finalized, details)
		  FROM subscription_charges
		 ORDER BY subscription_uid, window_start, charge_source`)
	if err != nil {
		t.Fatal(err)
	}
	lines, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	return lines
}

// seedVersions stores the Offering and Subscription versions that charges reference.
func seedVersions(t *testing.T, pool *pgxpool.Pool, subscriptions ...string) (offering int64, versions map[string]int64) {
	t.Helper()
	object := func(uid, name string) postgres.Object {
		return postgres.Object{Namespace: "red", Name: name, UID: uid, Generation: 1, Spec: []byte(`{}`)}
	}
	stored, err := postgres.StoreOfferings(t.Context(), pool, billingCluster, chargeHour, postgres.Offering{Object: object(uuid.NewString(), "offering")})
	if err != nil {
		t.Fatal(err)
	}
	versions = map[string]int64{}
	for i, uid := range subscriptions {
		v, err := postgres.StoreSubscriptions(t.Context(), pool, billingCluster, chargeHour, postgres.Subscription{
			Object: object(uid, fmt.Sprintf("subscription-%d", i)), OfferingNamespace: "red", OfferingName: "offering",
		})
		if err != nil {
			t.Fatal(err)
		}
		versions[uid] = v[0].ID
	}
	return stored[0].ID, versions
}

const (
	firstUID  = "11111111-1111-1111-1111-111111111111"
	secondUID = "22222222-2222-2222-2222-222222222222"
)

// TestChargesAreMerged stores successive batches. Provisional rows follow the latest
// batch, final rows never change, and the watermark (latest final hour) only advances.
func TestChargesAreMerged(t *testing.T) {
	db := pgtest.Database(t)
	if _, err := postgres.EnsureMonths(t.Context(), db.Pool, chargeHour, chargeHour); err != nil {
		t.Fatal(err)
	}
	offering, versions := seedVersions(t, db.Pool, firstUID, secondUID)
	charge := func(uid string, hour int, source meter.Name, amount money.Micros, final bool) postgres.Charge {
		return postgres.Charge{
			UID: uid, OfferingVersionID: offering, SubscriptionVersionID: versions[uid],
			Row: charge.Row{
				Window: chargeHour.Add(time.Duration(hour) * time.Hour), Source: source, Amount: amount,
				Quantity: big.NewRat(3, 2), Currency: "EUR", Finalized: final, Details: charge.Details{CloseOut: true},
			},
		}
	}
	line := func(uid string, hour int, source string, amount int64, final string) string {
		return fmt.Sprintf(`%s %d %s amount=%d quantity=1.500000000000 price= book= currency=EUR final=%s details={"closeOut": true}`, uid, 12+hour, source, amount, final)
	}
	window := func(uid string, hour int, through int) postgres.ChargedWindow {
		w := postgres.ChargedWindow{SubscriptionUID: uid, First: chargeHour.Add(time.Duration(hour) * time.Hour)}
		if through >= 0 {
			w.FinalizedThrough = chargeHour.Add(time.Duration(through) * time.Hour)
		}
		return w
	}
	hours := postgres.Hours{First: chargeHour, End: chargeHour.Add(3 * time.Hour)}

	type want struct {
		written, deleted int64
		rows             []string
	}
	steps := []struct {
		reason  string
		charges []postgres.Charge
		windows []postgres.ChargedWindow
		want    want
	}{
		{
			reason: "New rows are written.",
			charges: []postgres.Charge{
				charge(firstUID, 0, "subscription", 1, true), charge(firstUID, 1, "subscription", 2, false),
				charge(firstUID, 1, "cpuHour", 3, false), charge(secondUID, 0, "subscription", 4, false),
			},
			windows: []postgres.ChargedWindow{window(firstUID, 0, 0), window(secondUID, 0, -1)},
			want: want{written: 4, rows: []string{
				line(firstUID, 0, "subscription", 1, "t"), line(firstUID, 1, "cpuHour", 3, "f"),
				line(firstUID, 1, "subscription", 2, "f"), line(secondUID, 0, "subscription", 4, "f"),
			}},
		},
		{
			reason: "Unchanged and final rows are not written.",
			charges: []postgres.Charge{
				charge(firstUID, 0, "subscription", 99, false), charge(firstUID, 1, "subscription", 2, false),
				charge(firstUID, 1, "cpuHour", 3, false), charge(secondUID, 0, "subscription", 4, false),
			},
			windows: []postgres.ChargedWindow{window(firstUID, 0, 0), window(secondUID, 0, -1)},
			want: want{rows: []string{
				line(firstUID, 0, "subscription", 1, "t"), line(firstUID, 1, "cpuHour", 3, "f"),
				line(firstUID, 1, "subscription", 2, "f"), line(secondUID, 0, "subscription", 4, "f"),
			}},
		},
		{
			reason:  "A provisional row missing from the batch is deleted, unless its Subscription has no staged window.",
			charges: []postgres.Charge{charge(firstUID, 1, "subscription", 5, true)},
			windows: []postgres.ChargedWindow{window(firstUID, 1, 1)},
			want: want{written: 1, deleted: 1, rows: []string{
				line(firstUID, 0, "subscription", 1, "t"), line(firstUID, 1, "subscription", 5, "t"), line(secondUID, 0, "subscription", 4, "f"),
			}},
		},
		{
			reason:  "Rows before a Subscription's staged window are kept.",
			windows: []postgres.ChargedWindow{window(secondUID, 1, -1)},
			want: want{rows: []string{
				line(firstUID, 0, "subscription", 1, "t"), line(firstUID, 1, "subscription", 5, "t"), line(secondUID, 0, "subscription", 4, "f"),
			}},
		},
	}
	for _, step := range steps {
		written, deleted := storeCharges(t, db.Pool, hours, step.charges, step.windows)
		got := want{written: written, deleted: deleted, rows: dumpCharges(t, db.Pool)}
		if diff := cmp.Diff(step.want, got, cmp.AllowUnexported(want{})); diff != "" {
			t.Errorf("%s\n-want, +got:\n%s", step.reason, diff)
		}
	}

	got, err := postgres.Watermarks(t.Context(), db.Pool, billingCluster, []string{firstUID, secondUID})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(map[string]time.Time{firstUID: chargeHour.Add(time.Hour)}, got); diff != "" {
		t.Errorf("Watermarks(): -want, +got:\n%s", diff)
	}
	storeCharges(t, db.Pool, hours, nil, []postgres.ChargedWindow{window(firstUID, 3, 0)})
	if got, err = postgres.Watermarks(t.Context(), db.Pool, billingCluster, []string{firstUID}); err != nil || !got[firstUID].Equal(chargeHour.Add(time.Hour)) {
		t.Errorf("watermark after staging an older one: want %s, got %v, %v", chargeHour.Add(time.Hour), got, err)
	}
}

// The amounts are powers of ten, so each digit of a total shows whether a row was
// included.
func TestSummaries(t *testing.T) {
	db := pgtest.Database(t)
	monthStart := time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)
	monthEnd := monthStart.AddDate(0, 1, 0)
	if _, err := postgres.EnsureMonths(t.Context(), db.Pool, monthStart.Add(-time.Hour), monthEnd); err != nil {
		t.Fatal(err)
	}
	offering, versions := seedVersions(t, db.Pool, firstUID, secondUID)
	charge := func(uid string, at time.Time, amount int64, currency string) postgres.Charge {
		return postgres.Charge{
			UID: uid, OfferingVersionID: offering, SubscriptionVersionID: versions[uid],
			Row: charge.Row{Window: at, Source: "subscription", Amount: money.Micros(amount), Currency: currency, Finalized: true},
		}
	}
	const large = int64(9_000_000_000_000_000_000)
	storeCharges(t, db.Pool, postgres.Hours{First: monthStart.Add(-time.Hour), End: monthEnd.Add(time.Hour)}, []postgres.Charge{
		charge(firstUID, monthStart.Add(-time.Hour), 1, "USD"), // The month before.
		charge(firstUID, monthStart, 10, "EUR"),
		charge(firstUID, chargeHour.Truncate(24*time.Hour), 100, "EUR"),
		charge(firstUID, chargeHour, 1000, "EUR"),
		charge(firstUID, monthEnd.Add(-time.Hour), 10000, "EUR"), // A future close-out charge counts in the month of its window.
		charge(firstUID, monthEnd, 100000, "USD"),
		charge(secondUID, chargeHour, large, ""),
		charge(secondUID, chargeHour.Add(time.Hour), large, "CHF"),
	}, nil)

	var got []string
	for s, err := range postgres.Summaries(t.Context(), db.Pool, postgres.SummaryQuery{ClusterID: billingCluster, Hour: chargeHour}) {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, fmt.Sprintf("%s %s %s %s %s %q %q %t", s.UID, s.Source, s.Hour, s.Day, s.Month, s.FirstCurrency, s.LastCurrency, s.SomeWithoutCurrency))
	}
	want := []string{
		firstUID + ` subscription 1000 1100 11110 "EUR" "EUR" false`,
		secondUID + ` subscription 9000000000000000000 18000000000000000000 18000000000000000000 "CHF" "CHF" true`,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("Summaries: -want, +got:\n%s", diff)
	}
}

// An error in the middle of a batch must reach the caller and leave the connection
// usable.
func TestStageChargesReturnsSourceError(t *testing.T) {
	db := pgtest.Database(t)
	conn, err := db.Pool.Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Release()
	if err := postgres.PrepareCharges(t.Context(), conn); err != nil {
		t.Fatal(err)
	}
	broken := errors.New("injected source error")
	_, err = postgres.StageCharges(t.Context(), conn, func(yield func(postgres.Charge, error) bool) {
		if yield(postgres.Charge{UID: firstUID, Row: charge.Row{Window: chargeHour, Source: "subscription"}}, nil) {
			yield(postgres.Charge{}, broken)
		}
	})
	if err == nil || !strings.Contains(err.Error(), broken.Error()) {
		t.Errorf("StageCharges: want %v, got %v", broken, err)
	}
	if _, err := conn.Exec(t.Context(), "SELECT 1"); err != nil {
		t.Errorf("cannot use the connection after an aborted COPY: %v", err)
	}
}
