package gate

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
)

func TestReasonsBeforeRendering(t *testing.T) {
	const approve = "approve with solar.opendefense.cloud/allow-downgrade=c@1"
	if got := Unresolved(Finding{"LockedVersionRemoved", approve}, nil).Message; got != approve+"; that annotation goes on each ComponentVersion with this reason, not on the Release" {
		t.Errorf("got %q", got)
	}
	unresolved := func(b Blocker) Verdict { return Unresolved(b.Finding, []Blocker{b}) }
	for _, c := range []struct {
		step              func(Blocker) Verdict
		cause, want       Reason
		conflict, message string
	}{
		{unresolved, "MissingDependency", MissingDependency, "", "why"},
		{unresolved, "NoMatchingVersion", MissingDependency, "", "why"},
		{unresolved, "LockedVersionRemoved", MissingDependency, "", "why"},
		{unresolved, "DependencyConflict", DependencyConflict, "NoCommonVersion", "why"},
		{unresolved, "CyclicDependency", CyclicDependency, "", "why"},
		{unresolved, "NotGranted", NotGranted, "", "why"},
		{unresolved, "Settling", NotResolved, "", "Settling: why"},
		{unresolved, "DowngradeRequired", NotResolved, "", "DowngradeRequired: why"},
		{Rejected, "ClusterWideConflict", DependencyConflict, "ClusterWideConflict", "why"},
		{Rejected, "NamespaceConflict", DependencyConflict, "NamespaceConflict", "why"},
		{Rejected, "DowngradeRequired", DowngradeRequired, "", "why"},
		{Rejected, "Filtered", NotBound, "", "why"},
		{Rejected, "PlanPending", PlanPending, "", "why"},
		{Rejected, "TooLarge", NotResolved, "", "TooLarge: why"},
	} {
		b := Blocker{Finding: Finding{c.cause, "why"}, Component: "app"}
		if diff := cmp.Diff(Verdict{c.want, c.message, c.conflict, []Blocker{b}, 1}, c.step(b)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.cause, diff)
		}
	}
}

// chain completes three nodes: app depends on db, which depends on config.
func chain(app, db, config Node) []Node {
	nodes := []Node{app, db, config}
	names := []string{"app", "db", "config"}
	for i := range nodes {
		n := &nodes[i]
		n.ID, n.Component, n.Version, n.Order, n.DependsOn = names[i], names[i], "1", 2-i, names[i+1:min(i+2, 3)]
	}
	return nodes
}

func TestEvaluate(t *testing.T) {
	var fresh Node
	done, failed := Node{Rendered: true}, Node{Failure: "bad archive"}
	has := func(r Reason) Node { return Node{Findings: []Finding{{r, "why"}}} }
	for name, c := range map[string]struct {
		nodes           []Node
		want            Reason
		message, render string
	}{
		"no dependencies":         {[]Node{{ID: "app"}}, NoDependencies, "", "app"},
		"leaf first":              {chain(fresh, fresh, fresh), WaitingForDependencies, "config 1: not rendered yet (and 1 more)", "config"},
		"then its consumer":       {chain(fresh, fresh, done), WaitingForDependencies, "db 1: not rendered yet", "db"},
		"root last":               {chain(fresh, done, done), AllReady, "", "app"},
		"all rendered":            {chain(done, done, done), AllReady, "", ""},
		"indirect dependency":     {chain(fresh, done, fresh), WaitingForDependencies, "config 1: not rendered yet", "config"},
		"failed leaf":             {chain(fresh, fresh, failed), DependencyRenderFailed, "config 1: bad archive (and 1 more)", "config"},
		"failed root":             {chain(failed, done, done), AllReady, "", "app"},
		"removed member":          {chain(fresh, has(MissingDependency), fresh), MissingDependency, "db 1: why", ""},
		"unresolved member":       {chain(fresh, has(NotResolved), fresh), NotResolved, "db 1: why", ""},
		"revoked grant":           {chain(fresh, has(NotGranted), fresh), NotGranted, "db 1: why", ""},
		"missing image of root":   {chain(has(ArtifactMissing), fresh, fresh), ArtifactMissing, "app 1: why", ""},
		"unbound registry":        {chain(fresh, has(RegistryNotBound), fresh), RegistryNotBound, "db 1: why", ""},
		"no answer":               {chain(fresh, has(RegistryUnreachable), fresh), RegistryUnreachable, "db 1: why", ""},
		"catalog before registry": {chain(has(Unrenderable), has(ArtifactMissing), failed), Unrenderable, "app 1: why (and 2 more)", ""},
	} {
		if v, render := Evaluate("app", c.nodes); v.Reason != c.want || v.Message != c.message || strings.Join(render, " ") != c.render {
			t.Errorf("%s: got %s %q, render %v", name, v.Reason, v.Message, render)
		}
	}

	v, _ := Evaluate("app", chain(fresh, fresh, fresh))
	if diff := cmp.Diff([]Blocker{
		{Finding{WaitingForDependencies, "not rendered yet"}, "config", "1", "db"},
		{Finding{WaitingForDependencies, "waits for config 1"}, "db", "1", "app"},
	}, v.Blocking); diff != "" {
		t.Errorf("blocking (-want +got):\n%s", diff)
	}
}

func TestLimits(t *testing.T) {
	for _, n := range []int{20, 21} {
		nodes := []Node{{ID: "app", Order: 1}}
		for i := range n {
			nodes = append(nodes, Node{ID: fmt.Sprint(i)})
		}
		if v, _ := Evaluate("app", nodes); len(v.Blocking) != 20 || v.Blocked != n {
			t.Errorf("%d dependencies: %d listed of %d", n, len(v.Blocking), v.Blocked)
		}
	}
	full := strings.Repeat("é", 2048) // Two bytes each.
	if Truncate(full) != full {
		t.Error("a message of 4 KiB was cut")
	}
	if got := Truncate("x" + full); len(got) > 4096 || !utf8.ValidString(got) || !strings.HasSuffix(got, " more bytes") {
		t.Errorf("got %d bytes: %q", len(got), got)
	}
}
