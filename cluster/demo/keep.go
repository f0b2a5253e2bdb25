package demo

import (
	"context"
	"fmt"
	"os"
	"text/template"
	"time"

	"github.com/provider-finops/provider-finops/cluster/control"
	"github.com/provider-finops/provider-finops/cluster/product"
)

// usageTemplate explains how to use the cluster after --keep.
var usageTemplate = template.Must(template.New("usage").Parse(`
The cluster is still running, at the simulated time {{.Now}}. In another terminal:

  cd {{.WorkDir}}
  eval "$({{.Harness}} attach demo)"   # configures kubectl, psql and harness

  kubectl get finops -A
  kubectl finops bill -A --by account --forecast
  kubectl finops explain --account atlas $MONTH
  harness next-hour   # advance to the next full hour and run every CostJob

docs/development/demo.md has more to try. There is no node, so no pods run.
Manifests and logs: {{.Logs}}
To stop and remove everything: Ctrl-C here, or kill {{.PID}}
{{with .Page}}
The web page: {{.}}
{{end}}`))

// beginNextMonth charges the first weeks after the closed month, and serves the reports.
func (d *demo) beginNextMonth(ctx context.Context) error {
	hour := d.month.Add(lastHour)
	if err := d.Product.StartHour(ctx, hour); err != nil {
		return err
	}
	// Before the charge run, which writes the accounts' totals to their status.
	if err := d.importCloudBill(ctx, d.nextMonth(), hour); err != nil {
		return err
	}
	if err := d.runCollectors(ctx, hour); err != nil {
		return err
	}
	// No month is due, but doctor would report the CostJob as overdue.
	if _, err := d.Product.RunCostJob(ctx, platformNamespace, closeJob, hour); err != nil {
		return err
	}
	if err := d.startWeb(ctx); err != nil {
		return err
	}
	d.summarizef("Usage is charged until %s, and the billing API is available.", hour.Format("January 2, 15:04"))
	return nil
}

// A keptProduct moves the clocks of the billing API and the page with the controller's.
type keptProduct struct {
	*product.Product

	web *web
}

// MoveTo implements control.Product.
func (k keptProduct) MoveTo(ctx context.Context, at time.Time) error {
	if err := k.Product.MoveTo(ctx, at); err != nil {
		return err
	}
	return k.web.restart(ctx)
}

// NextHour implements control.Product.
func (k keptProduct) NextHour(ctx context.Context) (time.Time, []string, error) {
	return product.NextHour(ctx, k, k.Kubectl)
}

// keepRunning prints usage instructions and serves control requests until ctx is cancelled.
func (d *demo) keepRunning(ctx context.Context) error {
	server, err := control.Serve(keptProduct{d.Product, d.web})
	if err != nil {
		return err
	}
	defer server.Stop()
	harness, err := os.Executable()
	if err != nil {
		return fmt.Errorf("cannot find the harness executable: %w", err)
	}
	// A user who closes the next month needs all of its bill.
	nextBill, err := d.writeCloudBill(d.nextMonth(), d.nextMonth().AddDate(0, 1, 0))
	if err != nil {
		return err
	}
	variables := []string{"OPENCOST=" + d.Testbed.OpenCost, "MONTH=" + d.month.Format("2006-01"), "CLOUD_BILL=" + nextBill}
	if err := d.PublishAt(d.dir, d.Testbed.Kubeconfig, d.Psql.DSN, server.URL, variables...); err != nil {
		return err
	}
	if err := usageTemplate.Execute(d.out, map[string]any{
		"WorkDir": d.project.WorkDir, "Harness": harness,
		"Page": d.web.url,
		"Now":  d.Product.Now().Format(time.RFC3339),
		"Logs": d.dir, "PID": os.Getpid(),
	}); err != nil {
		return fmt.Errorf("cannot print usage instructions: %w", err)
	}
	return d.Wait(ctx)
}
