package v1alpha1_test

import (
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

const (
	sharedCost = `
apiVersion: finops.stakater.com/v1alpha1
kind: SharedCost
metadata: {name: platform-team}
spec: {displayName: Platform team, amount: "10000.00", currency: EUR, recipients: {matchLabels: {stage: prod}}, from: 2027-01}
`
	cloudCostJob = `
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: cloud}
spec:
  type: CloudCostCollection
  cloudCosts:
    s3: {endpoint: "https://s3.platform.example", bucket: bills, prefix: focus/, credentialsSecret: bills}
    exclude: [{column: ServiceCategory, values: [Compute]}, {tag: cluster}]
    exchangeRates: [{currency: USD, rate: "0.92", from: 2027-01}]
`
)

type fields = map[string]any

func TestSharedCostRules(t *testing.T) {
	const onePool = "set exactly one of amount, namespaces and cloudCosts"
	without := func(changes ...change) []change {
		return append(changes, change{"spec.amount", absent}, change{"spec.currency", absent})
	}
	byMeter := func(name string) []change { return []change{{"spec.split", "Meter"}, {"spec.meter", name}} }
	c := apitest.Client(t)
	for name, tc := range map[string]struct {
		changes []change
		want    rejection
	}{
		"Amount":          {},
		"Namespaces":      {changes: without(change{"spec.namespaces.matchLabels.purpose", "system"})},
		"CloudCosts":      {changes: without(change{"spec.cloudCosts", fields{}})},
		"NoPool":          {without(), rejection{"spec", onePool}},
		"TwoPools":        {[]change{{"spec.cloudCosts", fields{}}}, rejection{"spec", onePool}},
		"EmptySelector":   {without(change{"spec.namespaces", fields{}}), rejection{"spec.namespaces", "{purpose: system}"}},
		"NoCurrency":      {[]change{{"spec.currency", absent}}, rejection{"spec", "other pools have the PriceBook's currency"}},
		"NegativeAmount":  {[]change{{"spec.amount", "-1"}}, rejection{"spec.amount", `such as "800.00"`}},
		"MonthsReversed":  {[]change{{"spec.until", "2026-12"}}, rejection{"spec", "until: 2027-12"}},
		"UnknownSplit":    {[]change{{"spec.split", "Equal"}}, rejection{"spec.split", `"Cost", "Even", "Meter"`}},
		"SplitNeedsMeter": {[]change{{"spec.split", "Meter"}}, rejection{"spec", "{split: Meter, meter: cpuHour}"}},
		"MeterNeedsSplit": {[]change{{"spec.meter", "cpuHour"}}, rejection{"spec", "{split: Meter, meter: cpuHour}"}},
		"Class":           {changes: byMeter("storage/ssd")},
		"Fee":             {byMeter("subscription"), rejection{"spec.meter", "such as cpuHour"}},
		"ClassOfBuiltIn":  {byMeter("cpuHour/spot"), rejection{"spec.meter", "the name of a CustomMeter"}},
	} {
		assertRejected(t, name, dryRun(t, c, object(t, "", sharedCost, tc.changes...)), tc.want)
	}
}

func TestCloudCostRules(t *testing.T) {
	const (
		at    = "spec.cloudCosts"
		typed = "cloudCosts is required for the type CloudCostCollection, and not allowed for others"
	)
	exclude := func(f fields) []change { return []change{{at + ".exclude", []any{f}}} }
	c := apitest.Client(t)
	ns := apitest.Namespace(t, c)
	for name, tc := range map[string]struct {
		changes []change
		want    rejection
	}{
		"Valid":            {},
		"NoSettings":       {[]change{{at, absent}}, rejection{"spec", typed}},
		"OtherType":        {[]change{{"spec.type", absent}}, rejection{"spec", typed}},
		"HTTP":             {[]change{{at + ".s3.endpoint", "http://s3.example"}}, rejection{at + ".s3", "unless allowHTTP is true"}},
		"AllowedHTTP":      {changes: []change{{at + ".s3.endpoint", "http://s3.example"}, {at + ".s3.allowHTTP", true}}},
		"EndpointWithPath": {[]change{{at + ".s3.endpoint", "https://s3.example/bills"}}, rejection{at + ".s3.endpoint", "such as https://s3.example.com"}},
		"ParentFolder":     {[]change{{at + ".s3.prefix", "../focus"}}, rejection{at + ".s3.prefix", "such as focus/"}},
		"UnknownCost":      {[]change{{at + ".cost", "List"}}, rejection{at + ".cost", `"Billed", "Effective"`}},
		"ColumnAndTag":     {exclude(fields{"column": "a", "tag": "b", "values": []any{"c"}}), rejection{at + ".exclude[0]", "values: [Compute]}"}},
		"ColumnAlone":      {exclude(fields{"column": "a"}), rejection{at + ".exclude[0]", "values: [Compute]}"}},
		"ZeroRate":         {[]change{{at + ".exchangeRates", []any{fields{"currency": "USD", "rate": "0.0"}}}}, rejection{at + ".exchangeRates[0].rate", `such as "0.92"`}},
		"LongWait":         {[]change{{at + ".completeAfter", "721h"}}, rejection{at + ".completeAfter", "such as 120h"}},
	} {
		assertRejected(t, name, dryRun(t, c, object(t, ns, cloudCostJob, tc.changes...)), tc.want)
	}
}

func TestTermRules(t *testing.T) {
	surcharge := func(key string, value any) []change {
		f := fields{"id": "support", "percent": "15"}
		f[key] = value
		return []change{{"spec.surcharges", []any{f}}}
	}
	per := func(period string) []change {
		return []change{{"spec.pricing.resourcePricing", []any{fields{"name": "pvGbHour", "monthly": fields{"included": "10", "per": period}}}}}
	}
	c := apitest.Client(t)
	ns := apitest.Namespace(t, c)
	for name, tc := range map[string]struct {
		manifest string
		changes  []change
		want     rejection
	}{
		"Surcharge":         {manifest: billingAccount, changes: surcharge("minimum", "800")},
		"LargestSurcharge":  {manifest: billingAccount, changes: surcharge("percent", "1000.0")},
		"SurchargeTooLarge": {billingAccount, surcharge("percent", "1000.1"), rejection{"spec.surcharges[0].percent", `such as "15"`}},
		"Class":             {manifest: billingAccount, changes: surcharge("meters", []any{"storage/ssd"})},
		"ClassOfBuiltIn":    {billingAccount, surcharge("meters", []any{"cpuHour/spot"}), rejection{"spec.surcharges[0].meters[0]", "the name of a CustomMeter"}},
		"Offering":          {manifest: billingAccount, changes: surcharge("offerings", []any{"catalogue/business"})},
		"OfferingByName":    {billingAccount, surcharge("offerings", []any{"business"}), rejection{"spec.surcharges[0].offerings[0]", "[a-z0-9])?$'"}},
		"NoOfferings":       {billingAccount, surcharge("offerings", []any{}), rejection{"spec.surcharges[0].offerings", "at least 1 items"}},
		"PerMonth":          {manifest: offering, changes: per("Month")},
		"PerDay":            {offering, per("Day"), rejection{"spec.pricing.resourcePricing[0].monthly.per", `"Hour", "Month"`}},
		"OnlyCloudCosts":    {manifest: offering, changes: []change{{"spec.pricing.cloudCosts", fields{}}}},
		"CloudFactorIsZero": {offering, []change{{"spec.pricing.cloudCosts.factorMilli", int64(0)}}, rejection{"spec.pricing.cloudCosts.factorMilli", "greater than or equal to 1"}},
	} {
		assertRejected(t, name, dryRun(t, c, object(t, ns, tc.manifest, tc.changes...)), tc.want)
	}
}
