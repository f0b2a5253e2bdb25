package resolve

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogtest"
)

// repeat formats i and i+1 for each i from 1 to n.
func repeat(n int, format string) string {
	var text strings.Builder
	for i := 1; i <= n; i++ {
		fmt.Fprintf(&text, format, i, i+1)
	}
	return text.String()
}

// The budget limits the steps of a search, one per version tried, so a chain of three
// dependencies needs three.
//
// app takes a catalog and the previously chosen (locked) versions. In "a *; a 1: b *",
// the application needs any version of a, and version 1 of a needs any version of b.
func TestBudgetBoundary(t *testing.T) {
	versions := app("a *; a 1: b *; b 1: c *; c 1", "")
	wantEqual(t, outcome(runWithin(versions, 3)), "a 1; b 1; c 1")
	wantEqual(t, runWithin(versions, 2).Closure, Verdict{BudgetExceeded, "no result within the budget of 2 steps or their equivalent in work; narrow the requirements or raise the budget"})
}

// pigeonhole returns a catalog in which "a 2" needs 12 components that each occupy
// one of 11 slots. Proving that impossible takes exponential time.
func pigeonhole(locked string) []snapshot.ComponentVersion {
	versions := app("a *; a 1; a 2: "+repeat(12, "p%[1]d *,"), locked)
	for p := 1; p <= 12; p++ {
		for slot := 1; slot <= 11; slot++ {
			versions = append(versions, catalogtest.Parse(fmt.Sprintf("p%[1]d %[2]d: slot%[2]d %[1]d; slot%[2]d %[1]d", p, slot))...)
		}
	}
	return versions
}

// A search that exceeds the default budget of 50,000 steps keeps the locked version if
// that still exists (a 1), and fails otherwise.
func TestBudgetExceeded(t *testing.T) {
	got := run(pigeonhole(""))
	wantEqual(t, got.Closure.Reason, BudgetExceeded)
	wantEqual(t, got.Steps <= 50_001, true)

	got = run(pigeonhole("a 1"))
	wantEqual(t, outcome(got), "a 1")
	wantEqual(t, strings.Contains(got.Closure.Message, "search for newer versions gave up"), true)

	wantEqual(t, run(pigeonhole("a 0.9")).Closure.Reason, BudgetExceeded)
}

func TestExpensiveStepsExceedBudget(t *testing.T) {
	// Each of 2,000 steps would check a new, long range against 2,000 versions.
	got := run(app("a *; c "+repeat(2000, "%[1]d ")+repeat(2000, "; a %[1]d: c ^0.%[1]d"+strings.Repeat(" || ^0", 20)), ""))
	wantEqual(t, got.Closure.Reason, BudgetExceeded)
	wantEqual(t, got.Steps < 100, true)
}

// Each chain has six components with 30 versions and fails at its end. A search that did
// not remember failed combinations would take 30^6 steps.
func TestDeepFailuresAreExplained(t *testing.T) {
	tags := repeat(30, " %[1]d")
	chains := repeat(6, "; x%[1]d"+tags+": x%[2]d *; y%[1]d"+tags+": y%[2]d *")
	wantEqual(t, outcome(run(app("x1 *"+chains, ""))), "MissingDependency")
	wantEqual(t, outcome(run(app("x1 *, y1 *; x7 1: c 1; y7 1: c 2; c 1 2"+chains, ""))), "DependencyConflict")
}

func TestLockTooLarge(t *testing.T) {
	chain := func(n int) string { return "c1 *; c1 0" + repeat(n-1, "; c%d 1: c%d *") + fmt.Sprintf("; c%d 1", n) }
	wantEqual(t, len(run(app(chain(2048), "")).Lock.Entries), 2048)
	wantEqual(t, run(app(chain(2049), "")).Closure, Verdict{LockTooLarge, "the lock needs 2049 entries; the limit is 2048"})
	wantEqual(t, outcome(run(app(chain(2049), "c1 0"))), "c1 0")
}

func TestMessageLimit(t *testing.T) {
	longest := strings.Repeat("€", 1365) + "a" // 4,096 bytes.
	wantEqual(t, verdictf(Resolved, "%s", longest).Message, longest)
	for suffix, got := range map[string]string{
		" more bytes":         verdictf(Resolved, "%sa", longest).Message,
		" more; available: 1": run(app(repeat(256, "c %[1]d,")+"; c 1", "")).Closure.Message,
		" more -> c1 1":       run(app("c1 *; c1000 1: c1 *"+repeat(999, "; c%d 1: c%d *"), "")).Closure.Message,
	} {
		if len(got) > 4096 || !utf8.ValidString(got) || !strings.HasSuffix(got, suffix) {
			t.Errorf("want at most 4096 bytes that end in %q, got %d: %s", suffix, len(got), got)
		}
	}
}
