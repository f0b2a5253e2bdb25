package billing

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/measure"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

func newMeterCommand(o *options) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "meter",
		Short: "Work with custom meters",
		Args:  cobra.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newMeterTryCommand(o))
	return cmd
}

type meterTryFlags struct {
	prometheusFlags

	period, file string
}

func newMeterTryCommand(o *options) *cobra.Command {
	var f meterTryFlags
	cmd := &cobra.Command{
		Use:   "try -f FILE --period PERIOD",
		Short: "Show what a CustomMeter would measure",
		Long: `Measure the CustomMeters in FILE as the collector would, per namespace and class.
Nothing is stored, and only Prometheus is contacted, or also AWS for credentials to sign with.

The flags default to PROMETHEUS_URL, PROMETHEUS_BEARER_TOKEN_FILE, PROMETHEUS_CA_FILE,
PROMETHEUS_HEADERS and PROMETHEUS_SIGV4_REGION. PROMETHEUS_BEARER_TOKEN holds a token itself.`,
		Example: `  kubectl finops meter try -f storage.yaml --period 2027-01-15T09 --prometheus-url http://localhost:9090
  kubectl finops meter try -f storage.yaml --period 2027-01-15 --prometheus-header 'X-Scope-OrgID: prod' -o json`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.tryMeters(cmd.Context(), &f) },
	}
	flags := cmd.Flags()
	flags.StringVar(&f.period, "period", "", "The `PERIOD` to measure: 2027-01-15T09, 2027-01-15, 2027-01, this-month or last-month")
	flags.StringVarP(&f.file, "filename", "f", "", "The `FILE` with CustomMeters, or - for standard input")
	f.add(flags)
	// Both exist.
	_ = cmd.MarkFlagRequired("period")
	_ = cmd.MarkFlagRequired("filename")
	return cmd
}

// meterTrials is the output of meter try.
type meterTrials struct {
	Period bill.Period  `json:"period"` // Ends now at the latest.
	Meters []meterTrial `json:"meters"`
}

type meterTrial struct {
	meter.Custom
	measure.Trial
}

func (o *options) tryMeters(ctx context.Context, f *meterTryFlags) error {
	period, err := bill.ParsePeriod(f.period, o.now())
	if err != nil {
		return err
	}
	if now := o.now().Truncate(time.Minute); now.Before(period.To) {
		period.To = now
		if !now.After(period.From) {
			return bill.Invalidf("no minute of --period %q has passed; periods are in UTC, where it is %s", f.period, now.Format("2006-01-02T15:04"))
		}
	}
	meters, err := o.readMeters(f.file)
	if err != nil {
		return err
	}
	client, err := f.client(o.Getenv)
	if err != nil {
		return err
	}

	trials := meterTrials{Period: period}
	for _, m := range meters {
		measured := measure.Meter{Definition: m.definition, Source: client, Timeout: f.timeout}
		o.progress("Measuring " + string(m.Name))
		trial, err := measured.Try(ctx, period.From, period.To, o.now(), m.Unit, o.scope().Namespaces)
		if err != nil {
			return fmt.Errorf("meter %q: %w", m.Name, err)
		}
		for _, warning := range trial.Warnings {
			o.warnf("meter %q: %s", m.Name, warning)
		}
		trials.Meters = append(trials.Meters, meterTrial{m.Custom, trial})
	}
	return o.print(result{value: trials, table: trials.table, csv: trials.csv})
}

func (t meterTrials) table(w io.Writer) {
	table := newTable("METER", "NAMESPACE", "CLASS", "QUANTITY", "UNIT")
	for _, m := range t.Meters {
		for _, line := range slices.Concat(m.Lines, []measure.Line{{Namespace: "TOTAL", Quantity: m.Total}}) {
			table.row(string(m.Name), cmp.Or(line.Namespace, "<none>"), line.Class, number(line.Quantity), m.Unit)
		}
	}
	table.write(w)
}

func (t meterTrials) csv(w *csvWriter) {
	w.row("meter", "namespace", "class", "quantity", "unit")
	for _, m := range t.Meters {
		for _, line := range m.Lines {
			w.row(string(m.Name), line.Namespace, line.Class, number(line.Quantity), m.Unit)
		}
	}
}
