package v1alpha1_test

import (
	"context"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

const (
	notNamedDefault = "FinOpsProvider must be named 'default' (singleton)."
	noOption        = "At least one provider option (awsoptions, gcpoptions, azureoptions, onpremoptions) must be set"
	notOneOption    = "Exactly one provider option (awsoptions, gcpoptions, azureoptions, onpremoptions) must be set"
	notADuration    = "must be a Go duration such as 90s, 1h or 24h"
	badPeriod       = "period must be a Go duration (e.g. '1h') for ActivatedAt alignment, or a plain integer for boundary alignments"
	bothMargins     = "absoluteMicros and factorMilli are mutually exclusive — set only one"
	emptySource     = "at least one of resourceType, name, or namespace must be set"
)

// TestCreate checks the CRDs' validation rules. Each case changes fields of a
// minimal valid manifest. want is the rejected field ("<nil>" for the whole
// object) and the end of the message; without it, the object must be accepted.
func TestCreate(t *testing.T) {
	c := apitest.Client(t)
	ns := apitest.Namespace(t, c)

	fee := func(alignment, period string) change {
		return change{"spec.pricing.subscriptionFee", map[string]any{"tickAlignment": alignment, "period": period, "priceMicros": int64(1)}}
	}
	feeWithout := func(field string) change {
		f := map[string]any{"tickAlignment": "ActivatedAt", "period": "1h", "priceMicros": int64(1)}
		delete(f, field)
		return change{"spec.pricing.subscriptionFee", f}
	}
	meter := func(name string, margins map[string]any) change {
		m := map[string]any{"name": name}
		if margins != nil {
			m["margins"] = margins
		}
		return change{"spec.pricing.resourcePricing", []any{m}}
	}
	basis := func(name, basis string) change {
		return change{"spec.pricing.resourcePricing", []any{map[string]any{"name": name, "basis": basis}}}
	}
	source := func(s map[string]any) change { return change{"spec.usageSources", []any{s}} }
	empty := map[string]any{}

	cases := map[string]struct {
		reason   string
		manifest string
		changes  []change
		want     rejection
	}{
		"ProviderDefault": {reason: "The name default is accepted.", manifest: provider},
		"ProviderWrongName": {
			reason: "Any other name is rejected.", manifest: provider,
			changes: []change{{"metadata.name", "other"}},
			want:    rejection{"<nil>", notNamedDefault},
		},
		"ProviderEmptyBlocks": {
			reason: "An empty block counts as set.", manifest: provider,
			changes: []change{{"spec.onpremoptions", absent}, {"spec.awsoptions", empty}},
		},
		"ProviderWithoutSpec": {
			reason: "Without a spec its rules would never run.", manifest: provider,
			changes: []change{{"spec", absent}},
			want:    rejection{"spec", "Required value"},
		},
		"ProviderNoOption": {
			reason: "An empty spec selects no provider.", manifest: provider,
			changes: []change{{"spec", empty}},
			want:    rejection{"spec", noOption},
		},
		"ProviderNotExactlyOneOption": {
			reason: "An empty spec fails both rules.", manifest: provider,
			changes: []change{{"spec", empty}},
			want:    rejection{"spec", notOneOption},
		},
		"ProviderTwoOptions": {
			reason: "Provider options are mutually exclusive.", manifest: provider,
			changes: []change{{"spec.gcpoptions", empty}},
			want:    rejection{"spec", notOneOption},
		},
		"ProviderAllOptions": {
			reason: "Provider options are mutually exclusive.", manifest: provider,
			changes: []change{{"spec.awsoptions", empty}, {"spec.gcpoptions", empty}, {"spec.azureoptions", empty}},
			want:    rejection{"spec", notOneOption},
		},

		"BookMinimal":       {reason: "Rates are optional in the schema.", manifest: priceBook},
		"BookPercent":       {reason: "The mode is accepted.", manifest: priceBook, changes: []change{{"spec.valuationMode", "percent"}}},
		"BookOtherMode":     {reason: "Unknown modes are rejected.", manifest: priceBook, changes: []change{{"spec.valuationMode", "Currency"}}, want: rejection{"spec.valuationMode", `supported values: "currency", "percent"`}},
		"BookWithoutMode":   {reason: "The mode has no default.", manifest: priceBook, changes: []change{{"spec.valuationMode", absent}}, want: rejection{"spec.valuationMode", "Required value"}},
		"BookWithoutSpec":   {reason: "The spec is required.", manifest: priceBook, changes: []change{{"spec", absent}}, want: rejection{"spec", "Required value"}},
		"CurrencyLowerCase": {reason: "Currency codes must be upper case.", manifest: priceBook, changes: []change{{"spec.currency", "eur"}}, want: rejection{"spec.currency", "in body should match '^[A-Z]{3}$'"}},
		"CurrencyExample":   {reason: "The error shows an example.", manifest: priceBook, changes: []change{{"spec.currency", "eur"}}, want: rejection{"spec.currency", "such as EUR"}},
		"CurrencyTooLong":   {reason: "Currency codes have three letters.", manifest: priceBook, changes: []change{{"spec.currency", "EURO"}}, want: rejection{"spec.currency", "in body should match '^[A-Z]{3}$'"}},
		"CurrencyMissing":   {reason: "The currency is required.", manifest: priceBook, changes: []change{{"spec.currency", absent}}, want: rejection{"spec.currency", "Required value"}},

		"JobWithoutSpec":     {reason: "All of the spec has defaults.", manifest: costJob},
		"JobChargeType":      {reason: "The charge collector type is accepted.", manifest: costJob, changes: []change{{"spec.type", "SubscriptionChargeCollection"}}},
		"JobOtherType":       {reason: "Unknown types are rejected.", manifest: costJob, changes: []change{{"spec.type", "Everything"}}, want: rejection{"spec.type", `supported values: "ResourceCostCollection", "SubscriptionChargeCollection", "CustomMeterCollection", "MonthClose", "CloudCostCollection"`}},
		"ShardBounds":        {reason: "The bounds themselves are allowed.", manifest: costJob, changes: []change{{"spec.sharding", map[string]any{"namespacesPerShard": int64(1), "concurrency": int64(32)}}}},
		"ShardSizeZero":      {reason: "A shard needs at least one namespace.", manifest: costJob, changes: []change{{"spec.sharding", map[string]any{"namespacesPerShard": int64(0)}}}, want: rejection{"spec.sharding.namespacesPerShard", "should be greater than or equal to 1"}},
		"ShardNoConcurrency": {reason: "Concurrency must be positive.", manifest: costJob, changes: []change{{"spec.sharding", map[string]any{"concurrency": int64(0)}}}, want: rejection{"spec.sharding.concurrency", "should be greater than or equal to 1"}},
		"ShardConcurrency33": {reason: "Concurrency is capped to protect OpenCost.", manifest: costJob, changes: []change{{"spec.sharding", map[string]any{"concurrency": int64(33)}}}, want: rejection{"spec.sharding.concurrency", "should be less than or equal to 32"}},

		"OfferingFree":              {reason: "Empty pricing charges nothing and is allowed.", manifest: offering},
		"OfferingWithoutSpec":       {reason: "The spec is required.", manifest: offering, changes: []change{{"spec", absent}}, want: rejection{"spec", "Required value"}},
		"OfferingWithoutPricing":    {reason: "A free Offering needs explicit empty pricing.", manifest: offering, changes: []change{{"spec", empty}}, want: rejection{"spec.pricing", "Required value"}},
		"FeeByActivation":           {reason: "ActivatedAt accepts a duration.", manifest: offering, changes: []change{fee("ActivatedAt", "90m")}},
		"FeeBadPeriod":              {reason: "Compound durations are rejected.", manifest: offering, changes: []change{fee("ActivatedAt", "1h30m")}, want: rejection{"spec.pricing.subscriptionFee", badPeriod}},
		"FeePeriodTooLong":          {reason: "Eight characters at most.", manifest: offering, changes: []change{fee("ActivatedAt", "12345678h")}, want: rejection{"spec.pricing.subscriptionFee.period", "may not be more than 8 bytes"}},
		"FeeWithoutPeriod":          {reason: "The period is required.", manifest: offering, changes: []change{feeWithout("period")}, want: rejection{"spec.pricing.subscriptionFee.period", "Required value"}},
		"FeeWithoutAlignment":       {reason: "The alignment is required.", manifest: offering, changes: []change{feeWithout("tickAlignment")}, want: rejection{"spec.pricing.subscriptionFee.tickAlignment", "Required value"}},
		"FeeWithoutPrice":           {reason: "priceMicros is required.", manifest: offering, changes: []change{feeWithout("priceMicros")}, want: rejection{"spec.pricing.subscriptionFee.priceMicros", "Required value"}},
		"FeeOtherAlignment":         {reason: "Unknown alignments are rejected.", manifest: offering, changes: []change{fee("WeekBoundary", "1")}, want: rejection{"spec.pricing.subscriptionFee.tickAlignment", `supported values: "ActivatedAt", "HourBoundary", "DayBoundary", "MonthBoundary"`}},
		"FeeZero":                   {reason: "A fee must be positive.", manifest: offering, changes: []change{fee("ActivatedAt", "1h"), {"spec.pricing.subscriptionFee.priceMicros", int64(0)}}, want: rejection{"spec.pricing.subscriptionFee.priceMicros", "should be greater than or equal to 1"}},
		"MinPeriodsOne":             {reason: "The minimum is accepted.", manifest: offering, changes: []change{fee("ActivatedAt", "1h"), {"spec.pricing.subscriptionFee.minPeriods", int64(1)}}},
		"MinPeriodsZero":            {reason: "minPeriods must be positive if set.", manifest: offering, changes: []change{fee("ActivatedAt", "1h"), {"spec.pricing.subscriptionFee.minPeriods", int64(0)}}, want: rejection{"spec.pricing.subscriptionFee.minPeriods", "should be greater than or equal to 1"}},
		"MinPeriodsTooMany":         {reason: "The counter has 32 bits.", manifest: offering, changes: []change{fee("ActivatedAt", "1h"), {"spec.pricing.subscriptionFee.minPeriods", int64(1) << 31}}, want: rejection{"spec.pricing.subscriptionFee.minPeriods", "should be less than or equal to 2147483647"}},
		"AllMeters":                 {reason: "Duplicate meters are accepted.", manifest: offering, changes: []change{{"spec.pricing.resourcePricing", []any{map[string]any{"name": "subscription"}, map[string]any{"name": "cpuHour"}, map[string]any{"name": "gpuHour"}, map[string]any{"name": "ramGbHour"}, map[string]any{"name": "pvGbHour"}, map[string]any{"name": "networkGb"}, map[string]any{"name": "networkGb"}}}}},
		"MeterUnknown":              {reason: "Unknown meters are rejected.", manifest: offering, changes: []change{meter("pvcGbHour", nil)}, want: rejection{"spec.pricing.resourcePricing[0].name", `supported values: "subscription", "cpuHour", "gpuHour", "ramGbHour", "pvGbHour", "networkGb"`}},
		"MeterUnnamed":              {reason: "The meter name is required.", manifest: offering, changes: []change{{"spec.pricing.resourcePricing", []any{map[string]any{}}}}, want: rejection{"spec.pricing.resourcePricing[0].name", "Required value"}},
		"MarginAbsoluteZero":        {reason: "A zero amount is a valid margin.", manifest: offering, changes: []change{meter("cpuHour", map[string]any{"absoluteMicros": int64(0)})}},
		"MarginFactorZero":          {reason: "A zero factor is a valid margin.", manifest: offering, changes: []change{meter("cpuHour", map[string]any{"factorMilli": int64(0)})}},
		"MarginBoth":                {reason: "The margins are mutually exclusive.", manifest: offering, changes: []change{meter("cpuHour", map[string]any{"absoluteMicros": int64(1), "factorMilli": int64(1)})}, want: rejection{"spec.pricing.resourcePricing[0].margins", bothMargins}},
		"MarginAbsoluteNegative":    {reason: "A margin must not be negative.", manifest: offering, changes: []change{meter("cpuHour", map[string]any{"absoluteMicros": int64(-1)})}, want: rejection{"spec.pricing.resourcePricing[0].margins", "absoluteMicros must be >= 0"}},
		"MarginFactorNegative":      {reason: "A factor must not be negative.", manifest: offering, changes: []change{meter("cpuHour", map[string]any{"factorMilli": int64(-1)})}, want: rejection{"spec.pricing.resourcePricing[0].margins", "factorMilli must be >= 0"}},
		"Basis":                     {reason: "CPU has requests.", manifest: offering, changes: []change{basis("cpuHour", "Max")}},
		"BasisOfVolumes":            {reason: "Volumes have one quantity.", manifest: offering, changes: []change{basis("pvGbHour", "Request")}, want: rejection{"spec.pricing.resourcePricing[0]", "remove it from this meter"}},
		"RequiresAnother":           {reason: "A reference with name and namespace is accepted.", manifest: offering, changes: []change{{"spec.compatibility.requiredOfferings", []any{map[string]any{"name": "db", "namespace": "catalogue"}}}}},
		"RequiresNoNamespace":       {reason: "The namespace has no default.", manifest: offering, changes: []change{{"spec.compatibility.requiredOfferings", []any{map[string]any{"name": "db"}}}}, want: rejection{"spec.compatibility.requiredOfferings[0].namespace", "Required value"}},
		"RequiresEmptyNamespace":    {reason: "The namespace must not be empty.", manifest: offering, changes: []change{{"spec.compatibility.requiredOfferings", []any{map[string]any{"name": "db", "namespace": ""}}}}, want: rejection{"spec.compatibility.requiredOfferings[0].namespace", "should be at least 1 chars long"}},
		"RequiresEmptyName":         {reason: "An empty name can never resolve.", manifest: offering, changes: []change{{"spec.compatibility.requiredOfferings", []any{map[string]any{"name": "", "namespace": "catalogue"}}}}, want: rejection{"spec.compatibility.requiredOfferings[0].name", "should be at least 1 chars long"}},
		"OfferingOrphans":           {reason: "The Orphan policy is accepted.", manifest: offering, changes: []change{{"spec.lifecycle", map[string]any{"onParentDeactivate": "Orphan", "allowOverride": false}}}},
		"OfferingOtherPolicy":       {reason: "Unknown policies are rejected.", manifest: offering, changes: []change{{"spec.lifecycle", map[string]any{"onParentDeactivate": "Ignore"}}}, want: rejection{"spec.lifecycle.onParentDeactivate", `supported values: "Deactivate", "Orphan"`}},
		"SubscriptionMinimal":       {reason: "Only offeringRef is required.", manifest: subscription},
		"SubscriptionWithoutSpec":   {reason: "The spec is required.", manifest: subscription, changes: []change{{"spec", absent}}, want: rejection{"spec", "Required value"}},
		"SubscriptionNoOffering":    {reason: "offeringRef is required.", manifest: subscription, changes: []change{{"spec", empty}}, want: rejection{"spec.offeringRef", "Required value"}},
		"OfferingRefNoNamespace":    {reason: "The namespace has no default.", manifest: subscription, changes: []change{{"spec.offeringRef.namespace", absent}}, want: rejection{"spec.offeringRef.namespace", "Required value"}},
		"OfferingRefEmptyNamespace": {reason: "The namespace must not be empty.", manifest: subscription, changes: []change{{"spec.offeringRef.namespace", ""}}, want: rejection{"spec.offeringRef.namespace", "should be at least 1 chars long"}},
		"OfferingRefEmptyName":      {reason: "An empty name can never resolve.", manifest: subscription, changes: []change{{"spec.offeringRef.name", ""}}, want: rejection{"spec.offeringRef.name", "should be at least 1 chars long"}},
		"Parent":                    {reason: "A reference with name and namespace is accepted.", manifest: subscription, changes: []change{{"spec.parent.subscriptionRef", map[string]any{"name": "up", "namespace": "team"}}}},
		"ParentEmpty":               {reason: "subscriptionRef is required.", manifest: subscription, changes: []change{{"spec.parent", empty}}, want: rejection{"spec.parent.subscriptionRef", "Required value"}},
		"ParentNoNamespace":         {reason: "The namespace has no default.", manifest: subscription, changes: []change{{"spec.parent.subscriptionRef", map[string]any{"name": "up"}}}, want: rejection{"spec.parent.subscriptionRef.namespace", "Required value"}},

		"SourceByType":      {reason: "One field is enough.", manifest: subscription, changes: []change{source(map[string]any{"resourceType": "Deployment"})}},
		"SourceByName":      {reason: "One field is enough.", manifest: subscription, changes: []change{source(map[string]any{"name": "pg"})}},
		"SourceByNamespace": {reason: "One field is enough.", manifest: subscription, changes: []change{source(map[string]any{"namespace": "blue"})}},
		"SourceEmpty":       {reason: "It would select the whole cluster.", manifest: subscription, changes: []change{source(empty)}, want: rejection{"spec.usageSources[0]", emptySource}},
		"SourceEmptyText":   {reason: "An empty string counts as unset.", manifest: subscription, changes: []change{source(map[string]any{"name": "", "namespace": ""})}, want: rejection{"spec.usageSources[0]", emptySource}},
		"SourceOtherType":   {reason: "Unknown workload kinds are rejected.", manifest: subscription, changes: []change{source(map[string]any{"resourceType": "Node"})}, want: rejection{"spec.usageSources[0].resourceType", `supported values: "Deployment", "StatefulSet", "Pod", "DaemonSet", "Job", "CronJob", "ReplicaSet"`}},

		"Target":           {reason: "A cluster-scoped target has no namespace.", manifest: subscription, changes: []change{{"spec.lifecycle.targetRef", map[string]any{"apiVersion": "v1", "kind": "Namespace", "name": "blue"}}}},
		"TargetNoVersion":  {reason: "apiVersion is required.", manifest: subscription, changes: []change{{"spec.lifecycle.targetRef", map[string]any{"kind": "Namespace", "name": "blue"}}}, want: rejection{"spec.lifecycle.targetRef.apiVersion", "Required value"}},
		"TargetNoKind":     {reason: "kind is required.", manifest: subscription, changes: []change{{"spec.lifecycle.targetRef", map[string]any{"apiVersion": "v1", "name": "blue"}}}, want: rejection{"spec.lifecycle.targetRef.kind", "Required value"}},
		"TargetNoName":     {reason: "name is required.", manifest: subscription, changes: []change{{"spec.lifecycle.targetRef", map[string]any{"apiVersion": "v1", "kind": "Namespace"}}}, want: rejection{"spec.lifecycle.targetRef.name", "Required value"}},
		"PolicyOrphan":     {reason: "The Orphan policy is accepted.", manifest: subscription, changes: []change{{"spec.lifecycle", map[string]any{"onParentDeactivate": "Orphan"}}}},
		"PolicyUnknown":    {reason: "Unknown policies are rejected.", manifest: subscription, changes: []change{{"spec.lifecycle", map[string]any{"onParentDeactivate": "Delete"}}}, want: rejection{"spec.lifecycle.onParentDeactivate", `supported values: "Deactivate", "Orphan"`}},
		"ManySources":      {reason: "No limit is documented.", manifest: subscription, changes: []change{{"spec.usageSources", repeat(500, map[string]any{"name": "x"})}}},
		"ManyRequirements": {reason: "No limit is documented.", manifest: offering, changes: []change{{"spec.compatibility.requiredOfferings", repeat(500, map[string]any{"name": "db", "namespace": "catalogue"})}}},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			assertRejected(t, tc.reason, dryRun(t, c, object(t, ns, tc.manifest, tc.changes...)), tc.want)
		})
	}
}

