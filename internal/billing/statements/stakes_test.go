package statements_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// newDoubtFixture has a January in which the namespaces a and b use 2 units an hour, at a rate
// of 1.00 and a margin of 50%. That is 2,232.00 each, of which 1% is 22.32.
func newDoubtFixture(t *testing.T) fixture {
	f := newFixture(t)
	f.CustomMeter(meter.Custom{Name: "cpu", Unit: "CoreHours"}, at("2027-01"))
	book := f.CustomBook(`[{"meter": "cpu", "price": "1"}]`)
	for _, namespace := range []string{"a", "b"} {
		s := f.Subscription(subscription{
			Namespace: namespace, Name: "web", Source: namespace, Pricing: `{"customMeters": [{"name": "cpu", "margins": {"factorMilli": 1500}}]}`,
		})
		f.Charge(s, charges{Hour: at("2027-01"), Hours: 744, Meter: "cpu", Quantity: "2", Micros: 3e6, ExactPrice: "1500000", BookID: book})
		f.Watermark(s, at("2027-01-31T23"))
	}
	f.FinalMeterHours("cpu", "2027-01")
	f.Exec("UPDATE custom_meter_hours SET pricebook_id = $1, sum_per_unit = 60, row_count = 3", book)
	f.Exec(`INSERT INTO custom_usage (cluster_id, meter, hour, namespace, controller_kind, controller, pod, class, total, minutes)
		SELECT cluster_id, meter, hour, namespace, '', '', '', '', 120, '2*60' FROM custom_meter_hours, unnest('{a,b,system}'::text[]) AS namespace`)
	return f
}

// doubts returns a statement that adds a doubt to the first hours of some days. Its stake is in
// sixtieths of a unit, and the namespace * stands for all.
func doubts(namespace, cause string, days, stake, minutes int) string {
	return fmt.Sprintf(`INSERT INTO custom_doubts (cluster_id, meter, hour, since, namespace, all_namespaces, cause, at_stake, unknown_minutes, detail)
		SELECT 'default', 'cpu', '2027-01-01Z'::timestamptz + make_interval(hours => 24 * n), now(), trim('%[1]s', '*'), '%[1]s' = '*', '%s', %d, %d, 'why'
		  FROM generate_series(0, %d) AS n;`, namespace, cause, stake, minutes, days-1)
}

