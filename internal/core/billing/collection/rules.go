package collection

import (
	"slices"
	"strings"
)

// A DataSource is where OpenCost gets its metrics: a value of OPENCOST_DATA_SOURCE.
type DataSource string

// The data sources of OpenCost.
const (
	SourcePrometheus DataSource = "prometheus"
	SourceCollector  DataSource = "collector"
)

// NameMatching is a version of the rules that match a Subscription's
// spec.usageSources to the workload names that OpenCost reports.
type NameMatching int16

const (
	// MatchLegacy treats any trailing number of a Job name as a CronJob's timestamp,
	// so the CronJob backup also matches the Job backup-2.
	MatchLegacy NameMatching = iota

	// MatchOpenCost follows the names OpenCost gives to Jobs, Rollouts and pods.
	MatchOpenCost
)

// Rules determine how one hour's allocations are billed. They are stored with the hour,
// so final charges stay reproducible when a rule changes. The zero value applies to hours
// whose collector recorded no rules.
type Rules struct {
	// CPUOverWindow is true if CPU usage is averaged over the whole hour, and
	// false if it is averaged over the allocation's own interval. Two cores used for
	// 30 minutes are reported as 1 in the first case and as 2 in the second.
	CPUOverWindow bool

	Matching NameMatching
}

// RulesFor returns the rules for a newly collected hour. The aggregation is what
// OpenCost groups usage by, such as "namespace,pod", as [Aggregation] returns it.
func RulesFor(source DataSource, aggregation string) Rules {
	return Rules{CPUOverWindow: source != SourceCollector && !MergesPods(aggregation), Matching: MatchOpenCost}
}

// MergesPods reports whether an aggregation is coarser than the pod. OpenCost
// weights merged averages by run time, so window averages cannot be recovered.
func MergesPods(aggregation string) bool {
	return !slices.Contains(strings.Split(aggregation, ","), "pod")
}
