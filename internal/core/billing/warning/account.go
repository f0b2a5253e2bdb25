package warning

// The reasons of a BillingAccount.
const (
	ReasonTermMeterNotFound  Reason = "TermMeterNotFound"
	ReasonCreditGrantedAgain Reason = "CreditGrantedAgain"
	ReasonRestoreIgnored     Reason = "RestoreIgnored"
)

// TermMeterNotFound is the warning for a term that names an unknown meter.
func TermMeterNotFound(field, name string) Warning {
	return newf(ReasonTermMeterNotFound, "%s names %s, which is neither a built-in meter nor a CustomMeter; correct the name or create the CustomMeter", field, quote(name))
}

// CreditGrantedAgain is the warning for a new account with a credit of a deleted one.
func CreditGrantedAgain(credit, fix string) Warning {
	return newf(ReasonCreditGrantedAgain, "a deleted account of this name also had the credit %s, which starts unused here; %s", quote(credit), fix)
}

// RestoreIgnored is the warning for an annotation that does not link an account to an earlier one.
func RestoreIgnored(annotation, value, cause string) Warning {
	return newf(ReasonRestoreIgnored, "the annotation %s: %s is ignored, because %s", annotation, quote(value), cause)
}
