package demo

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/plugin"
	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/process"
)

// totalsQuery sums the charges of each Subscription.
const totalsQuery = `
SELECT s.name AS subscription, round(sum(amount_micros) / 1e6, 2) AS total
  FROM subscription_charges c
  JOIN subscriptions s ON s.cluster_id = c.cluster_id AND s.id = c.subscription_version_id
 GROUP BY s.name
 ORDER BY s.name`

// showMonthlyBill prints the current month's bill with the kubectl plugin, or
// with SQL if an installed harness has no plugin.
func (d *demo) showMonthlyBill(ctx context.Context) error {
	binary := filepath.Join(d.dir, project.PluginName)
	if _, err := os.Stat(binary); err != nil {
		d.printf("Install kubectl-finops to see this bill with \"kubectl finops bill\".")
		return d.query(ctx, totalsQuery)
	}
	d.command("kubectl finops bill --database")
	cmd := process.Command(ctx, binary, "bill", "--database", "--clock-offset="+time.Until(d.Product.Now()).String())
	cmd.Env = append(plugin.Variables(d.Psql.DSN), "KUBECONFIG="+d.Testbed.Kubeconfig)
	out, err := cmd.CombinedOutput()
	d.output(string(out))
	if err != nil {
		return fmt.Errorf("cannot run kubectl finops bill: %w", err)
	}
	return nil
}
