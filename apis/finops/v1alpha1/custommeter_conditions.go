package v1alpha1

// TypeMeasuring reports the last trial of a CustomMeter's queries. A declared meter does
// not have it.
const TypeMeasuring = "Measuring"

// Reasons for the Ready and Measuring conditions of a CustomMeter.
const (
	// ReasonQuerySucceeded means that the query returns series that can be billed.
	ReasonQuerySucceeded = "QuerySucceeded"

	// ReasonInvalidQuery means that a query does not parse or evaluate, or that a Counter's
	// is not a selector.
	ReasonInvalidQuery = "InvalidQuery"

	// ReasonInvalidResult means that a value or label cannot be billed, or that the result
	// exceeds a limit.
	ReasonInvalidResult = "InvalidResult"

	// ReasonLabelMissing means that no series has the label namespace, or the class label.
	ReasonLabelMissing = "LabelMissing"

	// ReasonEmptyResult means that the query returns no series at present. The meter stays ready.
	ReasonEmptyResult = "EmptyResult"

	// ReasonHealthQueryEmpty means that healthQuery returns no series at present. The meter
	// stays ready.
	ReasonHealthQueryEmpty = "HealthQueryEmpty"

	// ReasonPrometheusUnreachable means that the trial got no complete answer. Ready has it
	// only until the spec has been tried once.
	ReasonPrometheusUnreachable = "PrometheusUnreachable"

	// ReasonPrometheusNotConfigured means that PROMETHEUS_URL is unset, or that its CA file
	// cannot be read.
	ReasonPrometheusNotConfigured = "PrometheusNotConfigured"

	// ReasonNoMeterCollector means that there is no CostJob of type CustomMeterCollection.
	ReasonNoMeterCollector = "NoMeterCollector"

	// ReasonTooManyMeters means that 100 older CustomMeters exist.
	ReasonTooManyMeters = "TooManyMeters"
)

// Reasons for the conditions of an Offering with custom meters or monthly terms.
const (
	// ReasonCustomMeterNotFound means that a CustomMeter of the Offering does not exist.
	ReasonCustomMeterNotFound = "CustomMeterNotFound"

	// ReasonCustomRateMissing means that the active PriceBook has no rate in effect for any
	// class of a CustomMeter.
	ReasonCustomRateMissing = "CustomRateMissing"

	// ReasonCustomRateInvalid means that a rate is per month, but its meter counts no hours.
	ReasonCustomRateInvalid = "CustomRateInvalid"

	// ReasonInvalidMonthlyTerms means that the monthly terms of a meter cannot be applied.
	// The Offering must be recreated.
	ReasonInvalidMonthlyTerms = "InvalidMonthlyTerms"
)
