// Package cloud derives OpenCost settings from the options of a FinOpsProvider.
//
// The option blocks are checked in a fixed order and the first usable one wins. A
// cloud block is usable only if it names a Secret; without one it does not fall
// back to the on-premises settings.
package cloud

import "fmt"

// Pricebook is the only recognized pricingModelSource. Any other value leaves
// OpenCost's custom pricing unchanged.
const Pricebook = "Pricebook"

// A Vendor holds the options of one cloud vendor.
type Vendor struct {
	// IntegrationSecret is the name of the Secret that OpenCost uses.
	IntegrationSecret string

	// PricingModelSource enables custom pricing if it equals [Pricebook].
	PricingModelSource string
}

// Options are the option blocks of a FinOpsProvider. Unset blocks are nil.
type Options struct {
	AWS   *Vendor
	GCP   *Vendor
	Azure *Vendor

	// OnPremises is true if the on-premises block is set.
	OnPremises bool
}

// Settings are the OpenCost features to enable. A zero field leaves its feature
// unchanged.
type Settings struct {
	// IntegrationSecret enables cloud costs, using the named Secret.
	IntegrationSecret string

	// CustomPricing enables pricing from PriceBooks.
	CustomPricing bool
}

// vendors returns the cloud blocks and their API field names in order of
// precedence.
func (o Options) vendors() []block {
	return []block{{"awsoptions", o.AWS}, {"gcpoptions", o.GCP}, {"azureoptions", o.Azure}}
}

type block struct {
	name   string
	vendor *Vendor
}

// Select returns the settings of the first usable block, or false if there is
// none.
func (o Options) Select() (Settings, bool) {
	for _, v := range o.vendors() {
		if v.vendor != nil && v.vendor.IntegrationSecret != "" {
			return Settings{
				IntegrationSecret: v.vendor.IntegrationSecret,
				CustomPricing:     v.vendor.PricingModelSource == Pricebook,
			}, true
		}
	}
	if o.OnPremises {
		return Settings{CustomPricing: true}, true
	}

	return Settings{}, false
}

// Warning describes the first option that is set but has no effect, or returns
// "". It never includes the name of a Secret.
func (o Options) Warning() string {
	for _, v := range o.vendors() {
		switch {
		case v.vendor == nil:
			continue
		case v.vendor.IntegrationSecret == "":
			return v.name + " has no effect without a cloudIntegrationSecret"
		case v.vendor.PricingModelSource != "" && v.vendor.PricingModelSource != Pricebook:
			return fmt.Sprintf("pricingModelSource %q of %s has no effect; only %s enables custom pricing", v.vendor.PricingModelSource, v.name, Pricebook)
		}
	}

	return ""
}
