package cloud

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestSelect checks which OpenCost settings result from the option blocks of a
// FinOpsProvider.
func TestSelect(t *testing.T) {
	type want struct {
		Settings Settings
		OK       bool
	}
	cases := map[string]struct {
		reason  string
		options Options
		want    want
	}{
		"AWS": {
			reason:  "A cloud block with a Secret is selected.",
			options: Options{AWS: &Vendor{IntegrationSecret: "aws"}},
			want:    want{Settings{IntegrationSecret: "aws"}, true},
		},
		"GCPPricebook": {
			reason:  "The Pricebook source enables custom pricing.",
			options: Options{GCP: &Vendor{IntegrationSecret: "gcp", PricingModelSource: "Pricebook"}},
			want:    want{Settings{IntegrationSecret: "gcp", CustomPricing: true}, true},
		},
		"AzurePriceBook": {
			reason:  "The source is case-sensitive.",
			options: Options{Azure: &Vendor{IntegrationSecret: "azure", PricingModelSource: "PriceBook"}},
			want:    want{Settings{IntegrationSecret: "azure"}, true},
		},
		"CloudWithoutSecret": {
			reason:  "A cloud block without a Secret is not usable.",
			options: Options{AWS: &Vendor{PricingModelSource: "Pricebook"}},
			want:    want{Settings{}, false},
		},
		"OnPremises": {
			reason:  "The on-premises block always enables custom pricing.",
			options: Options{OnPremises: true},
			want:    want{Settings{CustomPricing: true}, true},
		},
		"FirstUsable": {
			reason:  "Unusable blocks are skipped.",
			options: Options{AWS: &Vendor{}, GCP: &Vendor{IntegrationSecret: "gcp"}, OnPremises: true},
			want:    want{Settings{IntegrationSecret: "gcp"}, true},
		},
		"None": {
			reason: "Empty options select nothing.",
			want:   want{Settings{}, false},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s, ok := tc.options.Select()
			if diff := cmp.Diff(tc.want, want{s, ok}); diff != "" {
				t.Errorf("\n%s\nSelect(): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestWarning(t *testing.T) {
	cases := map[string]struct {
		reason  string
		options Options
		want    string
	}{
		"Empty": {
			reason: "Empty options cause no warning.",
		},
		"OnPremises": {
			reason:  "The on-premises block causes no warning.",
			options: Options{OnPremises: true},
		},
		"Effective": {
			reason:  "Valid options cause no warning.",
			options: Options{AWS: &Vendor{IntegrationSecret: "s", PricingModelSource: "Pricebook"}},
		},
		"NoSource": {
			reason:  "pricingModelSource is optional.",
			options: Options{AWS: &Vendor{IntegrationSecret: "s"}},
		},
		"NoSecret": {
			reason:  "The warning names the block that lacks a Secret.",
			options: Options{Azure: &Vendor{PricingModelSource: "Pricebook"}},
			want:    "azureoptions has no effect without a cloudIntegrationSecret",
		},
		"OtherSource": {
			reason:  "The warning quotes the unrecognized source and omits the Secret's name.",
			options: Options{GCP: &Vendor{IntegrationSecret: "hidden", PricingModelSource: "pricebook"}},
			want:    `pricingModelSource "pricebook" of gcpoptions has no effect; only Pricebook enables custom pricing`,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, tc.options.Warning()); diff != "" {
				t.Errorf("\n%s\nWarning(): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
