package reference

import (
	"slices"
	"strings"
)

// selectsRenamed reports whether a usage source gives the Kubernetes name of a
// workload that OpenCost reports under another, such as the CronJob backup under
// backup-29584140. To stay independent, it extends the source's name, whereas the
// provider shortens the reported one.
func (s Source) selectsRenamed(row Allocation) bool {
	kind := strings.ToLower(row.Kind)
	suffix, extends := strings.CutPrefix(row.Controller, s.Name+"-")
	switch {
	case s.Kind == "CronJob":
		return kind == job && (row.Controller == s.Name || extends && isSchedule(suffix, row))
	case !row.OpenCostNames:
		return false
	case s.Kind == pod:
		return strings.HasPrefix(row.Pod, s.Name+" ")
	case kind == job && slices.Contains([]string{"", "Job"}, s.Kind):
		date, dated := strings.CutPrefix(s.Name, row.Controller+"-")
		return dated && isTimestamp(date) && strings.HasPrefix(row.Pod, s.Name+"-")
	}
	return kind == "rollout" && s.Kind == "" && extends && isHash(suffix)
}

// isSchedule reports whether a CronJob appended this suffix to the row's controller.
func isSchedule(suffix string, row Allocation) bool {
	if !row.OpenCostNames {
		return isNumber(suffix)
	}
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
