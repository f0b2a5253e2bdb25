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

	// ReasonInvalidResult means that no series can be billed, or that the result exceeds a
	// limit.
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

// TypeWellMonitored reports whether Prometheus has what a CustomMeter needs for right amounts.
// It does not affect readiness. A meter has it once its queries have been found valid.
const TypeWellMonitored = "WellMonitored"

// Reasons for the WellMonitored condition. With several problems, it has that of the first.
const (
	// ReasonNoProblemFound means that none of the other reasons applies.
	ReasonNoProblemFound = "NoProblemFound"

	// ReasonMetricMissing means that a metric of the meter has had no series for 72 hours.
	ReasonMetricMissing = "MetricMissing"

	// ReasonExportedNamespace means that all series are in one namespace and have the label
	// exported_namespace.
	ReasonExportedNamespace = "ExportedNamespace"

	// ReasonForeignSeries means that others than the meter's exporters have series of its metrics.
	ReasonForeignSeries = "ForeignSeries"

	// ReasonLongScrapeInterval means that pods end too soon for their usage to be scraped.
	ReasonLongScrapeInterval = "LongScrapeInterval"

	// ReasonInvalidSeries means that some series have a value or label that cannot be billed.
	ReasonInvalidSeries = "InvalidSeries"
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
