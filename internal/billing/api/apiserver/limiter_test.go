package apiserver

import (
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/provider-finops/provider-finops/internal/billing/api"
)

// A server with four slots gives two to a user or namespace, and queues 16 more of its
// requests. The clock is simulated.
func TestOneTenantCannotTakeEverySlot(t *testing.T) {
	for name, flood := range map[string]func(i int) (userName, namespace string){
		"one user in many namespaces": func(i int) (string, string) { return "alice", strconv.Itoa(i) },
		"many users in one namespace": func(i int) (string, string) { return strconv.Itoa(i), "acme" },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var l limiter
				var admitted, rejected atomic.Int64
				finish := make(chan struct{})
				send := func(userName, namespace string) {
					release, err := l.acquire(t.Context(), limitsOf(userName, api.Route{Namespaces: []string{namespace}}, 4))
					if apierrors.IsTooManyRequests(err) {
						rejected.Add(1)
						return
					}
					admitted.Add(1)
					<-finish
					release()
				}
				expect := func(when string, wantAdmitted, wantRejected int64) {
					synctest.Wait()
					if admitted.Load() != wantAdmitted || rejected.Load() != wantRejected {
						t.Errorf("%s: %d admitted and %d rejected, want %d and %d", when, admitted.Load(), rejected.Load(), wantAdmitted, wantRejected)
					}
				}
				for i := range 100 {
					go send(flood(i))
				}
				expect("during the flood", 2, 82)
				for _, other := range []string{"b", "c", "d"} {
					go send(other, other)
				}
				expect("with three other tenants", 4, 82)
				<-time.After(maxWait)
				expect("after the wait", 4, 99)
				go send("e", "e")
				expect("with one more waiting", 4, 99)
				close(finish)
				expect("at the end", 5, 99)
				if len(l.queues) > 0 {
					t.Errorf("%d unused queues remain", len(l.queues))
				}
			})
		})
	}
}
