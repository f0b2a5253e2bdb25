package wave

import "time"

// reportInterval is how often a cluster is expected to report.
const reportInterval = 5 * time.Minute

// A Report is the content of a TargetReport: what a cluster has applied, and its health.
type Report struct {
	AppliedIndexDigest string
	Healthy            bool
	Time               time.Time
}

// Expiry returns the first instant at which the report no longer counts.
func (r *Report) Expiry() time.Time { return r.Time.Add(3 * reportInterval) }

// Applied reports whether the cluster has applied the index. The report may be nil.
func (r *Report) Applied(indexDigest string) bool {
	return r != nil && indexDigest != "" && r.AppliedIndexDigest == indexDigest
}

// Problem returns why the report does not show a healthy index, or "" if it does. The
// text follows a Target's name. The report may be nil.
func (r *Report) Problem(indexDigest string, now time.Time) string {
	switch {
	case r == nil:
		return "has no TargetReport"
	case !now.Before(r.Expiry()):
		return "has not reported for 15 minutes"
	case r.Time.After(now.Add(reportInterval)): // Such a report would expire too late.
		return "reports a lastReportTime in the future"
	case !r.Applied(indexDigest):
		return "has not applied the published index"
	case !r.Healthy:
		return "reports healthy: false"
	}
	return ""
}
