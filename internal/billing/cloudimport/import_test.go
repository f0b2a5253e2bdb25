package cloudimport

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/focusfile"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

func TestOnlyANewerExportReplaces(t *testing.T) {
	f := newFixture(t)
	first := []string{"2027-01-31 a 1", "2027-01-10 b 2", "2027-01-11 c 4"}
	second := []string{"2027-01-31 a 1", "2027-01-10 b 2", "2027-01-11 c 8"}
	for _, step := range []struct {
		reason, modified string
		rows             []string
		force            bool
		result, total    string
	}{
		{"The first.", "2027-02-02", first, false, "imported", "7"},
		{"A copy.", "2027-02-20", first, false, "unchanged", "7"},
		{"A correction that is older than that copy.", "2027-02-05", second, false, "imported", "11"},
		{"The first, downloaded again.", "2027-02-21", first, false, "ignored it was imported before", "11"},
		{"An unknown earlier file, copied later.", "2027-02-21", []string{"2027-01-10 b 3", "2027-01-11 c 3", "2027-01-12 c 3"}, false, "refused its usage ends at 2027-01-12", "11"},
		{"Truncated at the end of a row.", "2027-02-21", second[:2], false, "refused it has 2 rows, and the stored export has 3", "11"},
		{"An unknown earlier version.", "2027-02-03", append(second[:2:2], "2027-01-11 c 5"), false, "ignored it was written at 2027-02-03", "11"},
		{"A person knows better.", "2027-02-21", second[:2], true, "imported", "3"},
	} {
		before := f.ids()
		f.force = step.force
		got := f.put(step.modified, step.rows...)
		if !strings.HasPrefix(got, step.result) || (f.ids() != before) != (got == "imported") {
			t.Errorf("%s Got %q, want %q; the ids went from %s to %s", step.reason, got, step.result, before, f.ids())
		}
		want(t, f.deliveries(), "aws 2027-01 "+step.total)
	}
}

func TestStrayRowsCountOnce(t *testing.T) {
	f := newFixture(t)
	february := []string{"2027-02-01 a 100", "2027-02-02 a 100", "2027-02-03 a 100", "2027-01-20 late 2"}
	f.put("2027-02-04", february...)
	want(t, f.deliveries(), "aws 2027-01 2", "aws 2027-02 300")
	f.put("2027-02-05", "2027-01-31 a 10")
	want(t, f.deliveries(), "aws 2027-01 12", "aws 2027-02 300")

	if got := f.put("2027-02-06", february[:3]...); !strings.Contains(got, "it has 3 rows, and the stored export has 4") {
		t.Errorf("a file that is cut before its stray row: got %q", got)
	}
	januaryID := strings.Fields(f.ids())[0]
	f.put("2027-02-06", append(february, "2027-02-04 a 100")...)
	want(t, strings.Fields(f.ids())[:1], januaryID)

	// The cloud moves the row into the month's own export.
	moved := []string{"2027-01-31 a 10", "2027-01-20 late 2"}
	f.put("2027-02-07", moved...)
	want(t, f.deliveries(), "aws 2027-01 12", "aws 2027-02 400")
	if costs := Deliveries("aws", slices.Concat(f.read("2027-02", moved...), f.read("2027-02", february...)), nil)[january].Costs; len(costs) != 2 {
		t.Errorf("a dry run has %v, want each row once", costs)
	}
	_, err := f.db.Remove(t.Context(), "aws", january.Next(), f.now)
	f.must(err)
	want(t, f.deliveries(), "aws 2027-01 12", "aws 2027-02 0")
}

func usd(rate string, from bill.Month) Rate {
	r, _ := decimal.Parse(rate)
	return Rate{Currency: "USD", Rate: r, From: from}
}

