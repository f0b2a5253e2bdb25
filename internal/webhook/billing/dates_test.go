package billing

import (
	"context"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

// plainNamespaces finds every namespace, without labels or annotations.
type plainNamespaces struct{ client.Reader }

func (plainNamespaces) Get(context.Context, client.ObjectKey, client.Object, ...client.GetOption) error {
	return nil
}

func TestEndDateInPast(t *testing.T) {
	object := func(metadata, end string) string {
		return `{"metadata":{"name":"a"` + metadata + `},"spec":{"endsAt":"2031-` + end + `T00:00:00Z"}}`
	}
	cases := map[string]struct {
		before, after string
		allowed       bool
	}{
		"CreateFuture":  {"", object("", "07-01"), true},
		"CreatePast":    {"", object("", "05-01"), false},
		"VeleroRestore": {"", object(`,"labels":{"velero.io/restore-name":"r"}`, "05-01"), true},
		"AppliedBackup": {"", object(`,"finalizers":["subscriptions.finops.stakater.com/finalizer"]`, "05-01"), true},
		"MovedToPast":   {object("", "07-01"), object(`,"finalizers":["subscriptions.finops.stakater.com/finalizer"]`, "05-01"), false},
		"UnchangedPast": {object("", "05-01"), object("", "05-01"), true},
		"MovedToFuture": {object("", "05-01"), object("", "07-01"), true},
		"Removed":       {object("", "07-01"), `{"metadata":{"name":"a"}}`, true},
	}
	dates := endDates{clock: clocktesting.NewFakePassiveClock(time.Date(2031, time.June, 1, 0, 0, 0, 0, time.UTC)), live: plainNamespaces{}}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			req := request(admissionv1.Create, tc.after)
			req.Resource.Resource, req.OldObject.Raw = "subscriptions", []byte(tc.before)
			if got := dates.wrap(admission.HandlerFunc(admitWithWarnings)).Handle(t.Context(), req); got.Allowed != tc.allowed {
				t.Errorf("allowed = %t, want %t: %+v", got.Allowed, tc.allowed, got.Result)
			}
		})
	}
}
