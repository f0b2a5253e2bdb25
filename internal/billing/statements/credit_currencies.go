package statements

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// ReasonTermCurrencyNotBilled is a warning: a credit is in none of the currencies of its account's statements.
const ReasonTermCurrencyNotBilled = string(warning.ReasonTermCurrencyNotBilled)

// checkCreditCurrencies warns of each credit that its currency keeps from paying in the month. A
// minimum in such a currency needs no warning: its shortfall gets a statement, and so mixes currencies.
func (d *draft) checkCreditCurrencies() {
	billed := map[string][]string{}
	for i := range d.statements {
		s := &d.statements[i]
		billed[s.AccountUID] = append(billed[s.AccountUID], s.Currency)
	}
	for _, uid := range slices.Sorted(maps.Keys(billed)) {
		account := d.loader.AccountIn(uid, d.Month)
		if account == nil {
			continue
		}
		for _, c := range account.Credits {
			if !c.Contains(d.Month) || slices.Contains(billed[uid], c.Currency) {
				continue
			}
			d.warnings = append(d.warnings, bill.Blocker{
				Reason: ReasonTermCurrencyNotBilled, Subject: account.Name,
				Message: fmt.Sprintf("The credit %q is in %s, but the account is billed in %s, so it pays nothing. Correct its currency, or end it with until.",
					c.ID, c.Currency, strings.Join(billed[uid], " and ")),
			})
		}
	}
}
