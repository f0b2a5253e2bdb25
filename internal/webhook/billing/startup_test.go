package billing

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

// TestStartupGuard checks that a replica is ready but admits nothing before the
// controllers are set up. Afterwards, readiness waits for the caches.
func TestStartupGuard(t *testing.T) {
	guard := &startupGuard{}
	h := guard.wrap(admission.HandlerFunc(func(context.Context, admission.Request) admission.Response { return admission.Allowed("") }))
	cases := []struct {
		reason  string
		before  func()
		allowed bool
		ready   bool
	}{
		{reason: "Nothing is set up.", before: func() {}, ready: true},
		{reason: "The caches are syncing.", before: func() { guard.open.Store(true) }, allowed: true},
		{reason: "The caches have synced.", before: func() { guard.cacheSync.done.Store(true) }, allowed: true, ready: true},
	}
	for _, tc := range cases {
		tc.before()
		response := h.Handle(t.Context(), admission.Request{})
		if diff := cmp.Diff(tc.allowed, response.Allowed); diff != "" {
			t.Errorf("%s\nadmitted: -want, +got:\n%s", tc.reason, diff)
		}
		if !response.Allowed && (response.Result.Code != http.StatusServiceUnavailable || !strings.Contains(response.Result.Message, "try again")) {
			t.Errorf("%s\nrejected with %+v", tc.reason, response.Result)
		}
		if diff := cmp.Diff(tc.ready, guard.check(nil) == nil); diff != "" {
			t.Errorf("%s\nready: -want, +got:\n%s", tc.reason, diff)
		}
	}
}
