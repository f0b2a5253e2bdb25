package collection

import "testing"

func TestVerdict(t *testing.T) {
	cases := map[string]struct {
		reason string
		facts  HourFacts
		want   Verdict
	}{
		"Final":            {"A final entry without a doubt is complete.", HourFacts{State: Final}, HourComplete},
		"NoEntry":          {"No run has attempted the hour.", HourFacts{}, HourNotCollected},
		"BeforeCollection": {"Nothing has to be collected before the first run.", HourFacts{NotExpected: true}, HourNotExpected},
		"Open":             {"A later run replaces the usage.", HourFacts{State: Open}, HourProvisional},
		"OpenWithDoubt":    {"A complete response can still clear the doubt.", HourFacts{State: Open, Doubt: NoUsage, NoUsage: true, FetchedEarly: true}, HourProvisional},
		"Failed":           {"The hour is retried.", HourFacts{State: Failed}, HourFailed},
		"GivenUp":          {"The hour is too old to retry.", HourFacts{State: Failed, Doubt: Missed, GivenUp: true}, HourGivenUp},
		"GivenUpNoDoubt":   {"Old entries have only the mark in their error.", HourFacts{State: Failed, GivenUp: true}, HourGivenUp},
		"MissedAndRetried": {"A higher backfill limit makes runs retry the hour.", HourFacts{State: Failed, Doubt: Missed}, HourFailed},
		"Empty":            {"A cluster without allocations indicates an outage.", HourFacts{State: Empty}, HourEmpty},
		"EmptyWithDoubt":   {"The doubt adds nothing to an empty hour.", HourFacts{State: Empty, Doubt: Missed, GivenUp: true}, HourEmpty},
		"WithoutUsage":     {"No usage at all is more specific than a doubt.", HourFacts{State: Final, Doubt: NoUsage, NoUsage: true}, HourWithoutUsage},
		"ArrivedLate":      {"Some charges were final before the usage arrived.", HourFacts{State: Final, Doubt: ArrivedLate}, HourPartial},
		"FetchedEarly":     {"The end of the hour is missing.", HourFacts{State: Final, FetchedEarly: true}, HourPartial},

		"FinalRows":            {"Final rows are charged, whatever the entry's state.", HourFacts{State: Open, Rows: RowsFinal}, HourComplete},
		"FinalRowsWithDoubt":   {"The rows were finalized when the hour was given up.", HourFacts{State: Open, Doubt: Missed, Rows: RowsFinal}, HourPartial},
		"FinalRowsAfterFailed": {"The rows are from before the failed fetch.", HourFacts{State: Failed, Rows: RowsFinal}, HourPartial},
		"ProvisionalRows":      {"A failed fetch keeps the earlier rows.", HourFacts{State: Failed, Rows: RowsProvisional}, HourProvisional},
		"DroppedRows":          {"The entry outlives the rows.", HourFacts{State: Final, Doubt: ArrivedLate, Rows: RowsDropped}, HourDropped},
		"FinalWithoutRows":     {"The entry alone gives nothing to charge.", HourFacts{State: Final, Rows: RowsNone}, HourNotCollected},
		"EmptyWithoutRows":     {"An empty hour has no rows.", HourFacts{State: Empty, Rows: RowsNone}, HourEmpty},
		"OpenWithoutRows":      {"An empty response is not confirmed yet.", HourFacts{State: Open, Rows: RowsNone}, HourProvisional},
		"FailedWithoutRows":    {"No fetch has succeeded.", HourFacts{State: Failed, Rows: RowsNone}, HourFailed},

		"MeterFinal":     {"A final entry without a doubt is complete.", HourFacts{CustomMeter: true, State: Final}, HourComplete},
		"MeterEmpty":     {"A healthy meter can have no series.", HourFacts{CustomMeter: true, State: Empty}, HourComplete},
		"MeterOutage":    {"The health query was empty too.", HourFacts{CustomMeter: true, State: Empty, Doubt: Unhealthy}, HourPartial},
		"MeterLate":      {"Samples arrived after the hour was final.", HourFacts{CustomMeter: true, State: Final, Doubt: ArrivedLate}, HourPartial},
		"MeterOpen":      {"The doubt is not confirmed yet.", HourFacts{CustomMeter: true, State: Open, Doubt: Unhealthy}, HourProvisional},
		"MeterFailed":    {"The hour is retried.", HourFacts{CustomMeter: true, State: Failed, Doubt: Unhealthy}, HourFailed},
		"MeterNoEntry":   {"No run has attempted the hour.", HourFacts{CustomMeter: true}, HourNotCollected},
		"MeterMissed":    {"Missed settles a failed hour.", HourFacts{CustomMeter: true, State: Failed, Doubt: Missed}, HourGivenUp},
		"MeterOpenMiss":  {"Missed settles an open hour.", HourFacts{CustomMeter: true, State: Open, Doubt: Missed}, HourGivenUp},
		"MeterDropped":   {"The entry outlives the series.", HourFacts{CustomMeter: true, State: Final, Rows: RowsDropped}, HourDropped},
		"NoMeter":        {"A meter that does not exist is not collected.", HourFacts{CustomMeter: true, NotExpected: true}, HourNotExpected},
		"NoMeterFailed":  {"Nothing waits for an hour outside the meter's lifetime.", HourFacts{CustomMeter: true, State: Failed, NotExpected: true}, HourNotExpected},
		"NoMeterFinal":   {"Usage that was collected anyway is charged.", HourFacts{CustomMeter: true, State: Final, Doubt: ArrivedLate, NotExpected: true}, HourPartial},
		"NoMeterGivenUp": {"A settled entry counts outside the lifetime too.", HourFacts{CustomMeter: true, State: Failed, Doubt: Missed, NotExpected: true}, HourGivenUp},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := tc.facts.Verdict(); got != tc.want {
				t.Errorf("%s\n%+v: want %q, got %q", tc.reason, tc.facts, tc.want, got)
			}
		})
	}
}
