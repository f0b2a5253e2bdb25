package cloudcosts

import (
	"errors"
	"fmt"
	"strings"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/cloudimport"
	"github.com/provider-finops/provider-finops/internal/billing/focusfile"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/podsecret"
	"github.com/provider-finops/provider-finops/internal/clients/endpoint"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// Collects reports whether a CostJob imports a cloud's bill. One that is being deleted does not.
func Collects(j *v1alpha1.CostJob) bool {
	return j.Spec.Type == v1alpha1.CostJobTypeCloudCostCollection && j.DeletionTimestamp == nil
}

// SourceName returns the name of a CostJob's source, which no source of files can have.
func SourceName(j *v1alpha1.CostJob) string { return j.Namespace + "/" + j.Name }

// SecretKeys returns the keys that a spec uses.
func SecretKeys(spec *v1alpha1.CloudCosts) podsecret.Keys {
	return podsecret.S3(spec.S3.CredentialsSecret, spec.S3.CASecret)
}

// Config converts the spec of a CostJob, and checks what the CRD cannot. The error names each
// invalid field.
func Config(j *v1alpha1.CostJob) (cloudimport.Config, error) {
	c := cloudimport.Config{Name: SourceName(j), CostJob: true, CompleteAfter: cloudimport.DefaultCompleteAfter}
	spec := j.Spec.CloudCosts
	if spec == nil {
		return c, errors.New("spec.cloudCosts is required; if it is set, apply the current CRDs")
	}
	var errs []error
	check := func(field string, err error) {
		if err != nil {
			errs = append(errs, fmt.Errorf("invalid spec.cloudCosts%s: %w", field, err))
		}
	}
	_, err := endpoint.Names{Server: "S3"}.Parse(spec.S3.Endpoint)
	check(".s3.endpoint", err)
	if spec.S3.UseDefaultCredentials == (spec.S3.CredentialsSecret != "") {
		check(".s3", errors.New("set exactly one of credentialsSecret and useDefaultCredentials"))
	}
	if spec.CompleteAfter != nil {
		c.CompleteAfter = spec.CompleteAfter.Duration
	}
	c.Settings = focusfile.Settings{NamespaceTag: spec.NamespaceTag, Cost: string(spec.Cost)}
	for _, e := range spec.Exclude {
		c.Settings.Exclude = append(c.Settings.Exclude, focusfile.Exclusion(e))
	}
	check("", c.Settings.Validate())
	for i, r := range spec.ExchangeRates {
		rate, err := parseRate(string(r.Rate))
		check(fmt.Sprintf(".exchangeRates[%d].rate", i), err)
		c.Rates = append(c.Rates, cloudimport.Rate{Currency: string(r.Currency), Rate: rate, From: bill.MonthNamed(string(r.From))})
	}
	check(".exchangeRates", c.Rates.Validate())
	return c, errors.Join(errs...)
}

// parseRate accepts leading zeros, as the CRD does.
func parseRate(text string) (decimal.Decimal, error) {
	text = strings.TrimLeft(text, "0")
	if text == "" || text[0] == '.' {
		text = "0" + text
	}
	return decimal.Parse(text)
}
