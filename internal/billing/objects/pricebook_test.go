package objects

import (
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// TestBook gives each rate a distinct value to detect omitted or swapped fields.
func TestBook(t *testing.T) {
	given := &v1alpha1.PriceBook{
		ObjectMeta: metav1.ObjectMeta{Namespace: "finops", Name: "tariff", Generation: 3},
		Spec:       v1alpha1.PriceBookSpec{ValuationMode: "currency"},
		Status:     v1alpha1.PriceBookStatus{Active: true},
	}
	want := pricing.PriceBook{Key: ref.Key{Namespace: "finops", Name: "tariff"}, Generation: 3, Active: true, Mode: "currency"}
	if diff := cmp.Diff(want, PriceBook(given)); diff != "" {
		t.Errorf("PriceBook without rates: -want, +got:\n%s", diff)
	}

	given.Spec.Rates = &v1alpha1.PriceRates{}
	want.Rates = pricing.Rates{}
	if diff := cmp.Diff(want, PriceBook(given)); diff != "" {
		t.Errorf("PriceBook with empty rates: -want, +got:\n%s", diff)
	}

	rates := reflect.ValueOf(given.Spec.Rates).Elem()
	for i := range rates.NumField() {
		name := rates.Type().Field(i).Name
		rates.Field(i).SetString(name)
		field, _, _ := strings.Cut(rates.Type().Field(i).Tag.Get("json"), ",")
		want.Rates[pricing.Field(field)] = name
	}
	if rates.NumField() != len(pricing.Fields()) {
		t.Errorf("PriceRates has %d fields and pricing.Rates has %d, want equal counts", rates.NumField(), len(pricing.Fields()))
	}
	if diff := cmp.Diff(want, PriceBook(given)); diff != "" {
		t.Errorf("PriceBook with all rates: -want, +got:\n%s", diff)
	}
}
