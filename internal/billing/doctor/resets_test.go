package doctor

import (
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

func TestFalseResets(t *testing.T) {
	db := billingtest.New(t)
	start := billingtest.At("2027-01-10")
	data := billingtest.MeterData{T: t, Pool: db.Pool, Cluster: db.Store.ClusterID}
	data.Meter("cpu", meter.Counter, start)
	data.Meter("memory", meter.Gauge, start)
	c := checker{Installation: Installation{Store: db.Store, Now: billingtest.At("2027-02-03")}}
	if got := c.falseResets(t.Context()); got.Status != OK {
		t.Errorf("without usage: %+v", got)
	}

	pod := func(name string, minutes charge.Minutes) billingtest.GaugeSeries {
		return billingtest.GaugeSeries{Namespace: "shop", Pod: name, Minutes: minutes}
	}
	subscription := db.Subscription(billingtest.Subscription{Namespace: "shop", Name: "web"})
	for i := range 4 {
		h := start.Add(time.Duration(i) * time.Hour)
		rows := []billingtest.GaugeSeries{pod("web", "30*60"), pod("hourly", "0.1*30 900 0.1*29")}
		billed := billingtest.Charge{Hour: h, Meter: "cpu", ExactPrice: "1", Quantity: "30"}
		if i == 1 {
			rows[0].Minutes = "30*20 1296000 30.5 30*38"
			rows = append(rows, pod("job", "0*30 5000 0*29"), pod("tiny", "0.001*30 2 0.001*29"), pod("busy", "30*30 900 30*29"))
			billed.Quantity = "21630"
		}
		data.Hour("cpu", h, collection.Final, 0, rows...)
		data.Hour("memory", h, collection.Final, 0, rows...)
		db.Charge(subscription, billed)
	}

	// The fixture has 60 to a unit.
	const found = `: 21600 Units of meter cpu, namespace "shop", pod "web", in hour 2027-01-10T01`
	for budget, want := range map[int64]string{
		resetSearchRows: "since the start of 2027-01" + found,
		1:               "in the 1 of 4 meter hours that have the highest charges or are the newest" + found,
	} {
		if got := c.searchResets(t.Context(), budget); got.Status != Warn || !strings.HasSuffix(got.Message, want) {
			t.Errorf("with %d rows: got %+v, want %s", budget, got, want)
		}
	}
}
