package statements

import (
	"cmp"
	"errors"
	"net/mail"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// None removes an issuer detail or the number prefix of the previous close.
const None = "-"

// maxAddressLines limits the issuer's address.
const maxAddressLines = 10

func (q CloseRequest) validateIssuer() error {
	var errs []error
	given := func(text string) bool { return text != "" && text != None }
	if q.Issuer != "" {
		errs = append(errs, statement.CheckText("--issuer", q.Issuer, "Platform team"))
	}
	details := q.IssuerDetails
	if len(details.Address) > maxAddressLines || len(details.Address) > 1 && slices.Contains(details.Address, None) {
		errs = append(errs, bill.Invalidf("invalid --issuer-address: give up to %d lines, or only %q to remove the address", maxAddressLines, None))
	}
	for _, line := range details.Address {
		if err := statement.CheckText("--issuer-address", line, "1 Main Street"); err != nil {
			errs = append(errs, err)
			break
		}
	}
	if given(details.Email) {
		errs = append(errs, checkIssuerEmail(details.Email))
	}
	if given(details.TaxID) {
		errs = append(errs, statement.CheckText("--issuer-tax-id", details.TaxID, "DE123456789"))
	}
	if given(q.NumberPrefix) {
		errs = append(errs, statement.CheckPrefix("--number-prefix", q.NumberPrefix))
	}
	return errors.Join(errs...)
}

func checkIssuerEmail(email string) error {
	if err := statement.CheckText("--issuer-email", email, "billing@example.com"); err != nil {
		return err
	}
	parsed, err := mail.ParseAddress(email)
	if err != nil || parsed.Address != email {
		return bill.Invalidf("invalid --issuer-email %q: use an address without a name, such as billing@example.com", email)
	}
	return nil
}

// withDefaults takes the issuer, its details and the number prefix from the previous close
// where q has none.
func (q CloseRequest) withDefaults(history store.Closes, clusterID string) CloseRequest {
	var previous store.Close
	if len(history) > 0 {
		previous = history[len(history)-1]
	}
	choose := func(given, previous string) string {
		if given == None {
			return ""
		}
		return cmp.Or(given, previous)
	}
	q.Issuer = cmp.Or(q.Issuer, history.Issuer(clusterID))
	q.NumberPrefix = choose(q.NumberPrefix, previous.NumberPrefix)
	details := &q.IssuerDetails
	details.Email = choose(details.Email, previous.IssuerDetails.Email)
	details.TaxID = choose(details.TaxID, previous.IssuerDetails.TaxID)
	if len(details.Address) == 0 {
		details.Address = previous.IssuerDetails.Address
	} else if details.Address[0] == None {
		details.Address = nil
	}
	return q
}