func TestStakesBlockFromOnePercent(t *testing.T) {
	f := newDoubtFixture(t)
	ledger := func(doubt collection.Doubt, days int) string {
		return fmt.Sprintf("UPDATE custom_meter_hours SET doubt = '%s' WHERE hour IN (SELECT '2027-01-01Z'::timestamptz + make_interval(hours => 24 * n) FROM generate_series(0, %d) AS n);", doubt, days-1)
	}
	const (
		a    = "HoursMissing cpu: a"
		idle = "ALTER TABLE custom_usage DISABLE TRIGGER USER; DELETE FROM custom_usage WHERE namespace = 'a'"
		// The exporter returns on 1 February at 02:00.
		returns = `UPDATE custom_doubts SET hour = '2027-02-01T02:00Z'; CREATE TEMP TABLE later AS TABLE custom_meter_hours LIMIT 1;
			UPDATE later SET hour = '2027-02-01T02:00Z'; INSERT INTO custom_meter_hours TABLE later`
	)
	for name, tc := range map[string]struct{ sql, want, message string }{
		"ExactlyOnePercent":     {sql: doubts("a", "copies", 1, 892, 0) + "UPDATE custom_doubts SET at_stake = 892.8"},
		"AboveOnePercent":       {doubts("a", "copies", 1, 893, 0), a, `namespace "a" worth up to 22.325`},
		"CausesAddUp":           {doubts("a", "copies", 1, 600, 0) + doubts("a", "exporter_down", 5, 0, 30), a, "worth up to 22.50"},
		"AccountsAreApart":      {sql: doubts("a", "copies", 1, 600, 0) + doubts("b", "copies", 1, 600, 0)},
		"NoPayer":               {sql: doubts("system", "copies", 31, 1e6, 60)},
		"NoRate":                {sql: doubts("a", "copies", 31, 1e6, 60) + "UPDATE custom_meter_hours SET pricebook_id = NULL"},
		"LargestHour":           {doubts("a", "invalid", 1, 0, 30) + "UPDATE custom_meter_hours SET sum_per_unit = 3 WHERE hour = '2027-01-09Z'", a, "worth up to 30.00"},
		"NoUsageAtAll":          {doubts("a", "invalid", 1, 0, 1) + idle, a, "an unknown amount"},
		"IdleAndObserved":       {sql: doubts("a", "exporter_down", 1, 0, 46) + doubts("*", "exporter_down", 8, 0, 50) + idle},
		"IdleButUnobserved":     {doubts("a", "exporter_down", 1, 0, 47) + doubts("*", "exporter_down", 8, 0, 50) + idle, a, "an unknown amount"},
		"AbsentAtMonthEnd":      {doubts("a", "exporter_down", 1, 0, 720) + returns, a, "worth up to 30.00"},
		"AbsentInNextMonth":     {sql: doubts("a", "exporter_down", 1, 0, 120) + returns},
		"AbsentForDays":         {doubts("a", "exporter_down", 1, 0, 3600) + strings.ReplaceAll(returns, "02-01", "02-03"), a, "worth up to 30.00"},
		"Untraced":              {sql: doubts("", "untraced_outage", 31, 0, 60)},
		"Overbilled":            {doubts("a", "overbilled", 1, 893, 600), a, `may have billed namespace "a" up to 22.325`},
		"SlightlyOverbilled":    {sql: doubts("a", "overbilled", 1, 60, 600)},
		"OverbilledAtMonthEnd":  {doubts("a", "overbilled", 1, 893, 130) + returns, a, "too much in hour 2027-01-31T23"},
		"OverbilledInNextMonth": {sql: doubts("a", "overbilled", 1, 893, 120) + returns},
		"ShortOutage":           {sql: doubts("*", "exporter_down", 7, 0, 60) + ledger(collection.Unhealthy, 7)},
		"LongOutage":            {doubts("*", "exporter_down", 8, 0, 60) + ledger(collection.Unhealthy, 8), a + ", HoursMissing cpu: b", "worth up to 24.00"},
		"FewLateSamples":        {sql: doubts("a", "late", 1, 60, 0) + ledger(collection.ArrivedLate, 1)},
		"UnrecordedOutage":      {doubts("a", "late", 1, 60, 0) + ledger(collection.Unhealthy, 1), "HoursMissing cpu: 2027-01-01T00", "Prometheus"},
	} {
		t.Run(name, func(t *testing.T) {
			f := fixture{f.DB, t}
			f.tampered(tc.sql, func(snap *store.Snapshot) {
				blockers, err := statements.Blockers(t.Context(), snap, closeRequest("2027-01"))
				f.must(err)
				f.want([]string{strings.Join(reasons(blockers), ", ")}, tc.want)
				if len(blockers) > 0 && !strings.Contains(blockers[0].Message, tc.message) {
					t.Errorf("want %q in %q", tc.message, blockers[0].Message)
				}
				blockers, err = statements.Blockers(t.Context(), snap, closeRequest("2027-01", statements.ReasonHoursMissing))
				f.must(err)
				f.want(reasons(blockers))
			})
		})
	}
}

