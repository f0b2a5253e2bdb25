package charge

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

// A Workload identifies the pod and controller of a usage record (allocation), as
// OpenCost names them.
type Workload struct {
	Namespace      string
	Controller     string
	ControllerKind string // Case-insensitive.
	Pod            string

	Matching collection.NameMatching // Recorded with the allocation's hour.
}

// Suffixes that controllers append to names, as in the Job backup-29584140 of a
// CronJob or the ReplicaSet web-7c9d5f of an Argo Rollout. Keep these patterns in
// sync with match_sources.sql in package postgres.
var (
	numberedJob    = regexp.MustCompile(`^(.*)-\d+$`)
	timestampedJob = regexp.MustCompile(`^(.+)-(?:\d{8}|\d{10})$`)
	podTimestamp   = regexp.MustCompile(`^(-(?:\d{8}|\d{10}))-`)
	rolloutHash    = regexp.MustCompile(`^(.+)-[bcdfghjklmnpqrstvwxz24-9]{6,10}$`)
)

// hasAlias reports whether name, which is not empty, is the Kubernetes name of a
// workload that OpenCost reports under another. kind and name come from an entry
// of spec.usageSources. For example, OpenCost reports:
//
//   - the CronJob backup as the Job backup or backup-29584140;
//   - the Pod db-0 as "db-0 <uid>";
//   - the Job report-20270110 as the Job report;
//   - the Rollout web as web-7c9d5f.
//
// Hours collected by older releases (MatchLegacy) use only the first rule.
func (w Workload) hasAlias(kind, name string) bool {
	if kind == kindCronJob {
		return w.is(kindJob) && (name == w.Controller || name == w.cronJob())
	}
	if w.Matching == collection.MatchLegacy {
		return false
	}
	switch {
	case kind == kindPod:
		pod, _, _ := strings.Cut(w.Pod, " ") // INGEST_POD_UID appends the UID.
		return name == pod
	case w.is(kindJob):
		return (kind == "" || kind == kindJob) && name == w.fullJobName()
	default:
		return kind == "" && w.is(kindRollout) && name == submatch(rolloutHash, w.Controller)
	}
}

// Owner returns the lower-case kind and the name that all pods of w's controller share, also
// across the Jobs of a CronJob and the revisions of a Rollout. Without a controller that is
// the pod. The name is empty if w has neither.
func (w Workload) Owner() (kind, name string) {
	switch {
	case w.Controller == "":
		name, _, _ = strings.Cut(w.Pod, " ")
		return strings.ToLower(kindPod), name
	case w.is(kindJob):
		name = submatch(timestampedJob, w.Controller)
	case w.is(kindRollout):
		name = submatch(rolloutHash, w.Controller)
	}
	return cmp.Or(strings.ToLower(w.ControllerKind), "controller"), cmp.Or(name, w.Controller)
}

func (w Workload) is(kind string) bool { return strings.EqualFold(w.ControllerKind, kind) }

// cronJob returns the Job's name without its timestamp, or "" if it has none.
func (w Workload) cronJob() string {
	switch {
	case w.Matching == collection.MatchLegacy:
		return submatch(numberedJob, w.Controller)
	case w.fullJobName() != "":
		return "" // OpenCost removed the timestamp; remaining digits are part of the name.
	default:
		return submatch(timestampedJob, w.Controller)
	}
}

// fullJobName restores from the pod's name the digits that OpenCost removed from
// the Job's name. It returns "" if none were removed.
func (w Workload) fullJobName() string {
	rest, prefixed := strings.CutPrefix(w.Pod, w.Controller)
	if suffix := submatch(podTimestamp, rest); prefixed && suffix != "" {
		return w.Controller + suffix
	}
	return ""
}

func submatch(pattern *regexp.Regexp, text string) string {
	if m := pattern.FindStringSubmatch(text); m != nil {
		return m[1]
	}
	return ""
}