func repeat(n int, v any) []any {
	list := make([]any, n)
	for i := range list {
		list[i] = v
	}

	return list
}

// TestUpdate checks which fields are mutable.
func TestUpdate(t *testing.T) {
	c := apitest.Client(t)

	const offeringImmutable = "offering spec is immutable"
	const refImmutable = "offeringRef is immutable; create a new Subscription instead"
	const parentImmutable = "parent is immutable; create a new Subscription instead"
	ref := func(name string) map[string]any { return map[string]any{"name": name, "namespace": "team"} }
	child := []change{{"spec.parent.subscriptionRef", ref("up")}}

	cases := map[string]struct {
		reason   string
		manifest string
		before   []change
		changes  []change
		want     rejection
	}{
		"ProviderOptionChanged":  {reason: "The spec is mutable.", manifest: provider, changes: []change{{"spec", map[string]any{"awsoptions": map[string]any{"cloudIntegrationSecret": "s"}}}}},
		"ProviderSecondOption":   {reason: "The rules hold on update too.", manifest: provider, changes: []change{{"spec.awsoptions", map[string]any{}}}, want: rejection{"spec", notOneOption}},
		"ProviderOptionRemoved":  {reason: "The rules hold on update too.", manifest: provider, changes: []change{{"spec.onpremoptions", absent}}, want: rejection{"spec", noOption}},
		"BookRates":              {reason: "Rates are mutable.", manifest: priceBook, changes: []change{{"spec.rates.cpuHour", "1.5"}}},
		"JobInterval":            {reason: "The interval is mutable.", manifest: costJob, changes: []change{{"spec.interval", "1h"}}},
		"JobInvalidInterval":     {reason: "Durations are checked on update too.", manifest: costJob, changes: []change{{"spec.interval", "1d"}}, want: rejection{"spec.interval", notADuration}},
		"OfferingLabels":         {reason: "Metadata stays writable.", manifest: offering, changes: []change{{"metadata.labels", map[string]any{"a": "b"}}, {"metadata.finalizers", []any{"example.org/hold"}}}},
		"OfferingPrice":          {reason: "Pricing is immutable.", manifest: offering, changes: []change{{"spec.pricing.resourcePricing", []any{map[string]any{"name": "cpuHour"}}}}, want: rejection{"spec", offeringImmutable}},
		"OfferingCompatAdded":    {reason: "Immutability covers additions.", manifest: offering, changes: []change{{"spec.compatibility", map[string]any{}}}, want: rejection{"spec", offeringImmutable}},
		"OfferingLifecycleAdded": {reason: "Immutability covers additions.", manifest: offering, changes: []change{{"spec.lifecycle", map[string]any{}}}, want: rejection{"spec", offeringImmutable}},
		"OfferingRefName":        {reason: "offeringRef is immutable.", manifest: subscription, changes: []change{{"spec.offeringRef.name", "other"}}, want: rejection{"spec", refImmutable}},
		"OfferingRefNamespace":   {reason: "offeringRef is immutable.", manifest: subscription, changes: []change{{"spec.offeringRef.namespace", "other"}}, want: rejection{"spec", refImmutable}},
		"ParentAdded":            {reason: "The parent is immutable.", manifest: subscription, changes: child, want: rejection{"spec", parentImmutable}},
		"ParentRemoved":          {reason: "The parent is immutable.", manifest: subscription, before: child, changes: []change{{"spec.parent", absent}}, want: rejection{"spec", parentImmutable}},
		"ParentChanged":          {reason: "The parent is immutable.", manifest: subscription, before: child, changes: []change{{"spec.parent.subscriptionRef", ref("elsewhere")}}, want: rejection{"spec", parentImmutable}},
		"ParentKept":             {reason: "Other fields of a child remain mutable.", manifest: subscription, before: child, changes: []change{{"spec.usageSources", []any{map[string]any{"name": "pg"}}}}},
		"SourcesChanged":         {reason: "Usage sources are mutable.", manifest: subscription, before: []change{{"spec.usageSources", []any{map[string]any{"name": "pg"}}}}, changes: []change{{"spec.usageSources", absent}}},
		"SourcesEmptied":         {reason: "The rule on sources holds on update too.", manifest: subscription, changes: []change{{"spec.usageSources", []any{map[string]any{}}}}, want: rejection{"spec.usageSources[0]", emptySource}},
		"LifecycleChanged":       {reason: "Lifecycle is mutable.", manifest: subscription, changes: []change{{"spec.lifecycle", map[string]any{"onParentDeactivate": "Orphan", "targetRef": map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "name": "x", "namespace": "y"}}}}},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			u := object(t, apitest.Namespace(t, c), tc.manifest, tc.before...)
			if err := c.Create(context.Background(), u); err != nil {
				t.Fatalf("cannot create the object to change: %v", err)
			}
			t.Cleanup(func() {
				if err := c.Delete(context.Background(), u); err != nil {
					t.Errorf("cannot delete the object: %v", err)
				}
			})
			changed := u.DeepCopy()
			apply(t, changed, tc.changes...)
			err := c.Update(context.Background(), changed)
			if err == nil && len(changed.GetFinalizers()) > 0 {
				changed.SetFinalizers(nil)
				err = c.Update(context.Background(), changed)
			}
			assertRejected(t, tc.reason, err, tc.want)
		})
	}
}
