package billing

import (
	"context"
	"regexp"
	"strings"

	"github.com/spf13/pflag"

	"github.com/provider-finops/provider-finops/internal/billing/cloudimport"
	"github.com/provider-finops/provider-finops/internal/billing/focusfile"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// noExclusions is the value of --exclude that removes the stored ones.
const noExclusions = "none"

// cloudFlags say how a cloud's bill is read, like the fields of a CostJob's cloudCosts.
type cloudFlags struct {
	namespaceTag, cost          string
	exclude, excludeTags, rates []string
}

func (f *cloudFlags) add(flags *pflag.FlagSet) {
	flags.StringVar(&f.namespaceTag, "namespace-tag", "", "The `KEY` of the tag whose value is the namespace (default namespace)")
	flags.Var(lowercase(&f.cost), "cost", "The `COST` that counts: Billed or Effective (default Billed)")
	flags.StringArrayVar(&f.exclude, "exclude", nil, "Rows of the cluster's own cost, as `COLUMN=VALUE[,VALUE]`, or none; repeatable")
	flags.StringArrayVar(&f.excludeTags, "exclude-tag", nil, "Like --exclude, by a tag: `KEY[=VALUE[,VALUE]]`; repeatable")
	f.addRates(flags)
}

func (f *cloudFlags) addRates(flags *pflag.FlagSet) {
	flags.StringArrayVar(&f.rates, "exchange-rate", nil, "A rate into the PriceBook's currency and its first month, as `CURRENCY=RATE[@MONTH]`; repeatable")
}

// apply returns c with the flags that are set.
func (f *cloudFlags) apply(c cloudimport.Config) (cloudimport.Config, error) {
	if f.namespaceTag != "" {
		c.Settings.NamespaceTag = f.namespaceTag
	}
	if f.cost != "" {
		c.Settings.Cost = map[string]string{"billed": focusfile.Billed, "effective": focusfile.Effective}[strings.TrimSuffix(f.cost, "cost")]
		if c.Settings.Cost == "" {
			return c, bill.Invalidf("invalid --cost %q: use Billed or Effective", f.cost)
		}
	}
	var err error
	if len(f.exclude)+len(f.excludeTags) > 0 {
		if c.Settings.Exclude, err = f.exclusions(); err != nil {
			return c, err
		}
	}
	rates, err := f.exchangeRates()
	if err != nil {
		return c, err
	}
	c.Rates = c.Rates.With(rates)
	if err := c.Settings.Validate(); err != nil {
		return c, &bill.InputError{Err: err}
	}
	return c, nil
}

func (f *cloudFlags) exclusions() (all []focusfile.Exclusion, _ error) {
	for _, text := range f.exclude {
		if text == noExclusions {
			continue
		}
		column, values, _ := strings.Cut(text, "=")
		if strings.TrimSpace(column) == "" || values == "" {
			return nil, bill.Invalidf("invalid --exclude %q: use a column and values, such as ServiceCategory=Compute", text)
		}
		all = append(all, focusfile.Exclusion{Column: column, Values: strings.Split(values, ",")})
	}
	for _, text := range f.excludeTags {
		key, values, hasValues := strings.Cut(text, "=")
		if strings.TrimSpace(key) == "" || hasValues && values == "" {
			return nil, bill.Invalidf("invalid --exclude-tag %q: use a key with or without values, such as cluster=prod", text)
		}
		e := focusfile.Exclusion{Tag: key}
		if hasValues {
			e.Values = strings.Split(values, ",")
		}
		all = append(all, e)
	}
	return all, nil
}

var ratePattern = regexp.MustCompile(`^([A-Za-z]{3})=([0-9.]+)(?:@(.+))?$`)

func (f *cloudFlags) exchangeRates() (rates cloudimport.Rates, _ error) {
	for _, text := range f.rates {
		invalid := bill.Invalidf("invalid --exchange-rate %q: use a currency and a rate above zero, such as USD=0.92 or USD=0.92@2027-01", text)
		m := ratePattern.FindStringSubmatch(strings.TrimSpace(text))
		if m == nil {
			return nil, invalid
		}
		rate, err := decimal.Parse(m[2])
		from := bill.MonthNamed(m[3])
		if err != nil || rate.Sign() <= 0 || from.String() != m[3] {
			return nil, invalid
		}
		rates = append(rates, cloudimport.Rate{Currency: strings.ToUpper(m[1]), Rate: rate, From: from})
	}
	if err := rates.Validate(); err != nil {
		return nil, bill.Invalidf("invalid --exchange-rate: %v", err)
	}
	return rates, nil
}

// readCloudBill reads files and directories without a database, and prints the warnings.
func (o *options) readCloudBill(ctx context.Context, f *cloudFlags, files cloudimport.Local) (map[bill.Month]cloudbill.Delivery, error) {
	c, err := f.apply(cloudimport.Config{Name: "files"})
	if err != nil {
		return nil, err
	}
	files.Options.Settings = c.Settings
	exports, err := o.readExports(ctx, files)
	if err != nil {
		return nil, err
	}
	return cloudimport.Deliveries(c.Name, exports, c.Rates), nil
}

func (o *options) readExports(ctx context.Context, files cloudimport.Local) ([]*cloudimport.Export, error) {
	files.ClockOffset = o.clockOffset
	exports, warnings, err := files.Read(ctx)
	for _, warning := range warnings {
		o.warn(warning)
	}
	return exports, err
}
