package runner

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestParseProcess(t *testing.T) {
	// Fields 14 to 17 are utime, stime, cutime and cstime, in hundredths of a second.
	got, ok := parseProcess("4711 (a) b) S 42 4711 4711 0 -1 4194304 105 0 0 0 150 25 300 1 20 0 1 0 1262 5603328 224")
	want := process{command: "a) b", parent: 42, own: 1750 * time.Millisecond, reaped: 3010 * time.Millisecond}
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(process{})); diff != "" || !ok {
		t.Errorf("parseProcess() ok = %t, -want, +got:\n%s", ok, diff)
	}
	if _, ok := parseProcess("4711 (truncated) S 42"); ok {
		t.Error("parseProcess() accepted a truncated line")
	}
}

func TestCPUUsageString(t *testing.T) {
	got := CPUUsage{Provider: 1250 * time.Millisecond, PostgreSQL: 12 * time.Second}.String()
	if want := "CPU time: PostgreSQL 12.0 s, provider 1.2 s"; got != want {
		t.Errorf("String() = %q, want %q", got, want)
	}
}
