package collect

import (
	"errors"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/test/bench/memapi"
)

const (
	namespace = "finops"
	costJob   = "hourly"
)

// startAPI starts an in-memory API server with a CostJob and an active PriceBook.
func startAPI() (*memapi.Server, error) {
	job := &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: costJob}}
	job.SetGroupVersionKind(v1alpha1.CostJobGroupVersionKind)
	priceBook := &v1alpha1.PriceBook{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "tariff"},
		Spec: v1alpha1.PriceBookSpec{
			Currency: "EUR", ValuationMode: v1alpha1.ValuationModeCurrency, Rates: &v1alpha1.PriceRates{CPUHour: "0.031"},
		},
		Status: v1alpha1.PriceBookStatus{Active: true},
	}
	priceBook.SetGroupVersionKind(v1alpha1.PriceBookGroupVersionKind)

	api := memapi.Start(memapi.ProviderResources...)
	if err := errors.Join(api.Add("costjobs", job), api.Add("pricebooks", priceBook)); err != nil {
		api.Close()
		return nil, err
	}
	return api, nil
}
