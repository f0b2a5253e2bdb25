package lock

import (
	"fmt"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// A lock lists the chosen dependency versions. It is committed, and may be deployed,
// only if its entries match the digest in the status.
func TestDigest(t *testing.T) {
	l, err := Lock{}.Next([]Entry{
		{Component: "c", Version: "2"},
		{Component: "a&b", Version: "1", Ref: catalog.Ref{Namespace: "ns", Name: "n"}, ManifestDigest: "sha256:1", ClusterWide: true, Requires: []string{"c"}},
	}, nil)
	// sha256sum of [["a&b","1","ns","n","sha256:1",true,["c"]],["c","2","","","",false,[]]]
	const want = "sha256:14116745cc344b846425ff8615cbc74f80ea068fe609a72840186e4c0a70e564"
	if err != nil || l.Revision != 1 || !l.Committed(want) {
		t.Fatalf("got %+v, %v", l, err)
	}
	if l.Committed("") || (Lock{}).Committed("") {
		t.Error("a lock without a status is committed")
	}
	if l.Entries[1].Version = "3"; l.Committed(want) {
		t.Error("an edited lock is committed")
	}
}

// A lock may have 1 MiB of JSON. That includes its floors, the minimum versions of
// components that it no longer lists.
func TestSizeLimit(t *testing.T) {
	const empty = `[{"component":"","version":"","componentVersionRef":{"namespace":"","name":""}}]`
	entries := []Entry{{Component: strings.Repeat("a", 1<<20-len(empty))}}
	if _, err := (Lock{}).Next(entries, nil); err != nil {
		t.Error(err)
	}
	if _, err := (Lock{}).Next(entries, map[string]string{"c": "1"}); err == nil {
		t.Error("floors do not count toward the size")
	}
	entries[0].Version = "1"
	if _, err := (Lock{}).Next(entries, nil); fmt.Sprint(err) != "the lock needs 1048577 bytes; the limit is 1048576" {
		t.Errorf("got error %v", err)
	}
}

func TestDiff(t *testing.T) {
	from := Lock{Entries: []Entry{{Component: "c", Version: "1"}}}
	for want, to := range map[string]Entry{
		"[]":                      {Component: "c", Version: "1"},
		"[c 1 -> 2]":              {Component: "c", Version: "2"},
		"[c 1 removed d 2 added]": {Component: "d", Version: "2"},
		"[c 1 changed content]":   {Component: "c", Version: "1", ManifestDigest: "sha256:2"},
		"[c 1 moved to ns/n]":     {Component: "c", Version: "1", Ref: catalog.Ref{Namespace: "ns", Name: "n"}},
		"[c 1 changed layer, scope or dependencies]": {Component: "c", Version: "1", ClusterWide: true},
	} {
		if got := fmt.Sprint(Diff(from, Lock{Entries: []Entry{to}})); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
