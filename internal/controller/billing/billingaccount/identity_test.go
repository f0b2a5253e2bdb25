package billingaccount

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// record returns a record with the credit "starter". It is open if deletedOn is zero.
func record(uid string, deletedOn int) postgres.ObjectVersion {
	r := postgres.ObjectVersion{ClusterObject: postgres.ClusterObject{UID: uid, Spec: json.RawMessage(`{"credits": [{"id": "starter"}]}`)}}
	if deletedOn > 0 {
		r.DeletedAt = time.Date(2027, time.January, deletedOn, 0, 0, 0, 0, time.UTC)
	}
	return r
}

func TestIdentify(t *testing.T) {
	type records = []postgres.ObjectVersion
	lost, deleted := records{record("old", 0)}, records{record("old", 1)}
	for name, tc := range map[string]struct {
		records                records
		status, from, replaces string
		velero, drawn          bool
		want                   string // The uid or "doubt", and the reasons of warnings.
	}{
		"First":                  {want: "new"},
		"EmptyDatabase":          {status: "old", velero: true, want: "new"},
		"AfterDeletion":          {records: deleted, want: "new CreditGrantedAgain"},
		"AfterDeletionAnnotated": {records: deleted, replaces: "old", want: "new"},
		"NoEvidence":             {records: lost, want: "doubt"},
		"ConfirmedNew":           {records: lost, replaces: "old", want: "new"},
		"StaleConfirmation":      {records: lost, replaces: "older", want: "doubt"},
		"Status":                 {records: deleted, status: "old", want: "old"},
		"StatusBeatsReplaces":    {records: lost, status: "old", replaces: "old", want: "old"},
		"Velero":                 {records: records{record("older", 1), record("old", 2)}, velero: true, want: "old"},
		"VeleroReopenedRecord":   {records: records{record("old", 0), record("interim", 2)}, velero: true, want: "old"},
		"Annotation":             {records: lost, from: "old", want: "old"},
		"UnknownAnnotation":      {records: lost, from: "typo", want: "doubt RestoreIgnored"},
		"LateAnnotation":         {records: records{record("old", 1), record("new", 0)}, status: "new", from: "old", want: "old"},
		"AnnotationAfterADraw":   {records: records{record("old", 1), record("new", 0)}, status: "new", from: "old", drawn: true, want: "new RestoreIgnored CreditGrantedAgain"},
	} {
		t.Run(name, func(t *testing.T) {
			a := &v1alpha1.BillingAccount{
				ObjectMeta: metav1.ObjectMeta{UID: "new", Annotations: map[string]string{v1alpha1.AnnotationRestoredFrom: tc.from, v1alpha1.AnnotationNotRestoredFrom: tc.replaces}},
				Spec:       v1alpha1.BillingAccountSpec{Credits: []v1alpha1.Credit{{ID: "starter"}}},
				Status:     v1alpha1.BillingAccountStatus{RecordedUID: tc.status},
			}
			if tc.velero {
				a.Labels = map[string]string{"velero.io/restore-name": "nightly"}
			}
			id := identify(a, tc.records, tc.drawn)
			got := []string{id.uid}
			if id.doubt != "" {
				got[0] += "doubt"
			}
			for _, w := range id.warnings {
				got = append(got, string(w.Reason))
			}
			if strings.Join(got, " ") != tc.want {
				t.Errorf("got %q, want %q", got, tc.want)
			}
			a.Status.RecordedUID = id.uid
			if again := identify(a, tc.records, tc.drawn); again.uid != id.uid {
				t.Errorf("with its status the account has the uid %q, want %q", again.uid, id.uid)
			}
		})
	}
}
