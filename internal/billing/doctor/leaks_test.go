package doctor

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

func TestLeakCheckCountsUncheckedHours(t *testing.T) {
	for _, hours := range []int{0, 5} {
		got := fmt.Sprint(leakCheck(unbilled.Summary{Hours: hours, Unchecked: 3}, OK, "", "all usage is billed"))
		if want := "3 more hours were not checked"; !strings.Contains(got, want) {
			t.Errorf("with %d checked hours, %q lacks %q", hours, got, want)
		}
	}
}

// The provider is installed at 08:40, and measures that whole hour. Namespace b never subscribes.
func TestUsageBeforeTheInstallationIsNotUnbilled(t *testing.T) {
	db := billingtest.New(t)
	first := billingtest.At("2027-01-20T08")
	data := billingtest.MeterData{T: t, Pool: db.Pool, Cluster: db.Store.ClusterID}
	data.Meter("cpu", meter.Gauge, first)
	book := data.Rates(`[{"meter": "cpu", "price": "1"}]`)
	db.Subscription(billingtest.Subscription{Namespace: "a", Name: "web", CustomMeters: []string{"cpu"}, Source: "a", ActivatedAt: first.Add(40 * time.Minute)})
	for i, tc := range []struct {
		namespace, minutes string
		want               Status
	}{{"a", "1*60", OK}, {"a", "1*60", OK}, {"b", "2*60", Warn}} {
		hour := first.Add(time.Duration(i) * time.Hour)
		data.Hour("cpu", hour, collection.Final, book, billingtest.GaugeSeries{Namespace: tc.namespace, Pod: "web", Minutes: charge.Minutes(tc.minutes)})
		c := &checker{Installation: Installation{Store: db.Store, Now: hour.Add(time.Hour)}}
		c.leaks = sync.OnceValues(func() (leakSummaries, error) { return c.readLeaks(t.Context()) })
		if got := c.unclaimedUsage(t.Context()); got.Status != tc.want {
			t.Errorf("after hour %d: got %s %q, want %s", i+1, got.Status, got.Message, tc.want)
		}
	}
}