func TestAClosedMonthKeepsItsSettingsAndRates(t *testing.T) {
	f := newFixture(t)
	setRates := func(rates ...Rate) string {
		f.config.Rates = rates
		changed, err := f.db.Configure(t.Context(), f.config, f.now)
		f.must(err)
		return fmt.Sprint(changed)
	}
	f.put("2027-03-05", "2027-01-31 a 1", "2027-02-28 a 2")
	late := f.read("2027-03-06", "2027-01-31 a 3")
	f.closeMonth(january)
	want(t, []string{setRates(usd("0.9", 0)), setRates(usd("0.8", 0), usd("0.7", january+1)), setRates(usd("0.7", 0))}, "[2027-01 2027-02]", "[2027-02]", "[]")
	want(t, f.deliveries(), "aws 2027-01 1 0.9", "aws 2027-02 2 0.7")

	f.config.Settings.Cost = focusfile.Effective
	f.put("2027-03-06", "2027-01-31 a 3", "2027-02-28 a 2")
	want(t, f.deliveries(), "aws 2027-01 3 0.9", "aws 2027-02 1000 0.7")

	late[0].Options.Settings = f.config.Settings
	if _, err := f.store(late); err == nil || !strings.Contains(err.Error(), "2027-01 was closed with other settings") {
		t.Errorf("a close during the import: got %v", err)
	}

	before := f.ids()
	_, err := f.db.Remove(t.Context(), "aws", january, f.now)
	f.must(err)
	want(t, f.deliveries(), "aws 2027-01 0 0.9", "aws 2027-02 1000 0.7")
	if f.ids() == before {
		t.Error("the removal of a closed month needs a new id")
	}
	f.put("2027-03-05", "2027-01-31 a 1")
	want(t, f.deliveries(), "aws 2027-01 1 0.9", "aws 2027-02 1000 0.7")
}

func TestABillBelongsToOneSource(t *testing.T) {
	f := newFixture(t)
	rows := []string{"2027-01-31 a 1", "2027-02-28 a 2"}
	f.put("2027-03-05", rows...)
	f.config.Name = "copy"
	f.config.Settings.Cost = focusfile.Effective
	_, err := f.store(f.read("2027-03-05", append(rows, "2026-12-31 a 4")...))
	if refusal, ok := errors.AsType[*bill.RefusalError](err); !ok || refusal.Blockers[0].Reason != ReasonDuplicateBill {
		t.Errorf("got %v, want %s", err, ReasonDuplicateBill)
	}
	want(t, f.column("SELECT source FROM cloud_sources UNION SELECT source FROM cloud_export_costs"), "aws")

	f.closeMonth(january)
	f.must(f.db.Retire(t.Context(), "aws", f.now))
	f.config = Config{Name: "renamed"}
	f.put("2027-03-05", rows...)
	f.config.Name = "azure"
	f.put("2027-03-05", "2027-01-31 b 1")
	want(t, f.deliveries(), "aws 2027-01 1", "aws 2027-02 0", "azure 2027-01 1", "renamed 2027-02 2")
}

// Whatever the order of the imports, and however often a file is copied and imported again, the
// database ends with each row of the newest exports once.
func TestImportsInAnyOrder(t *testing.T) {
	type file struct {
		modified string
		rows     []string
	}
	f := newFixture(t)
	for seed := range uint64(8) {
		random := rand.New(rand.NewPCG(seed, 44))
		f.Exec("TRUNCATE cloud_sources, cloud_exports, cloud_export_costs, cloud_deliveries, cloud_costs")
		var files []file
		sums := map[bill.Month]int{}
		for _, month := range []bill.Month{january, january + 1, january + 2} {
			var rows []string
			add := func(day int, billed bill.Month) {
				amount := random.IntN(2000) - 500
				sums[billed] += amount
				rows = append(rows, fmt.Sprintf("%s-%02d r%d %d %s", month, day, len(rows), amount, billed))
			}
			for day := 1; day < 28; day += 1 + random.IntN(12) {
				for range 3 {
					add(day, month)
				}
				if random.IntN(2) == 0 {
					add(day, january+bill.Month(random.IntN(3)))
				}
				files = append(files, file{fmt.Sprintf("%s-%02d", month, day+1), slices.Clone(rows)})
			}
		}
		for _, i := range random.Perm(len(files)) {
			f.put(files[i].modified, files[i].rows...)
		}
		ids := f.ids()
		for _, i := range random.Perm(len(files)) {
			f.put("2027-05", files[i].rows...)
		}
		want(t, append(f.deliveries(), f.ids()),
			fmt.Sprint("aws 2027-01 ", sums[january]), fmt.Sprint("aws 2027-02 ", sums[january+1]), fmt.Sprint("aws 2027-03 ", sums[january+2]), ids)
		if t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
}
