package demo

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/plugin"
	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/internal/statedir"
	"github.com/provider-finops/provider-finops/cluster/process"
)

// totalsQuery lists the statements.
const totalsQuery = `SELECT number, account, round(total_micros / 1e6, 2) AS total, currency FROM statements ORDER BY serial`

// showMonthlyBill prints the closed month's bill and writes its statements to a file that
// outlives the demo. If an installed harness has no plugin, it lists them with SQL.
func (d *demo) showMonthlyBill(ctx context.Context) error {
	d.details = d.out
	if !d.hasPlugin() {
		d.summarizef("Install kubectl-finops for the bill, the PDF and the web page.")
		return d.query(ctx, totalsQuery)
	}
	bill := []string{"bill", "--period=last-month", "--database"}
	if d.keep {
		bill = []string{"bill", "--period=last-month", "-A", "--by=account"}
	}
	if err := d.finops(ctx, bill...); err != nil {
		return err
	}
	file := filepath.Join(filepath.Dir(d.dir), "demo-statements.pdf")
	return d.finops(ctx, "statements", "--period=last-month", "--database", "-o", "pdf", "--file", file)
}

func (d *demo) pluginPath() string { return filepath.Join(d.dir, project.PluginName) }

func (d *demo) hasPlugin() bool {
	_, err := os.Stat(d.pluginPath())
	return err == nil
}

// finops runs "kubectl finops", and prints the command with its output.
func (d *demo) finops(ctx context.Context, args ...string) error {
	shown := slices.Clone(args)
	for i, arg := range shown {
		if strings.Contains(arg, " ") {
			shown[i] = statedir.Quote(arg)
		}
	}
	d.command("kubectl finops " + strings.Join(shown, " "))
	spec := d.pluginSpec(args...)
	cmd := process.Command(ctx, spec.Path, spec.Args...)
	cmd.Env = spec.Env
	out, err := cmd.CombinedOutput()
	if err != nil {
		return fmt.Errorf("cannot run kubectl finops %s: %w\n%s", args[0], err, out)
	}
	d.output(string(out))
	return nil
}

// pluginSpec describes a run of the plugin against the demo's cluster, at the simulated time.
func (d *demo) pluginSpec(args ...string) process.Spec {
	return process.Spec{
		Name: project.PluginName, Path: d.pluginPath(), LogDir: d.dir,
		Args: append(slices.Clone(args), "--clock-offset="+time.Until(d.Product.Now()).String()),
		Env:  append(plugin.Variables(d.Psql.DSN), "KUBECONFIG="+d.Testbed.Kubeconfig),
	}
}
