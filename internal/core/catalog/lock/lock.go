// Package lock defines the lock of a root, the equivalent of a package manager's lock file.
package lock

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// The limits keep an object with its lock below etcd's request size.
const (
	MaxEntries = 2048
	MaxBytes   = 1 << 20 // Entries and floors, as JSON.
)

// A Lock has one entry per component of a closure, without the root. The zero
// value means that the root was never locked.
type Lock struct {
	Revision int64
	Digest   string
	Entries  []Entry // Sorted by component.

	// Floors holds minimum versions for components that are no longer in Entries. A
	// component keeps its last locked version here if a version that the resolver
	// rejected depends on it. Floors must be stored with the lock, or the next resolution
	// could add the component again at a lower version.
	Floors map[string]string
}

// An Entry is the version chosen for one component.
type Entry struct {
	Component      string      `json:"component"`
	Version        string      `json:"version"`
	Ref            catalog.Ref `json:"componentVersionRef"`
	ManifestDigest string      `json:"manifestDigest,omitempty"`
	Layer          string      `json:"layer,omitempty"`
	ClusterWide    bool        `json:"clusterWide,omitempty"` // Some dependency in the closure asks for it.
	Requires       []string    `json:"requires,omitempty"`    // Direct dependencies, sorted.
}

func (e Entry) equal(other Entry) bool {
	return e.Component == other.Component && e.Version == other.Version && e.Ref == other.Ref &&
		e.ManifestDigest == other.ManifestDigest && e.Layer == other.Layer &&
		e.ClusterWide == other.ClusterWide && slices.Equal(e.Requires, other.Requires)
}

// Next returns l if it already has these entries, and otherwise its next revision.
// It sorts and keeps entries. An error names the size limit that they exceed.
func (l Lock) Next(entries []Entry, floors map[string]string) (Lock, error) {
	if len(entries) > MaxEntries {
		return l, fmt.Errorf("the lock needs %d entries; the limit is %d", len(entries), MaxEntries)
	}
	slices.SortFunc(entries, func(a, b Entry) int { return cmp.Compare(a.Component, b.Component) })
	next := Lock{Revision: l.Revision + 1, Digest: digest(entries), Entries: entries}
	if next.Digest == l.Digest && slices.EqualFunc(entries, l.Entries, Entry.equal) {
		return l, nil
	}
	size := len(encode(entries))
	if len(floors) > 0 {
		next.Floors = floors
		size += len(encode(floors))
	}
	if size > MaxBytes {
		return l, fmt.Errorf("the lock needs %d bytes; the limit is %d", size, MaxBytes)
	}
	return next, nil
}

// Committed reports whether l may be deployed, given the digest in its root's
// status. It recomputes the digest to detect entries that were edited by hand.
func (l Lock) Committed(statusDigest string) bool {
	return l.Digest == statusDigest && l.Digest == digest(l.Entries)
}

// ByComponent indexes the entries.
func (l Lock) ByComponent() map[string]*Entry {
	index := make(map[string]*Entry, len(l.Entries))
	for i := range l.Entries {
		index[l.Entries[i].Component] = &l.Entries[i]
	}
	return index
}

func digest(entries []Entry) string {
	rows := make([][]any, 0, len(entries))
	for _, e := range entries {
		requires := append([]string{}, e.Requires...) // Encodes as [], never as null.
		rows = append(rows, []any{e.Component, e.Version, e.Ref.Namespace, e.Ref.Name, e.ManifestDigest, e.ClusterWide, requires})
	}
	return fmt.Sprintf("sha256:%x", sha256.Sum256(encode(rows)))
}

func encode(value any) []byte {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		panic(err) // Strings and booleans always encode.
	}
	return bytes.TrimSpace(out.Bytes())
}
