package filelock

import (
	"context"
	"errors"
	"io"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestLock(t *testing.T) {
	path := filepath.Join(t.TempDir(), "lock")
	unlock, err := Lock(t.Context(), path, io.Discard)
	if err != nil {
		t.Fatal(err)
	}

	impatient, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	var reported strings.Builder
	if _, err := Lock(impatient, path, &reported); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("Lock() = %v while held, want a timeout", err)
	}
	if diff := cmp.Diff(1, strings.Count(reported.String(), "waiting")); diff != "" {
		t.Errorf("wait messages: -want, +got:\n%s", diff)
	}

	unlock()
	again, err := Lock(t.Context(), path, io.Discard)
	if err != nil {
		t.Fatalf("cannot acquire a released lock: %v", err)
	}
	again()
}
