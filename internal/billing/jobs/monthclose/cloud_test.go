package monthclose

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/cloudimport"
	"github.com/provider-finops/provider-finops/internal/billing/focusfile"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

func TestTheCloseWaitsForTheCloud(t *testing.T) {
	f := newFixture(t)
	f.charge("acme", "2027-01")
	db := cloudimport.Store{Pool: f.Pool, ClusterID: billingtest.Cluster}
	f.must(db.Register(t.Context(), cloudimport.Config{Name: "finops/aws", CostJob: true, CompleteAfter: cloudimport.DefaultCompleteAfter}, at("2027-01-20")))

	f.now = at("2027-02-04")
	f.run()
	f.wantCondition(v1alpha1.TypeMonthClosed, ReasonWaitingForCloudBill)
	if due := Due(f.job, at("2027-02-02")); len(f.job.Status.MonthClose.Blockers)+len(f.events()) > 0 || !due.Equal(f.now) {
		t.Errorf("a wait raises no alert: got %+v, %v, due at %s", f.job.Status.MonthClose, f.events(), due)
	}

	f.now = at("2027-02-06")
	f.run()
	f.wantCondition(v1alpha1.TypeMonthClosed, v1alpha1.ReasonCloseBlocked, "CloudBillMissing (finops/aws)")
	f.wantClosed()

	f.must(db.Retire(t.Context(), "finops/aws", f.now))
	f.run()
	f.wantClosed("2027-01 Platform")
}

func TestTheCloseReportsATruncatedCloudBill(t *testing.T) {
	const text = "BillingPeriodStart,BillingCurrency,ServiceName,BilledCost\n2027-01-01,EUR,RDS,1\n"
	f := newFixture(t)
	f.charge("acme", "2027-01")
	f.now = at("2027-02-06")
	load := func(text string) error {
		rows, err := focusfile.ReadCSV(strings.NewReader(text), focusfile.Options{})
		f.must(err)
		_, err = cloudimport.Store{Pool: f.Pool, ClusterID: billingtest.Cluster}.Import(t.Context(), cloudimport.Import{
			Config: cloudimport.Config{Name: "aws"}, Now: f.now,
			Exports: []*cloudimport.Export{{Month: bill.MonthNamed("2027-01"), DeliveredAt: f.now, Bill: rows}},
		})
		return err
	}
	f.must(load(text + "2027-01-01,EUR,S3,2\n"))
	if load(text) == nil {
		t.Error("a truncated file was imported")
	}
	f.run()
	f.wantCondition(v1alpha1.TypeCloseWarnings, v1alpha1.ReasonClosedWithWarnings, "CloudBillIgnored")
}
