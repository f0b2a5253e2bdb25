package whatif

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// These patterns and the checks below repeat the validation of the CRDs, because a
// price file never passes an API server.
var (
	currencyCode = regexp.MustCompile(`^[A-Z]{3}$`)
	plainDecimal = regexp.MustCompile(`^([0-9]+(\.[0-9]+)?)?$`)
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
	case spec.Rates == nil || *spec.Rates == v1alpha1.PriceRates{}:
		return errors.New(`spec.rates must have a rate; use "0" to make usage free`)
	}
	given := objects.PriceBook(&book).Rates
	for _, field := range pricing.Fields() {
		if !plainDecimal.MatchString(given[field]) {
			return fmt.Errorf(`spec.rates.%s must be a plain decimal such as "0.031", not %.60q`, field, given[field])
		}
	}
	rates, rounded, err := pricing.Parse(given)
	if err != nil {
		return fmt.Errorf("spec.rates: %w", err)
	}
	p.PriceBook = &pricing.Prices{Currency: book.Spec.Currency, Rates: rates}
	p.warnings = slices.Concat(rounded, describe("PriceBook", warning.Rates(objects.PriceBook(&book))))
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
	p.Offerings[name] = terms
	return nil
}

func validatePricing(p v1alpha1.Pricing) error {
	if fee := p.SubscriptionFee; fee != nil && fee.Currency != "" && !currencyCode.MatchString(fee.Currency) {
		return fmt.Errorf("subscriptionFee.currency must be three capital letters, such as EUR, not %.60q", fee.Currency)
	}
	for i, declared := range p.ResourcePricing {
		switch m := declared.Margins; {
		case !meter.Known(meter.Name(declared.Name)):
			return fmt.Errorf("resourcePricing[%d].name must be one of %v, not %.60q", i, meter.Sources(), declared.Name)
		case m == nil:
		case m.AbsoluteMicros != nil && m.FactorMilli != nil:
			return fmt.Errorf("resourcePricing[%d].margins must have only one of absoluteMicros and factorMilli", i)
		case *cmp.Or(m.AbsoluteMicros, m.FactorMilli, new(int64)) < 0:
			return fmt.Errorf("resourcePricing[%d].margins must not be negative; for a discount of 10%%, use factorMilli: 900", i)
		}
	}
	_, err := objects.Terms(p)
	return err
}
