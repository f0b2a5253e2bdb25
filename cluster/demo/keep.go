package demo

import (
	"context"
	"fmt"
	"os"
	"text/template"
	"time"

	"github.com/provider-finops/provider-finops/cluster/control"
)

// usageTemplate explains how to use the cluster after --keep.
var usageTemplate = template.Must(template.New("usage").Parse(`
The cluster is still running. In another terminal:

  cd {{.WorkDir}}
  eval "$({{.Harness}} attach demo)"   # configures kubectl, psql and harness

  kubectl get finops -A
  kubectl finops bill --database
  kubectl finops ui --database   # prints the URL of a web page with the bill
  harness next-hour     # advance to the next full hour and run every CostJob
  harness time +30m     # only advance the simulated time
  psql "$DSN" -c 'SELECT window_start, charge_source, amount_micros FROM subscription_charges ORDER BY 1'
  curl '{{.OpenCost}}/allocation?window={{.Hour}}&step=1h&aggregate=namespace,pod,container'

The simulated time is {{.Now}} and advances in real time.
There is no node, so pods never run and "kubectl wait" for a Pod or Deployment times out. Use
next-hour to run the CronJobs. OpenCost reports the same few workloads every hour.
kubectl shows ages based on simulated timestamps as <invalid>, because they are in the future.

Logs of the controller and of each run: {{.Logs}}
You can follow prices.md, collect.md, subscribe.md and verify.md of docs/guides here.
To stop and remove everything: Ctrl-C here, or kill {{.PID}}
`))

// keepRunning prints usage instructions and serves control requests until ctx is cancelled.
func (d *demo) keepRunning(ctx context.Context) error {
	server, err := control.Serve(d.Product)
	if err != nil {
		return err
	}
	defer server.Stop()
	harness, err := os.Executable()
	if err != nil {
		return fmt.Errorf("cannot find the harness executable: %w", err)
	}
	if err := d.Publish(server.URL); err != nil {
		return err
	}
	if err := usageTemplate.Execute(d.out, map[string]any{
		"WorkDir": d.project.WorkDir, "Harness": harness,
		"OpenCost": d.Testbed.OpenCost,
		"Hour":     d.first.Format(time.RFC3339) + "," + d.first.Add(time.Hour).Format(time.RFC3339),
		"Now":      d.Product.Now().Format(time.RFC3339),
		"Logs":     d.dir, "PID": os.Getpid(),
	}); err != nil {
		return fmt.Errorf("cannot print usage instructions: %w", err)
	}
	return d.Wait(ctx)
}