// Each day, an exporter of a is down for six minutes (0.30) and samples worth 0.10 are late.
// Twice, all monitoring is down for ten minutes (0.50).
func TestOrdinaryChurnClosesUnattended(t *testing.T) {
	f := newDoubtFixture(t)
	f.Exec(doubts("a", "exporter_down", 31, 0, 6) + doubts("a", "late", 31, 4, 0) + doubts("*", "exporter_down", 2, 0, 10) + doubts("system", "copies", 31, 120, 0))
	f.Exec("UPDATE custom_meter_hours SET doubt = CASE WHEN hour < '2027-01-03Z' THEN 'unhealthy' ELSE 'late' END WHERE hour IN (SELECT hour FROM custom_doubts)")
	result := f.close(closeRequest("2027-01"))
	warnings := slices.DeleteFunc(result.Warnings, func(w bill.Blocker) bool { return w.Reason != statements.ReasonUsageDoubtful })
	f.want(reasons(warnings), "UsageDoubtful cpu: a", "UsageDoubtful cpu: b")
	for i, want := range []string{`Meter cpu may lack usage of namespace "a" worth up to 13.40`, `Meter cpu may lack usage of namespace "b" worth up to 1.00`} {
		if i < len(warnings) && !strings.HasPrefix(warnings[i].Message, want) {
			t.Errorf("got %q, want the prefix %q", warnings[i].Message, want)
		}
	}
}

// The exporter was absent from 9 to 13 January, and the Subscription ran for the first of those days.
func TestOutageConcernsEndedSubscriptions(t *testing.T) {
	f := newDoubtFixture(t)
	f.Subscription(subscription{Namespace: "c", Name: "web", Source: "system", CustomMeters: []string{"cpu"}, DeactivatedAt: at("2027-01-10")})
	f.Exec(doubts("system", "exporter_down", 1, 0, 4*24*60) + "UPDATE custom_doubts SET hour = '2027-01-13Z'")
	var got []string
	f.must(f.Store.Read(t.Context(), store.Scope{}, func(snap *store.Snapshot) error {
		return unbilled.EachStake(t.Context(), snap, period("2027-01"), at("2027-02-02"), func(_ *postgres.PricedDoubt, stakes []unbilled.Stake) error {
			for _, s := range stakes {
				got = append(got, s.Namespace+" "+s.Exact().RatString())
			}
			return nil
		})
	}))
	f.want(got, "system 48000000")
}

// Neither doubt concerns a Subscription, but one may have had workloads only during the outages.
func TestCloseWarnsAboutOutages(t *testing.T) {
	f := newDoubtFixture(t)
	f.Exec(doubts("", "untraced_outage", 1, 0, 40) + doubts("system", "exporter_down", 2, 0, 10) + doubts("system", "copies", 5, 1, 0))
	var got []string
	for _, w := range f.close(closeRequest("2027-01")).Warnings {
		if w.Reason == statements.ReasonExporterDown {
			got = append(got, w.Subject+": "+strings.SplitAfter(w.Message, "2 hours")[0])
		}
	}
	f.want(got, "cpu: Exporters of meter cpu were not scraped for part of 2 hours")
}

// Two hours of January have 90 sixtieths each, and one of February has more.
func TestCloseWarnsAboutUncountedUsage(t *testing.T) {
	f := newDoubtFixture(t)
	f.Exec(`UPDATE custom_meter_hours SET uncounted = 90 WHERE hour IN ('2027-01-09Z', '2027-01-31T23:00Z');
		INSERT INTO custom_meter_hours (cluster_id, meter, hour, updated_at, meter_version_id, state, uncounted)
		SELECT cluster_id, meter, '2027-02-01Z', updated_at, meter_version_id, 'final', 1000 FROM custom_meter_hours LIMIT 1`)
	var got []string
	for _, w := range f.close(closeRequest("2027-01")).Warnings {
		if w.Reason == statements.ReasonUsageUncounted {
			got = append(got, w.Message)
		}
	}
	f.want(got, "Up to 3 CoreHours of meter cpu are not billed, because the samples do not prove them (hours: 2, from 2027-01-09T00:00:00Z). meter try names a series.")
}

