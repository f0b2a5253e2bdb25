package reference

import (
	"slices"
	"strings"
)

// selectsRenamed reports whether s, an entry of spec.usageSources, names a workload
// that OpenCost reports under a different name in row. To remain an independent
// check, it compares prefixes instead of reusing the provider's patterns.
func (s Source) selectsRenamed(row Allocation) bool {
	kind := strings.ToLower(row.Kind)
	suffix, extends := strings.CutPrefix(row.Controller, s.Name+"-")
	switch {
	case s.Kind == "CronJob":
		// The CronJob backup is reported as the job backup or backup-29584140.
		return kind == job && (row.Controller == s.Name || extends && isSchedule(suffix, row))
	case !row.OpenCostNames:
		// Hours collected by older releases use only the CronJob rule.
		return false
	case s.Kind == pod:
		// With OpenCost's INGEST_POD_UID, the Pod db-0 is reported as "db-0 <uid>".
		return strings.HasPrefix(row.Pod, s.Name+" ")
	case kind == job && slices.Contains([]string{"", "Job"}, s.Kind):
		// OpenCost strips a suffix of 8 or 10 digits: the Job import-20270110 is reported as
		// import. Only its pod, import-20270110-x7k2p, has the full name.
		date, dated := strings.CutPrefix(s.Name, row.Controller+"-")
		return dated && isTimestamp(date) && strings.HasPrefix(row.Pod, s.Name+"-")
	}
	// The Argo Rollout checkout is reported as its ReplicaSet, checkout-6d5f7c9b84.
	return kind == "rollout" && s.Kind == "" && extends && isHash(suffix)
}

// isSchedule reports whether suffix, the end of the reported Job name, is the
// scheduled time that a CronJob appends, as in backup-29584140.
func isSchedule(suffix string, row Allocation) bool {
	if !row.OpenCostNames {
		return isNumber(suffix)
	}
	// If the pod is backup-20270110-29584140-x7k2p, OpenCost has already removed the
	// scheduled time, and the suffix 20270110 is part of the CronJob's own name.
	rest, own := strings.CutPrefix(row.Pod, row.Controller+"-")
	next, _, more := strings.Cut(rest, "-")
	removed := own && more && isTimestamp(next)
	return isTimestamp(suffix) && !removed
}

func isNumber(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }

// isTimestamp reports whether s looks like Unix time in minutes or in seconds.
func isTimestamp(s string) bool { return isNumber(s) && (len(s) == 8 || len(s) == 10) }

// isHash reports whether s looks like a pod-template-hash.
func isHash(s string) bool {
	return len(s) >= 6 && len(s) <= 10 && strings.Trim(s, "bcdfghjklmnpqrstvwxz2456789") == ""
}
