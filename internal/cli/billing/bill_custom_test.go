package billing

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// From 31 January through 1 February, acme pays each hour 0.01 for CPU, and for storage 0.02
// without a class, 0.10 for ssd and 0.04 for a class that looks like a formula. Namespace
// labs pays 1.00 once, for another meter's class ssd.
func TestCustomMetersOnBills(t *testing.T) {
	db, first := billingtest.New(t), billingtest.At("2027-01-31")
	db.CustomMeter(meter.Custom{Name: "storage", Unit: "GiB-Hours"}, first)
	db.CustomMeter(meter.Custom{Name: "snapshots", Unit: "GiB-Hours"}, first)
	web := db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "web", ActivatedAt: first, CustomMeters: []string{"storage"}, BudgetMicros: 100e6})
	for source, micros := range map[string]int64{"cpuHour": 10_000, "storage": 20_000, "storage/ssd": 100_000, "storage/=a/\x1b[2J": 40_000} {
		db.Charge(web, billingtest.Charge{Hour: first, Hours: 48, Meter: source, Micros: micros})
	}
	db.Watermark(web, billingtest.At("2027-02-01T23"))
	db.Charge(db.Subscription(billingtest.Subscription{Namespace: "labs", Name: "db", Offering: "catalogue/db", CustomMeters: []string{"snapshots"}}),
		billingtest.Charge{Hour: first, Meter: "snapshots/ssd", Micros: 1e6})
	run := func(code int, args string) outcome {
		t.Helper()
		return runPlugin(t, db.DSN, strings.Fields(args)...).wantCode(t, code)
	}

	for args, want := range map[string]string{
		"bill --period 2027-01 --by meter": "meter,currency,total cpuHour,EUR,0.240000 snapshots,EUR,1.000000 storage,EUR,3.840000",
		"bill --period 2027-01 --by class": "class,currency,total ,EUR,0.720000 '=a/\x1b[2J,EUR,0.960000 ssd,EUR,3.400000",
		"bill --period 2027-01 --by class,meter": "class,meter,currency,total ,cpuHour,EUR,0.240000 ,storage,EUR,0.480000 " +
			"'=a/\x1b[2J,storage,EUR,0.960000 ssd,snapshots,EUR,1.000000 ssd,storage,EUR,2.400000",
		"diff 2027-01 2027-02 --by class": "class,currency,before,after,delta ,EUR,0.720000,0.720000,0.000000 " +
			"'=a/\x1b[2J,EUR,0.960000,0.960000,0.000000 ssd,EUR,3.400000,2.400000,-1.000000",
		// February has 672 hours.
		"bill -n acme --forecast --by meter": "meter,currency,total,forecast cpuHour,EUR,0.240000,6.720000 storage,EUR,3.840000,107.520000",
		"bill -n acme --forecast --by class": "class,currency,total,forecast ,EUR,0.720000,20.160000 '=a/\x1b[2J,EUR,0.960000,26.880000 ssd,EUR,2.400000,67.200000",
	} {
		wantEqual(t, strings.Fields(want), strings.Fields(run(0, args+" -o csv").stdout))
	}
	wantText(t, "4.080000,4.080000,114.240000,114.240000,100.000000,ForecastExceeded", run(0, "bill --forecast -o csv").stdout)
	wantText(t, `{"keys":{"class":"ssd","meter":"storage"},"total":{"EUR":"2400000"}}`, run(0, "bill --by meter,class -o json").stdout)
	wantText(t, `=a/\x1b[2J`, run(0, "bill --by class").stdout)

	for line, want := range map[string]string{
		"adjust --meter sn":        "snapshots snapshots/ssd :4",
		"adjust -n acme --meter s": "storage storage/ssd subscription :4",
		"bill --by meter,cla":      "meter,class :4",
	} {
		args := plugin.Arguments(strings.Fields("/bin/kubectl_complete-finops " + line))
		wantEqual(t, strings.Fields(want), strings.Fields(runPlugin(t, db.DSN, args...).wantCode(t, 0).stdout))
	}

	const adjust = "adjust --reason Outage --subscription acme/web --period 2027-01 --kind credit --amount=-0.40 --id "
	run(0, adjust+"class --meter storage/ssd")
	run(0, adjust+"meter --meter storage")
	wantText(t, "storage,,EUR,0.080000\r\nstorage,'=a/\x1b[2J,EUR,0.960000\r\nstorage,ssd,EUR,2.000000", run(0, "bill --period 2027-01 --by meter,class -o csv").stdout)
	wantText(t, "networkGb snapshots storage]", run(2, adjust+"typo --meter storge").stderr)
	wantText(t, "networkGb storage]", run(2, adjust+"other -n acme --meter snapshots").stderr)
	run(0, adjust+"longest --meter storage/"+strings.Repeat("é", meter.MaxClassRunes))
	for _, source := range []string{"storage/", "cpuHour/spot", "storage/" + strings.Repeat("é", meter.MaxClassRunes+1)} {
		wantText(t, "invalid --meter", run(2, adjust+"invalid --meter "+source).stderr)
	}
}