// The namespaces a and system have a doubt in the first hour, and b is held in the second.
func TestReportsOfDoubts(t *testing.T) {
	f := newDoubtFixture(t)
	f.Exec(doubts("b", "copies", 1, 1, 0) + "UPDATE custom_doubts SET held = true, hour = hour + '1h';" + doubts("system", "copies", 9, 1, 0) + doubts("a", "copies", 1, 1, 0))
	f.must(f.Store.Read(t.Context(), store.Scope{}, func(snap *store.Snapshot) error {
		findings, err := audit.Completeness(t.Context(), snap.Tx, audit.CompletenessQuery{
			ClusterID: snap.ClusterID, Aggregation: snap.Aggregation, Request: audit.Request{From: at("2027-01"), To: at("2027-02")}, Now: at("2027-02-02"),
		})
		f.want([]string{fmt.Sprint(findings)}, "[doubtful meter hours: 2027-01-01T00:00:00Z to 2027-01-01T01:00:00Z (1 h), meter cpu]")
		f.want(f.meterGaps(snap, "2027-01-01"), "2027-01-01T00 Partial", "2027-01-01T01 Provisional")
		return err
	}))
}

func (f fixture) unbilled(snap *store.Snapshot, p string) unbilled.Report {
	f.t.Helper()
	report, err := unbilled.Build(f.t.Context(), snap, period(p), at("2027-02-02"))
	f.must(err)
	return report
}

func (f fixture) meterGaps(snap *store.Snapshot, p string) (gaps []string) {
	for _, gap := range f.unbilled(snap, p).Gaps {
		if gap.Meter != "" && gap.Reason != unbilled.NotCollected {
			gaps = append(gaps, fmt.Sprint(gap.Period, " ", gap.Reason))
		}
	}
	return gaps
}

// The meter disk counts GiB on 10 January, and another of its name MiB on the 11th.
func TestRecreatedMeterKeepsItsHistory(t *testing.T) {
	f := newFixture(t)
	data := billingtest.MeterData{T: t, Pool: f.Pool, Cluster: billingtest.Cluster}
	book := f.CustomBook(`[{"meter": "disk", "price": "1"}]`)
	use := func(unit, day string, namespaces ...string) {
		f.CustomMeter(meter.Custom{Name: "disk", Title: "Disk in " + unit, Unit: unit + "-Hours"}, at(day))
		data.Hour("disk", at(day), collection.Final, book, billingtest.GaugeSeries{Namespace: "system", Minutes: "30*60"})
		for _, namespace := range namespaces {
			s := f.Subscription(subscription{
				Namespace: namespace, Name: strings.ToLower(unit), CustomMeters: []string{"disk"}, Source: namespace, ActivatedAt: at(day), DeactivatedAt: at(day + "T01"),
			})
			f.Charge(s, charges{Hour: at(day), Meter: "disk", Quantity: "30", Micros: 30e6, ExactPrice: "1000000", BookID: book})
			f.Watermark(s, at(day))
		}
	}
	use("GiB", "2027-01-10", "a", "both")
	use("MiB", "2027-01-11", "both")

	f.close(closeRequest("2027-01"))
	var got []string
	for _, s := range f.close(closeRequest("2027-01")).Statements { // As stored.
		for _, l := range s.Lines {
			got = append(got, fmt.Sprintf("%s/%s %s, %s", s.Namespace, l.Name, l.Description, l.Unit))
		}
	}
	f.want(got, "a/gib Disk in GiB, GiB-Hours", "both/gib Disk in GiB, GiB-Hours", "both/mib Disk in MiB, MiB-Hours")
	f.want(f.differences())

	f.must(f.Store.Read(t.Context(), store.Scope{}, func(snap *store.Snapshot) error {
		for p, want := range map[string]string{"2027-01-10": "30 GiB-Hours", "2027-01": "30 MiB-Hours"} {
			m := f.unbilled(snap, p).Meters[0]
			f.want([]string{m.Measured + " " + m.Unit}, want)
		}
		f.want(f.meterGaps(snap, "2027-01"), "2027-01-10T00 MeterReplaced")
		return nil
	}))
}
