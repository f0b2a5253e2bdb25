package target

import (
	"regexp"
	"testing"

	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

var everyWrite = regexp.MustCompile(``)

func TestConformanceCrashAtEveryWrite(t *testing.T) {
	lifecycle(t, faults{crashAt: everyWrite}, 100)
}

func TestConformanceRegistryOutageAtEveryWrite(t *testing.T) {
	lifecycle(t, faults{outageAt: everyWrite}, 100)
}

func TestCrashesWhilePublishing(t *testing.T) {
	upgradeWith(t, faults{crashAt: regexp.MustCompile(`/targets/edge/status|/index/manifests/`)}, 5)
}

func TestRegistryOutagesWhilePublishing(t *testing.T) {
	upgradeWith(t, faults{outageAt: regexp.MustCompile(`PUT .*/index/`)}, 6)
}

func upgradeWith(t *testing.T, injected faults, atLeast int) {
	f, r := newDeployment(t, "app 1.1.0: db ~1.1; db 1.1.0")
	f.locked(func() { f.faults = injected })
	f.upgrade(r, "app-1.1.0")
	f.awaitReady(r, f.target)
	f.expect("a/app@1.1.0(db) a/db@1.1.0")
	check.Equal(t, f.target.Status.BootstrapVersion, 2)
	check.Equal(t, f.indexTags(), []string{"current", "v1", "v2"})
	f.expectFaults(atLeast)
}

// lifecycle takes a Target from its creation to its deletion. Each step must publish
// exactly one complete index, and have done so by the time the API reports it.
func lifecycle(t *testing.T, injected faults, atLeast int) {
	f := newFixture(t, "app 1.0.0: db ~1.0; app 1.1.0: db ~1.1; db 1.0.0 1.1.0: operator ^1; web 1.0.0: operator ^1; operator 1.0.0")
	a := f.bind("a", "app-1.0.0")
	f.locked(func() { f.faults = injected })
	f.createTarget()
	f.awaitReady(a, f.target)
	f.expect("a/app@1.0.0(db) a/db@1.0.0(operator) operator/operator@1.0.0")

	b := f.bind("b", "web-1.0.0")
	f.awaitReady(b, f.target)
	f.expect("a/app@1.0.0(db) a/db@1.0.0(operator) b/web@1.0.0(operator) operator/operator@1.0.0")

	f.upgrade(a, "app-1.1.0")
	f.awaitReady(a, f.target)
	f.expect("a/app@1.1.0(db) a/db@1.1.0(operator) b/web@1.0.0(operator) operator/operator@1.0.0")

	const others = "b/web@1.0.0(operator) operator/operator@1.0.1"
	f.addVersions("operator 1.0.1")
	f.awaitIndex("a/app@1.1.0(db) a/db@1.1.0(operator) " + others)
	f.expect("a/app@1.1.0(db) a/db@1.1.0(operator) " + others)

	f.remove(a)
	f.expect("a/db@1.1.0(operator) " + others)
	f.advance(2 * delay)
	f.awaitIndex(others)
	f.expect(others)

	// A restart begins the retention of unused tasks again, so they go one at a time.
	tasks := f.tasks()
	f.awaitTasks("operator-1.0.1", "web-1.0.0")
	f.expect()
	f.awaitReady(b, f.target)
	check.Equal(t, f.target.Status.BootstrapVersion, 6)

	f.remove(f.target)
	f.expect(noIndex)
	check.Equal(t, len(f.tasks()), 0)
	check.Equal(t, f.stored(tasks), nil)
	f.expectFaults(atLeast)
}

// expectFaults fails a test that passed only because nothing was injected.
func (f *fixture) expectFaults(atLeast int) {
	f.t.Helper()
	var count int
	f.locked(func() { count = f.faults.count })
	if f.t.Logf("injected %d faults", count); count < atLeast {
		f.t.Errorf("want at least %d", atLeast)
	}
}
