package billing

import (
	"context"
	"fmt"
	"reflect"
	"time"

	"github.com/spf13/cobra"

	"github.com/provider-finops/provider-finops/internal/billing/cloudimport"
	"github.com/provider-finops/provider-finops/internal/billing/preview"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

const defaultPreviewLength = 7 * 24 * time.Hour

type previewFlags struct {
	prometheusFlags

	period, by, service, write string
	files                      []string
	pdf                        pdfTarget

	cloudBill []string
	cloud     cloudFlags
}

func newPreviewCommand(o *options) *cobra.Command {
	var f previewFlags
	cmd := &cobra.Command{
		Use:   "preview",
		Short: "Price the past from Prometheus, with nothing installed",
		Long: `Show what a period would have cost, by the rules of the installed product. It needs no
database, and only reads Prometheus and the cluster's Services and Namespaces.

Without -f, it measures CPU, memory, storage and GPUs at example prices. With -f, the
manifests count as applied at the start of the period. If they have no Subscription or
SubscriptionSet, every namespace pays for every priced meter.

Without --prometheus-url or PROMETHEUS_URL, it looks for Prometheus in the cluster. The
other Prometheus flags and variables are those of "meter try".`,
		Annotations: map[string]string{extraOutput: outputPDF},
		Example: `  kubectl finops preview
  kubectl finops preview --by workload -n shop
  kubectl finops preview -f prices.yaml --period last-month --prometheus-url http://localhost:9090
  kubectl finops preview -f billing/ --period last-month -o pdf --file drafts.pdf
  kubectl finops preview -f prices.yaml --write billing`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			q, err := o.previewRequest(cmd, &f)
			if err != nil {
				return err
			}
			return o.showPreview(cmd.Context(), &f, q)
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVarP(&f.files, "filename", "f", nil, "A `FILE` or directory of manifests, or - for standard input; can be repeated")
	flags.StringVar(&f.period, "period", "", "A UTC `PERIOD`: 2027-01, 2027-01-15, 2027-01-15T09, last-month, or FIRST..LAST with both included (default: the last seven days)")
	flags.StringVar(&f.by, "by", "", byUsage)
	flags.StringVar(&f.write, "write", "", "Save the manifests and chart values that bill the same in a new or empty `DIRECTORY`")
	flags.StringVar(&f.pdf.file, "file", stdoutPath, "With -o pdf, write the drafts as one PDF to `PATH`; - is standard output")
	flags.StringVar(&f.pdf.dir, "dir", "", "With -o pdf, write one PDF per draft to `DIRECTORY`")
	flags.StringVar(&f.service, "prometheus-service", "", "The Service to use if the cluster has several, as `NAMESPACE/NAME`")
	flags.StringArrayVar(&f.cloudBill, "cloud-bill", nil, "A `FILE` or directory of a cloud's bill in the FOCUS format; can be repeated")
	f.cloud.add(flags)
	f.add(flags)
	return cmd
}

// previewRequest checks all that needs no server.
func (o *options) previewRequest(cmd *cobra.Command, f *previewFlags) (q preview.Request, err error) {
	q = preview.Request{
		Now: o.now(), By: []bill.Key{bill.ByNamespace, bill.ByMeter}, Only: o.scope().Namespaces, Name: "preview", Timeout: f.timeout,
		Progress: func(done, all int) { o.progress(fmt.Sprintf("Measuring hour %d of %d", done+1, all)) },
	}
	if err := rejectEmpty(cmd, "period", "by", "write", "prometheus-service", "prometheus-url"); err != nil {
		return q, err
	}
	if err := f.validate(); err != nil {
		return q, err
	}
	if o.database {
		return q, bill.Invalidf("preview reads no database: leave out --database, or use the bill command")
	}
	if err := o.checkPDFTarget(cmd, f.pdf); err != nil {
		return q, err
	}
	if q.Period, err = previewPeriod(f.period, q.Now); err != nil {
		return q, err
	}
	if f.by != "" {
		if q.By, err = bill.ParseKeys(f.by); err != nil {
			return q, err
		}
	}
	if err := checkWriteDirectory(f.write); err != nil {
		return q, err
	}
	if err := o.readManifests(cmd.Context(), f.files, &q.Manifests); err != nil {
		return q, err
	}
	q.CloudBills, err = o.previewCloudBills(cmd.Context(), f)
	return q, err
}

func (o *options) previewCloudBills(ctx context.Context, f *previewFlags) (map[bill.Month][]cloudbill.Delivery, error) {
	bills := map[bill.Month][]cloudbill.Delivery{}
	if len(f.cloudBill) == 0 {
		if !reflect.ValueOf(f.cloud).IsZero() {
			return nil, bill.Invalidf("the flags for cloud costs need a bill: add --cloud-bill FILE")
		}
		return bills, nil
	}
	deliveries, err := o.readCloudBill(ctx, &f.cloud, cloudimport.Local{Paths: f.cloudBill})
	if err != nil {
		return nil, err
	}
	for month, delivery := range deliveries {
		bills[month] = []cloudbill.Delivery{delivery}
	}
	return bills, nil
}

// previewPeriod returns the hours of a period that have ended.
func previewPeriod(text string, now time.Time) (bill.Period, error) {
	end := hour.Of(now)
	if text == "" {
		return bill.Period{From: end.Add(-defaultPreviewLength), To: end}, nil
	}
	p, err := bill.ParseRange(text, now)
	if err != nil {
		return p, err
	}
	p.To = hour.Earlier(p.To, end)
	if !p.From.Before(p.To) {
		return p, bill.Invalidf("no hour of --period %q has ended; periods are in UTC, where it is %s", text, now.Format("2006-01-02T15:04"))
	}
	return p, nil
}

func (o *options) showPreview(ctx context.Context, f *previewFlags, q preview.Request) error {
	in := previewInput{Request: q}
	if err := o.connectPreview(ctx, f, &in); err != nil {
		return err
	}
	if err := o.addDefaults(ctx, &in); err != nil {
		return err
	}
	o.addNamespaces(ctx, &in)
	result, err := preview.Run(ctx, in.Request)
	if err != nil {
		return err
	}
	result.Warnings = append(in.warnings, result.Warnings...)
	for _, warning := range result.Warnings {
		o.warn(warning)
	}
	if result.ExamplePrices && o.output == outputCSV {
		o.warn("the amounts are at example prices")
	}
	if o.output == outputPDF {
		err = o.writePDFs(result.Statements, f.pdf)
	} else {
		err = o.print(previewResult(result, q.By, f.by == "", priceHint(f, &in, &result)))
	}
	if err != nil {
		return err
	}
	if f.write == "" {
		return nil
	}
	if in.shippedPrices {
		dropUnusedRates(&result.Manifests)
	}
	return o.writeInstallation(f.write, &result, in.values)
}

// priceHint tells how to replace example prices, unless the steps of --write do.
func priceHint(f *previewFlags, in *previewInput, r *preview.Result) string {
	switch {
	case !r.ExamplePrices || f.write != "":
		return ""
	case in.shippedPrices:
		return "To use your own prices, add --write DIR, edit DIR/20-prices.yaml and run preview -f DIR."
	}
	return "To use your own prices, enter them in PriceBook " + plugin.Printable(r.PriceBook) + " and remove spec.example."
}
