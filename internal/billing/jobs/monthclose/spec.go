package monthclose

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/pdf"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/clients/endpoint"
	"github.com/provider-finops/provider-finops/internal/clients/smtp"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// fieldNames rewrites the flags in the errors of a close request.
var fieldNames = strings.NewReplacer(
	"--issuer-address", "spec.monthClose.issuer.address", "--issuer-email", "spec.monthClose.issuer.email",
	"--issuer-tax-id", "spec.monthClose.issuer.taxID", "--issuer", "spec.monthClose.issuer.name",
	"--number-prefix", "spec.monthClose.numberPrefix", "--grace", "spec.monthClose.grace",
)

// Validate checks what the CRD cannot. The error names each invalid field.
func Validate(spec *v1alpha1.MonthClose) error {
	if spec == nil || spec.Issuer.Name == "" {
		return errors.New("spec.monthClose.issuer.name is required; if it is set, apply the current CRDs")
	}
	var errs []error
	check := func(field string, err error) {
		if err != nil {
			errs = append(errs, fmt.Errorf("invalid spec.monthClose.%s: %w", field, err))
		}
	}
	q := request(spec, bill.MonthNamed("2000-01"), time.Time{})
	if err := q.Validate(); err != nil {
		errs = append(errs, errors.New(fieldNames.Replace(err.Error())))
	}
	// Reject an issuer that cannot be printed, because every statement's PDF would fail.
	var sample statement.Statement
	sample.Issuer = q.Issuer
	sample.IssuerDetails = q.IssuerDetails
	for _, text := range pdf.Check(&sample) {
		check("issuer", errors.New(text.Problem()))
	}
	if s := spec.Delivery.S3; s != nil {
		_, err := endpoint.Names{Server: "S3"}.Parse(s.Endpoint)
		check("delivery.s3.endpoint", err)
		if s.UseDefaultCredentials == (s.CredentialsSecret != "") {
			check("delivery.s3", errors.New("set exactly one of credentialsSecret and useDefaultCredentials"))
		}
	}
	if m := spec.Delivery.Mail; m != nil {
		check("delivery.mail.from", smtp.CheckAddress(string(m.From)))
		for i, to := range m.FallbackTo {
			check(fmt.Sprintf("delivery.mail.fallbackTo[%d]", i), smtp.CheckAddress(string(to)))
		}
		for i, n := range m.Namespaces {
			for k, to := range n.To {
				check(fmt.Sprintf("delivery.mail.namespaces[%d].to[%d]", i, k), smtp.CheckAddress(to))
			}
		}
	}
	return errors.Join(append(errs, validateReview(spec))...)
}

func validateReview(spec *v1alpha1.MonthClose) error {
	if spec.Review == nil {
		return nil
	}
	_, err := threshold(spec)
	errs := []error{err}
	if len(spec.Review.To) > 0 && spec.Delivery.Mail == nil {
		errs = append(errs, errors.New("spec.monthClose.review.to needs a mail server: set spec.monthClose.delivery.mail"))
	}
	for i, to := range spec.Review.To {
		if err := smtp.CheckAddress(string(to)); err != nil {
			errs = append(errs, fmt.Errorf("invalid spec.monthClose.review.to[%d]: %w", i, err))
		}
	}
	return errors.Join(errs...)
}

// threshold returns nil if the spec holds no totals.
func threshold(spec *v1alpha1.MonthClose) (t *statement.Threshold, err error) {
	if spec.Review == nil || spec.Review.HoldAbove == nil {
		return t, nil
	}
	t = &statement.Threshold{}
	if t.Percent, err = decimal.Parse(string(spec.Review.HoldAbove.ChangePercent)); err != nil {
		return nil, fmt.Errorf("invalid spec.monthClose.review.holdAbove.changePercent: %w", err)
	}
	if t.Amount, err = decimal.Parse(string(spec.Review.HoldAbove.Amount)); err != nil {
		return nil, fmt.Errorf("invalid spec.monthClose.review.holdAbove.amount: %w", err)
	}
	return t, nil
}

// request never sets Allow or AssumeCurrency: only a person may override a blocker.
func request(spec *v1alpha1.MonthClose, month bill.Month, now time.Time) statements.CloseRequest {
	var mixes []statements.CurrencyMix
	for _, mix := range spec.MixedCurrencies {
		mixes = append(mixes, statements.CurrencyMix{Account: mix.Account, Namespace: mix.Namespace, Currencies: texts(mix.Currencies)})
	}
	return statements.CloseRequest{
		Month: month, Now: now, Grace: grace(spec), Issuer: string(spec.Issuer.Name), NumberPrefix: spec.NumberPrefix,
		IssuerDetails:   statement.IssuerDetails{Address: texts(spec.Issuer.Address), Email: string(spec.Issuer.Email), TaxID: string(spec.Issuer.TaxID)},
		MixedCurrencies: mixes,
	}
}

// command returns the shell command for a request. A first close without these flags would
// permanently have another issuer and prefix.
func command(q statements.CloseRequest) string {
	words := []string{"kubectl finops close --database --period", q.Month.String(), "--grace", q.Grace.String()}
	add := func(flag string, values ...string) {
		for _, value := range values {
			if value != "" {
				words = append(words, flag+"='"+strings.ReplaceAll(value, "'", `'\''`)+"'")
			}
		}
	}
	add("--issuer", q.Issuer)
	add("--issuer-address", q.IssuerDetails.Address...)
	add("--issuer-email", q.IssuerDetails.Email)
	add("--issuer-tax-id", q.IssuerDetails.TaxID)
	add("--number-prefix", q.NumberPrefix)
	return strings.Join(words, " ")
}

func grace(spec *v1alpha1.MonthClose) time.Duration {
	if spec.Grace == nil {
		return statements.DefaultGrace
	}
	return spec.Grace.Duration
}

// Due returns when the next month of a CostJob can be closed. Before the first run it follows
// from the spec and created, the CostJob's creation by the billing clock.
func Due(j *v1alpha1.CostJob, created time.Time) time.Time {
	next := j.Spec.MonthClose.FirstMonth
	if j.Status.MonthClose != nil {
		next = cmp.Or(j.Status.MonthClose.NextMonth, next)
	}
	end := bill.MonthOf(created).Start()
	if next != "" {
		end = monthOf(next).End()
	}
	if last := j.Status.LastSuccessfulExecutionTime; last != nil && j.GetCondition(v1alpha1.TypeMonthClosed).Reason == ReasonWaitingForCloudBill {
		created = hour.Later(created, last.Time) // That run found the month not yet due.
	}
	if due := end.Add(grace(j.Spec.MonthClose)); due.After(created) {
		return due
	}
	return created
}

// monthOf returns the zero Period for an unset month.
func monthOf(m v1alpha1.Month) bill.Month {
	return bill.MonthNamed(string(m))
}

func texts[T ~string](values []T) (out []string) {
	for _, v := range values {
		out = append(out, string(v))
	}
	return out
}
