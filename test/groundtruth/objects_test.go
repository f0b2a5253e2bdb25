package groundtruth

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/provider-finops/provider-finops/internal/testkit/providertest"
)

// The scenario's objects are unstructured, so that the test depends on the public
// API and not on the provider's Go types.
type (
	object = unstructured.Unstructured
	fields = map[string]any
)

func newObject(kind, namespace, name string, spec fields) *object {
	return &object{Object: fields{
		"apiVersion": "finops.stakater.com/v1alpha1", "kind": kind,
		"metadata": fields{"namespace": namespace, "name": name}, "spec": spec,
	}}
}

func newPriceBook() *object {
	o := newObject("PriceBook", providertest.Namespace, "prices", fields{
		"currency": "EUR", "valuationMode": "currency",
		"rates": fields{"cpuHour": "0.031", "gpuHour": "1.80", "ramGbHour": "0.0042", "pvGbHour": "0.00015", "networkGiB": "0.02"},
	})
	o.SetAnnotations(map[string]string{"finops.stakater.com/active": "true"})
	return o
}

func newCostJob(name, jobType string) *object {
	return newObject("CostJob", providertest.Namespace, name, fields{"type": jobType, "interval": "1h"})
}

// offering returns the Subscription's own Offering: its fee and, if it has pods,
// every meter without a margin.
func (s *subscription) offering() *object {
	period := fmt.Sprint(s.fee.period.Minutes(), "m")
	switch s.fee.alignment {
	case "HourBoundary":
		period = fmt.Sprint(s.fee.period.Hours())
	case "DayBoundary":
		period = "1"
	}
	pricing := fields{"subscriptionFee": fields{"tickAlignment": s.fee.alignment, "period": period, "priceMicros": s.fee.micros}}
	if len(s.pods) > 0 {
		pricing["resourcePricing"] = []fields{{"name": "cpuHour"}, {"name": "gpuHour"}, {"name": "ramGbHour"}, {"name": "pvGbHour"}, {"name": "networkGb"}}
	}
	return newObject("Offering", s.namespace, s.name, fields{"pricing": pricing})
}

// object returns the manifest of the Subscription.
func (s *subscription) object() *object {
	spec := fields{"offeringRef": fields{"namespace": s.namespace, "name": s.name}}
	if s.parent != "" {
		spec["parent"] = fields{"subscriptionRef": fields{"namespace": s.namespace, "name": s.parent}}
		spec["lifecycle"] = fields{"onParentDeactivate": "Deactivate"}
	}
	if len(s.pods) > 0 {
		spec["usageSources"] = []fields{
			{"namespace": s.namespace, "name": s.name, "resourceType": "Deployment"},
			{"namespace": s.namespace, "name": s.name, "resourceType": "CronJob"},
		}
	}
	return newObject("Subscription", s.namespace, s.name, spec)
}
