package billing

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/doctor"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

func newDoctorCommand(o *options) *cobra.Command {
	return &cobra.Command{
		Use:   "doctor",
		Short: "Check the installation and whether billing is complete",
		Example: `  kubectl finops doctor
  kubectl finops doctor --database -o json`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			checks, err := o.runChecks(cmd.Context())
			if err != nil {
				return err
			}
			var failed []string
			for _, c := range checks {
				if c.Status == doctor.Fail {
					failed = append(failed, c.Name)
				}
			}
			if err := o.print(doctorResult(checks)); err != nil {
				return err
			}
			if len(failed) == 0 {
				return nil
			}
			return fmt.Errorf("failed checks: %s", strings.Join(failed, ", "))
		},
	}
}

func (o *options) runChecks(ctx context.Context) ([]doctor.Check, error) {
	in := doctor.Installation{Scope: o.scope(), Now: o.now(), ClockOffset: o.clockOffset}
	if o.database {
		settings, err := o.settings()
		if err != nil {
			return nil, err
		}
		in.Grace = settings.Grace
		in.Store, in.StoreErr = o.store(ctx)
	}
	in.Cluster, in.ClusterErr = o.cluster()
	in.RequestReport = o.requestReport
	checks := doctor.Run(ctx, in, func(name string) { o.progress("Checking " + name) })
	return checks, ctx.Err()
}

// requestReport checks that the billing API answers.
func (o *options) requestReport(ctx context.Context) error {
	api, err := o.apiClient()
	if err != nil {
		return err
	}
	if o.namespaces == nil { // Warnings would be about the context's namespace, which the checks ignore.
		api.Warn = func(string) {}
	}
	_, err = api.Statements(ctx, statements.Filter{Month: bill.MonthOf(o.now())}) // The current month has no statements yet.
	return err
}

func doctorResult(checks []doctor.Check) result {
	return result{
		value: map[string]any{"checks": checks},
		table: func(w io.Writer) {
			t := newTable("CHECK", "STATUS", "MESSAGE")
			for _, c := range checks {
				t.row(c.Name, c.Status, c.Message)
				if c.Remedy != nil {
					t.row("", "", "→ "+*c.Remedy)
				}
			}
			t.write(w)
		},
		csv: func(w *csvWriter) {
			w.row("name", "status", "message", "remedy")
			for _, c := range checks {
				w.row(c.Name, c.Status, c.Message, c.Remedy)
			}
		},
	}
}
