package billingaccount

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// An identity says which record an account continues. Credits are drawn per record.
type identity struct {
	uid      string // Empty if doubt is set.
	doubt    string
	warnings []warning.Warning
}

// identify compares an account with the records of its name, oldest first. It is idempotent:
// the result is the same after it has been written to the status and the database. hasDrawn
// means that credit is drawn under the uid in the status.
func identify(a *v1alpha1.BillingAccount, records []postgres.ObjectVersion, hasDrawn bool) identity {
	own := string(a.UID)
	recorded := func(uid string) bool {
		return slices.ContainsFunc(records, func(r postgres.ObjectVersion) bool { return r.UID == uid })
	}
	earlier := lastOther(records, own)

	id := identity{uid: own}
	switch {
	case recorded(a.Status.RecordedUID):
		id.uid = a.Status.RecordedUID
	case recorded(own), earlier == nil:
	case objects.RestoredByVelero(a):
		id.uid = earlier.UID
	}
	switch from := a.Annotations[v1alpha1.AnnotationRestoredFrom]; {
	case from == "", from == id.uid:
	case !recorded(from):
		id.warnings = append(id.warnings, warning.RestoreIgnored(v1alpha1.AnnotationRestoredFrom, from, "it is not the uid of an earlier account of this name"))
	case id.uid == a.Status.RecordedUID && hasDrawn:
		id.warnings = append(id.warnings, warning.RestoreIgnored(v1alpha1.AnnotationRestoredFrom, from, "credits are already drawn under the uid "+id.uid))
	default:
		id.uid = from
	}
	if id.uid != own || earlier == nil || a.Annotations[v1alpha1.AnnotationNotRestoredFrom] == earlier.UID {
		return id
	}

	fix := fmt.Sprintf("annotate the account with %s=%s to continue that one, or with %s=%[2]s to confirm a new one",
		v1alpha1.AnnotationRestoredFrom, earlier.UID, v1alpha1.AnnotationNotRestoredFrom)
	if earlier.DeletedAt.IsZero() && !recorded(own) {
		id.uid = ""
		id.doubt = "an earlier account of this name was never deleted, and its terms still apply; " + fix
	} else if credit := sharedCredit(a, earlier); credit != "" {
		id.warnings = append(id.warnings, warning.CreditGrantedAgain(credit, fix))
	}
	return id
}

// lastOther returns the record other than uid that existed last, or nil. A reopened record
// need not have the newest version.
func lastOther(records []postgres.ObjectVersion, uid string) *postgres.ObjectVersion {
	var last *postgres.ObjectVersion
	for i := range records {
		r := &records[i]
		if r.UID != uid && (last == nil || r.DeletedAt.IsZero() || !last.DeletedAt.IsZero() && !r.DeletedAt.Before(last.DeletedAt)) {
			last = r
		}
	}
	return last
}

// sharedCredit returns the id of a credit that both accounts have, or "".
func sharedCredit(a *v1alpha1.BillingAccount, earlier *postgres.ObjectVersion) string {
	var spec v1alpha1.BillingAccountSpec
	if json.Unmarshal(earlier.Spec, &spec) != nil {
		return ""
	}
	for _, c := range a.Spec.Credits {
		if slices.ContainsFunc(spec.Credits, func(e v1alpha1.Credit) bool { return e.ID == c.ID }) {
			return string(c.ID)
		}
	}
	return ""
}
