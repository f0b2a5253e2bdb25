package subscription

import (
	"context"
	"fmt"
	"strings"
	"time"

	kmeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

const (
	// messageRecordedDeactivation is used when status.deactivatedAt is missing or
	// differs from the database.
	messageRecordedDeactivation = "the database records a deactivation at %s; the object was restored from a backup"

	// messageRecordedActivation is used when status.activatedAt differs from the
	// database.
	messageRecordedActivation = "the database records an activation at %s, which is used for billing; the object was restored from a backup"
)

// restoreTimestamps copies activatedAt and deactivatedAt from the database (e.mirror)
// to a status that lost them in a restore from backup. New times would bill the
// Subscription twice or for too long.
//
// Both fields are write-once, so a time that was set during a database outage cannot
// be corrected. Billing then uses the recorded time, and the returned note explains
// the difference.
func (e *external) restoreTimestamps(ctx context.Context, s *v1alpha1.Subscription) (note string) {
	stored, ok, err := e.mirror.Subscription(ctx, string(s.UID))
	if err != nil || !ok {
		return "" // A database outage must not block the decision.
	}
	if e.statusPredatesRecord(s, stored) {
		return ""
	}
	if e.restored() {
		resumeStatus(s, stored)
	}
	if at := stored.ActivatedAt; missingFromStatus(s.Status.ActivatedAt, at) {
		s.Status.ActivatedAt = &metav1.Time{Time: *at}
	} else if differs(s.Status.ActivatedAt, at) {
		note = fmt.Sprintf(messageRecordedActivation, at.UTC().Format(time.RFC3339))
	}
	if at := stored.DeactivatedAt; missingFromStatus(s.Status.DeactivatedAt, at) {
		s.Status.DeactivatedAt = &metav1.Time{Time: *at}
		s.Report(deactivatedCondition(v1alpha1.ReasonEndRecorded), v1alpha1.Inactive(v1alpha1.ReasonEndRecorded, fmt.Sprintf(messageRecordedDeactivation, at.UTC().Format(time.RFC3339))))
	} else if differs(s.Status.DeactivatedAt, at) {
		note = fmt.Sprintf(messageRecordedDeactivation, at.UTC().Format(time.RFC3339))
	}
	return note
}

// appendReadyNote appends note to the message of the Ready condition. It is
// idempotent.
func appendReadyNote(s *v1alpha1.Subscription, note string) {
	ready := kmeta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeReady)
	if note == "" || ready == nil || strings.HasSuffix(ready.Message, note) {
		return
	}
	c := *ready
	c.Message += "; " + note
	s.Report(c)
}

// hasRecordedTimestamps reports whether the version just stored has every timestamp
// that the database records.
func (e *external) hasRecordedTimestamps(ctx context.Context, uid string) bool {
	stored, ok, err := e.mirror.Subscription(ctx, uid)
	return err != nil || !ok || !missingFromStatus(optionalTime(e.next.ActivatedAt), stored.ActivatedAt) && !missingFromStatus(optionalTime(e.next.DeactivatedAt), stored.DeactivatedAt)
}

// missingFromStatus reports whether a time is recorded but not set in the status.
func missingFromStatus(status *metav1.Time, recorded *time.Time) bool {
	return recorded != nil && status == nil
}

// differs reports whether both times are set and are not equal.
func differs(status *metav1.Time, recorded *time.Time) bool {
	return recorded != nil && status != nil && !status.Time.Equal(*recorded)
}

func optionalTime(t time.Time) *metav1.Time {
	if t.IsZero() {
		return nil
	}
	return &metav1.Time{Time: t}
}
