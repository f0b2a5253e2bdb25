package warning

import "strings"

// The reasons of a selector or a term. They are in no condition or event of the object.
const (
	ReasonSelectorNotReserved   Reason = "SelectorNotReserved"
	ReasonTermClassNotFound     Reason = "TermClassNotFound"
	ReasonTermOfferingNotFound  Reason = "TermOfferingNotFound"
	ReasonTermCurrencyNotBilled Reason = "TermCurrencyNotBilled"
)

const useReservedLabel = "select by a label that only the platform can set, such as finops.stakater.com/account"

// SelectorLabel warns of a key of the namespace selector in a field that the tenant isolation policies do not
// reserve. They let the creator of a namespace set stakater.com/tenant, so that is one.
func SelectorLabel(field, key string) []Warning {
	if strings.HasPrefix(key, "finops.stakater.com/") || key == "kubernetes.io/metadata.name" {
		return nil
	}
	return []Warning{newf(ReasonSelectorNotReserved, "%s uses the label %s, which a tenant that creates or edits a namespace can set; %s", field, quote(key), useReservedLabel)}
}

// SelectsNewNamespaces is the warning for an account whose selector requires no label.
func SelectsNewNamespaces() Warning {
	return newf(ReasonSelectorNotReserved, "spec.namespaceSelector matches every new namespace, including those of other tenants; %s", useReservedLabel)
}

// CreditCurrencyNotBilled is the warning for a credit in none of the account's currencies.
func CreditCurrencyNotBilled(id, currency string, billed []string) Warning {
	return newf(ReasonTermCurrencyNotBilled, "the credit %s is in %s, but the account is billed in %s, so it is never drawn; correct its currency",
		quote(id), currency, strings.Join(billed, " and "))
}

// MinimumCurrencyNotBilled is the warning for a minimum in none of the account's currencies.
func MinimumCurrencyNotBilled(currency string, billed []string) Warning {
	return newf(ReasonTermCurrencyNotBilled, "the minimum is in %s, but the account is billed in %s, so it is due in full on top of the charges; correct its currency",
		currency, strings.Join(billed, " and "))
}

// SurchargeCurrencyNotBilled is like MinimumCurrencyNotBilled, for the minimum of a surcharge.
func SurchargeCurrencyNotBilled(id, currency string, billed []string) Warning {
	return newf(ReasonTermCurrencyNotBilled, "the minimum of the surcharge %s is in %s, but the account is billed in %s, so it is due in full on top of the percentage; correct its currency",
		quote(id), currency, strings.Join(billed, " and "))
}

// SurchargeCurrencyOmitted is the warning for a minimum whose currency can differ from month to month.
func SurchargeCurrencyOmitted(id string, billed []string) Warning {
	return newf(ReasonTermCurrencyNotBilled, "the minimum of the surcharge %s has no currency, and the account is billed in %s, so it can differ from month to month; set its currency",
		quote(id), strings.Join(billed, " and "))
}

// TermClassNotFound is the warning for a term that names a class that nothing is billed under.
func TermClassNotFound(field, source, cause string) Warning {
	return newf(ReasonTermClassNotFound, "%s names %s, but %s; correct the class", field, quote(source), cause)
}

// TermOfferingNotFound is the warning for a term that names an unknown Offering.
func TermOfferingNotFound(field, name string) Warning {
	return newf(ReasonTermOfferingNotFound, "%s names %s, but no Offering has that namespace and name; correct it or create the Offering", field, quote(name))
}
