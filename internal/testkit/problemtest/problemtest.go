// Package problemtest has assertions for the tests of component discovery, which
// reads Open Component Model artifacts from OCI registries. Its errors have the type
// problem.Error: a reason and a message.
package problemtest

import (
	"errors"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// OK stops the test on an error.
func OK(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Want stops the test unless err has the reason and its message contains text. An
// empty reason expects no error.
func Want(t testing.TB, err error, reason problem.Reason, text string) {
	t.Helper()
	if reason == "" {
		OK(t, err)
	} else if got, ok := errors.AsType[*problem.Error](err); !ok || got.Reason != reason || !strings.Contains(got.Message, text) {
		t.Fatalf("got %T %s: %v; want %s containing %q", err, problem.ReasonOf(err), err, reason, text)
	}
}

// Equal stops the test unless the values are equal. Nil equals empty.
func Equal[T any](t testing.TB, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
		t.Fatalf("-want +got:\n%s", diff)
	}
}

// LimitMemory fails the test if the rest of it allocates more than 128 MiB in total,
// the most that rejecting an input may take. The test must not be parallel.
func LimitMemory(t testing.TB) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	t.Cleanup(func() {
		runtime.ReadMemStats(&after)
		if mib := (after.TotalAlloc - before.TotalAlloc) >> 20; mib > 128 {
			t.Errorf("allocated %d MiB, want at most 128", mib)
		}
	})
}
