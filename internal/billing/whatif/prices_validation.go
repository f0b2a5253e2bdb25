package whatif

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// maxCloudFactor is the limit in the Offering's CRD.
const maxCloudFactor = 1_000_000

// These patterns and the checks below repeat the validation of the CRDs, because a
// price file never passes an API server.
var (
	currencyCode = regexp.MustCompile(`^[A-Z]{3}$`)
	plainDecimal = regexp.MustCompile(`^([0-9]+(\.[0-9]+)?)?$`)
)

const (
	maxScheduled   = 36
	maxCustomRates = 1000
)

// YAML reads 300.000 as 300, although the dot may separate thousands, and 0300 as the octal
// number 192. Other spellings, such as 500000000.00 and 007, have only one value.
var misreadNumber = regexp.MustCompile(`^([1-9][0-9]{0,2}\.000|0+[1-7][0-7]+)$`)

// checkNumber refuses a whole number whose spelling suggests another value.
func checkNumber(line int, key, value string) error {
	if (strings.HasSuffix(key, "Micros") || strings.HasSuffix(key, "Milli")) && misreadNumber.MatchString(value) {
		return fmt.Errorf("line %d: %.60s %.60s is ambiguous; write a whole number without separators or leading zeros: 300.00 is 300000000 micros", line, key, value)
	}
	return nil
}

func (p *Prices) addPriceBook(object []byte) error {
	var book v1alpha1.PriceBook
	if err := decodeStrict(object, &book); err != nil {
		return err
	}
	switch spec := book.Spec; {
	case p.PriceBook != nil:
		return fmt.Errorf("%q is a second PriceBook; keep one, since it replaces all rates", book.Name)
	case !currencyCode.MatchString(spec.Currency):
		return fmt.Errorf("spec.currency must be three capital letters, such as EUR, not %.60q", spec.Currency)
	case spec.ValuationMode != v1alpha1.ValuationModeCurrency:
		return fmt.Errorf("spec.valuationMode must be currency, not %.60q", spec.ValuationMode)
	}
	given := objects.PriceBook(&book)
	if err := validateRates(book.Spec, given); err != nil {
		return err
	}
	rounded, err := given.Validate()
	if err != nil {
		return fmt.Errorf("spec.%w", err)
	}
	timeline := given.Timeline()
	if last := timeline[len(timeline)-1]; len(last.Rates) == 0 && len(last.Custom) == 0 {
		return errors.New(noRate)
	}
	p.PriceBook = &timeline[0].Prices
	p.Example = given.Example
	for _, dated := range timeline[1:] {
		p.Scheduled = append(p.Scheduled, rerating.DatedPrices(dated))
	}
	p.warnings = describe("PriceBook", warning.Rates(given))
	if rounded != "" {
		p.warnings = slices.Insert(p.warnings, 0, rounded)
	}
	return nil
}

const noRate = `spec.rates must have a rate, unless customRates or scheduled has one; use "0" to make usage free`

// validateRates checks what [pricing.PriceBook.Validate] leaves to the CRD.
func validateRates(spec v1alpha1.PriceBookSpec, given pricing.PriceBook) error {
	if given.Rates == nil && len(given.Custom) == 0 && len(given.Scheduled) == 0 {
		return errors.New(noRate)
	}
	if len(spec.Scheduled) > maxScheduled {
		return fmt.Errorf("spec.scheduled has %d entries; keep at most %d", len(spec.Scheduled), maxScheduled)
	}
	if err := validateEntry("spec", given.Rates, spec.CustomRates); err != nil {
		return err
	}
	for i, entry := range spec.Scheduled {
		path := fmt.Sprintf("spec.scheduled[%d]", i)
		if entry.From.IsZero() {
			return fmt.Errorf("%s.from is required, such as 2027-06-01T00:00:00Z", path)
		}
		if err := validateEntry(path, given.Scheduled[i].Rates, entry.CustomRates); err != nil {
			return err
		}
	}
	return nil
}

func validateEntry(path string, rates pricing.Rates, custom []v1alpha1.CustomRate) error {
	for _, field := range pricing.Fields() {
		if strings.HasPrefix(rates[field], "-") {
			return fmt.Errorf(`%s.rates.%s must be a plain decimal such as "0.031", not %.60q: a price cannot be negative`, path, field, rates[field])
		}
		if !plainDecimal.MatchString(rates[field]) {
			return fmt.Errorf(`%s.rates.%s must be a plain decimal such as "0.031", not %.60q`, path, field, rates[field])
		}
	}
	if _, _, err := pricing.Parse(rates); err != nil {
		return fmt.Errorf("%s.rates: %w", path, err)
	}
	if len(custom) > maxCustomRates {
		return fmt.Errorf("%s.customRates has %d entries; keep at most %d", path, len(custom), maxCustomRates)
	}
	for i, r := range custom {
		switch class := string(r.Class); {
		case r.Per != "" && r.Per != v1alpha1.RatePeriodHour && r.Per != v1alpha1.RatePeriodMonth:
			return fmt.Errorf("%s.customRates[%d].per must be Hour or Month, not %.60q", path, i, r.Per)
		case utf8.RuneCountInString(class) > meter.MaxClassRunes || strings.ContainsFunc(class, unicode.IsControl):
			return fmt.Errorf("%s.customRates[%d].class must be at most %d printable characters, not %.60q", path, i, meter.MaxClassRunes, class)
		}
	}
	return nil
}

