// Package hour determines the hour that a collector run processes.
//
// Both collectors work in whole UTC hours, identified by their start. A run is
// pinned to its scheduled hour rather than the current one, so every retry of a
// Job does the same work.
package hour

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Length is the length of every window that is collected or charged.
const Length = time.Hour

const (
	// maxLead is the tolerated clock skew: how far the pinned hour may be in the
	// future.
	maxLead = 5 * time.Minute

	// maxJobAge is the maximum age of a timestamp that is accepted from a Job name.
	maxJobAge = 7 * 24 * time.Hour
)

// ErrFutureHour is returned if the pinned hour has not started.
var ErrFutureHour = errors.New("the hour is in the future")

// A Source is the origin of a pinned hour.
type Source string

// Sources, in order of precedence.
const (
	FromSchedule Source = "schedule" // SCHEDULED_TIMESTAMP.
	FromJobName  Source = "job name" // The suffix a CronJob gives its Jobs.
	FromClock    Source = "clock"    // The current time, for manual runs.
)

// A Schedule describes how a run was scheduled. All fields are optional.
type Schedule struct {
	Scheduled string // SCHEDULED_TIMESTAMP: RFC 3339, in any time zone.
	Job       string // The name of the run's Job.
	CronJob   string // The name of the CronJob that creates scheduled Jobs.
}

// InvalidSchedule returns Scheduled if it cannot be parsed, and "" otherwise.
// [Pin] ignores an invalid value, so callers should warn about it.
func (h Schedule) InvalidSchedule() string {
	if _, err := time.Parse(time.RFC3339, h.Scheduled); err != nil {
		return h.Scheduled
	}
	return ""
}

// Of returns the hour that contains t.
func Of(t time.Time) time.Time {
	return t.UTC().Truncate(Length)
}

// Pin returns the hour that a run processes. It uses the scheduled timestamp,
// then the Job's name (Kubernetes does not set that timestamp on pods), then now.
// It returns [ErrFutureHour] if the hour starts more than five minutes after now.
func Pin(schedule Schedule, now time.Time) (time.Time, Source, error) {
	at, source := scheduledTime(schedule, now)

	pinned := Of(at)
	if pinned.After(now.Add(maxLead)) {
		return time.Time{}, source, fmt.Errorf("cannot process hour %q from the %s at %q: %w",
			pinned.Format(time.RFC3339), source, now.UTC().Format(time.RFC3339), ErrFutureHour)
	}

	return pinned, source, nil
}

// ClampToNow returns the earlier of pinned and the current hour. Clock skew can
// pin a run slightly ahead, and finalizing an hour that has not ended cannot be
// undone.
func ClampToNow(pinned, now time.Time) time.Time {
	if current := Of(now); pinned.After(current) {
		return current
	}
	return pinned
}

func scheduledTime(schedule Schedule, now time.Time) (time.Time, Source) {
	if at, err := time.Parse(time.RFC3339, schedule.Scheduled); err == nil {
		return at, FromSchedule
	}
	if at, ok := timeFromJobName(schedule.Job, schedule.CronJob, now); ok {
		return at, FromJobName
	}
	return now, FromClock
}

// timeFromJobName parses the scheduled time from a Job name of the form
// <cronJob>-<minutes since the Unix epoch>. It returns false for other names and
// for implausible times.
func timeFromJobName(job, cronJob string, now time.Time) (time.Time, bool) {
	suffix, ok := strings.CutPrefix(job, cronJob+"-")
	if !ok || cronJob == "" {
		return time.Time{}, false
	}

	minutes, err := strconv.ParseUint(suffix, 10, 32)
	if err != nil {
		return time.Time{}, false
	}

	at := time.Unix(int64(minutes)*60, 0).UTC()
	if at.Before(now.Add(-maxJobAge)) || at.After(now.Add(maxLead)) {
		return time.Time{}, false
	}
	return at, true
}
