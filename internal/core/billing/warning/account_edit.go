package warning

// The reasons of an edit of a BillingAccount.
const (
	ReasonMonthKeepsTerms Reason = "MonthKeepsTerms"
	ReasonEditUnchecked   Reason = "EditUnchecked"
)

// MonthKeepsTerms is the warning for an edit that does not apply to a month that has ended.
func MonthKeepsTerms(month, annotation, value string) Warning {
	return newf(ReasonMonthKeepsTerms, "%s has ended and keeps its selector and terms; to apply this spec to it, annotate the account with %s=%s", month, annotation, value)
}

// EditUnchecked is the warning for an edit that could not be compared with the database.
func EditUnchecked(annotation string) Warning {
	return newf(ReasonEditUnchecked, "the database did not answer, so check that the account stays Ready; a month that has ended keeps its terms unless the edit sets %s", annotation)
}
