package cloudimport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/provider-finops/provider-finops/internal/billing/focusfile"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

var (
	at      = billingtest.At
	january = bill.MonthNamed("2027-01")
)

// csvOf writes rows of the form "day resource amount", optionally followed by another billing
// month. The resource is also the namespace.
func csvOf(rows ...string) string {
	var text strings.Builder
	text.WriteString("BillingPeriodStart,ChargePeriodStart,ChargePeriodEnd,ServiceName,BillingCurrency,BilledCost,EffectiveCost,ResourceId,Tags\n")
	for _, row := range rows {
		f := append(strings.Fields(row), row[:len("2027-01")])
		fmt.Fprintf(&text, "%s-01,%s,%sT12:00Z,RDS,USD,%s,1000,%s,\"{\"\"namespace\"\": \"\"%[5]s\"\"}\"\n", f[3], f[0], f[0], f[2], f[1])
	}
	return text.String()
}

// A memFile has its content as its version.
func memFile(name, modified, content string) File {
	return File{Name: name, Modified: at(modified), Size: int64(len(content)), Version: content}
}

func openMem(_ context.Context, f File) (io.ReadCloser, error) {
	return io.NopCloser(strings.NewReader(f.Version)), nil
}

func want(t *testing.T, got []string, want ...string) {
	t.Helper()
	if diff := gocmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

type fixture struct {
	*billingtest.DB

	t      *testing.T
	db     Store
	config Config
	force  bool
	now    time.Time
}

func newFixture(t *testing.T) *fixture {
	db := billingtest.New(t)
	return &fixture{DB: db, t: t, db: Store{Pool: db.Pool, ClusterID: db.Store.ClusterID}, config: Config{Name: "aws"}, now: at("2027-06")}
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) read(modified string, rows ...string) (exports []*Export) {
	f.t.Helper()
	source, err := f.db.Source(f.t.Context(), f.config.Name)
	if !errors.Is(err, store.ErrNotFound) {
		f.must(err)
	}
	scan := &Scan{Open: openMem, Options: focusfile.Options{Settings: f.config.Settings, ByMonth: source.Closed}}
	for found := range scan.Exports(f.t.Context(), []File{memFile("bill.csv", modified, csvOf(rows...))}) {
		f.must(found.Err)
		exports = append(exports, found.Export)
	}
	return exports
}

func (f *fixture) store(exports []*Export) ([]Outcome, error) {
	return f.db.Import(f.t.Context(), Import{Config: f.config, Exports: exports, Now: f.now, Force: f.force})
}

// put imports a file, and returns the result and the cause for its first month.
func (f *fixture) put(modified string, rows ...string) string {
	f.t.Helper()
	outcomes, err := f.store(f.read(modified, rows...))
	if partial, ok := errors.AsType[*PartialError](err); ok {
		return "refused " + partial.Cause
	}
	f.must(err)
	return strings.TrimSpace(string(outcomes[0].Result) + " " + outcomes[0].Cause)
}

func (f *fixture) column(sql string) []string {
	f.t.Helper()
	all, err := postgres.All[string](f.t.Context(), f.Pool, postgres.NewQuery("", sql))
	f.must(err)
	return all
}

// deliveries returns "source month total rates" for each.
func (f *fixture) deliveries() []string {
	return f.column(`SELECT concat_ws(' ', source, to_char(period AT TIME ZONE 'UTC', 'YYYY-MM'),
		(SELECT coalesce(sum(amount), 0) FROM cloud_costs WHERE delivery_id = d.id), exchange_rates ->> 'USD') FROM cloud_deliveries AS d ORDER BY 1`)
}

func (f *fixture) ids() string {
	return strings.Join(f.column("SELECT id::text FROM cloud_deliveries ORDER BY source, period"), " ")
}

func (f *fixture) closeMonth(month bill.Month) {
	tx, err := f.Pool.Begin(f.t.Context())
	f.must(err)
	f.must(cmp.Or(postgres.AddClosing(f.t.Context(), tx, f.db.ClusterID, postgres.Closing{Month: month, ClosedAt: f.now, Issuer: "Platform", Waived: []bill.Blocker{}}), tx.Commit(f.t.Context())))
}

func totals(b focusfile.Bill) (all []string) {
	for _, month := range slices.Sorted(maps.Keys(b)) {
		var sum focusfile.Sum
		for _, s := range b[month].Sums {
			sum.Amount = sum.Amount.Add(s.Amount)
		}
		all = append(all, fmt.Sprint(month, "=", sum.Amount))
	}
	return all
}