func (p *Prices) addOffering(object []byte) error {
	var offering v1alpha1.Offering
	if err := decodeStrict(object, &offering); err != nil {
		return err
	}
	var present struct {
		Spec map[string]any `json:"spec"`
	}
	name := offering.Namespace + "/" + offering.Name
	switch _, repeated := p.Offerings[name]; {
	case offering.Namespace == "" || offering.Name == "":
		return errors.New("metadata.namespace and metadata.name must name the Offering to replace")
	case repeated:
		return fmt.Errorf("the Offering %q is repeated; keep one", name)
	case json.Unmarshal(object, &present) != nil || present.Spec["pricing"] == nil:
		return errors.New("spec.pricing is required; use {} to make the Offering free")
	}
	terms := offering.Spec.Pricing
	if err := validatePricing(terms); err != nil {
		return fmt.Errorf("spec.pricing of Offering %q: %w", name, err)
	}
	slices.SortFunc(terms.ResourcePricing, func(a, b v1alpha1.Meter) int { return cmp.Compare(a.Name, b.Name) })
	slices.SortFunc(terms.CustomMeters, func(a, b v1alpha1.CustomMeterPricing) int { return cmp.Compare(a.Name, b.Name) })
	p.Offerings[name] = terms
	return nil
}

func validatePricing(p v1alpha1.Pricing) error {
	if fee := p.SubscriptionFee; fee != nil && fee.Currency != "" && !currencyCode.MatchString(fee.Currency) {
		return fmt.Errorf("subscriptionFee.currency must be three capital letters, such as EUR, not %.60q", fee.Currency)
	}
	if factor := objects.CloudFactor(p); p.CloudCosts != nil && (factor < 1 || factor > maxCloudFactor) {
		return fmt.Errorf("cloudCosts.factorMilli must be from 1 to %d, such as 1100, not %d", maxCloudFactor, factor)
	}
	for i, declared := range p.ResourcePricing {
		if !meter.Known(meter.Name(declared.Name)) {
			return fmt.Errorf("resourcePricing[%d].name must be one of %v, not %.60q; list a CustomMeter in customMeters", i, meter.Sources(), declared.Name)
		}
		if err := cmp.Or(validateMargins(declared.Margins), validatePer(declared.Monthly)); err != nil {
			return fmt.Errorf("resourcePricing[%d].%w", i, err)
		}
	}
	seen := map[meter.Name]bool{}
	for i, declared := range p.CustomMeters {
		name := meter.Name(declared.Name)
		switch {
		case !name.Custom() || name != name.Meter():
			return fmt.Errorf("customMeters[%d].name must be the name of a CustomMeter, without a class, not %.60q", i, name)
		case seen[name]:
			return fmt.Errorf("customMeters[%d] repeats %s; keep one", i, name)
		}
		if err := cmp.Or(validateMargins(declared.Margins), validatePer(declared.Monthly)); err != nil {
			return fmt.Errorf("customMeters[%d].%w", i, err)
		}
		seen[name] = true
	}
	if failure := offeringTerms(p).CheckMonthlyPeriods(nil); failure.Reason != "" {
		return errors.New(strings.TrimPrefix(failure.Message, "pricing."))
	}
	_, err := objects.Terms(p)
	return err
}

func validatePer(m *v1alpha1.MonthlyTerms) error {
	if m != nil && m.Per != "" && m.Per != v1alpha1.TermsPerHour && m.Per != v1alpha1.TermsPerMonth {
		return fmt.Errorf("monthly.per must be Hour or Month, not %.60q", m.Per)
	}
	return nil
}

func validateMargins(m *v1alpha1.Margins) error {
	switch {
	case m == nil:
	case m.AbsoluteMicros != nil && m.FactorMilli != nil:
		return errors.New("margins must have only one of absoluteMicros and factorMilli")
	case *cmp.Or(m.AbsoluteMicros, m.FactorMilli, new(int64)) < 0:
		return errors.New("margins must not be negative; for a discount of 10%, use factorMilli: 900")
	}
	return nil
}
