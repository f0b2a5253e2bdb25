package plan

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"time"
)

// recordFormat changes when older controllers could misread a record.
const recordFormat = 1

// A Record is the file plan.json in a published index. It restores a Target's status.
type Record struct {
	Plan

	Format    int       `json:"format"`
	Target    string    `json:"target"` // namespace/name.
	TargetUID string    `json:"targetUID"`
	Sequence  int64     `json:"sequence"` // Counts the indexes of a Target.
	PushedAt  time.Time `json:"pushedAt"`
	// Settings identifies what shaped the index besides the plan, such as the Flux namespace.
	Settings string `json:"settings"`
}

// Encode returns the same bytes for equal records.
func (r Record) Encode() []byte {
	r.Format = recordFormat
	r.Nodes = append([]Node{}, r.Nodes...)
	r.Releases = append([]Release{}, r.Releases...)
	return encode(r)
}

// DecodeRecord parses and validates a record.
func DecodeRecord(data []byte) (Record, error) {
	var r Record
	if err := json.Unmarshal(data, &r); err != nil {
		return Record{}, fmt.Errorf("cannot parse plan.json: %w", err)
	}
	if r.Format != recordFormat {
		return Record{}, fmt.Errorf("plan.json has format %d; only format %d is supported", r.Format, recordFormat)
	}
	return r, r.Validate()
}

// Validate checks a plan that was read from storage. Build requires a valid published plan.
func (p Plan) Validate() error {
	nodes := p.byID()
	names := map[string]bool{}
	roots := map[string]bool{}
	for i := range p.Nodes {
		n := &p.Nodes[i]
		if nodes[n.ID] != n || n.ID != nodeID(n.key()) || n.Name == "" || names[n.Name] {
			return fmt.Errorf("node %q has an invalid or duplicate ID or name", n.ID)
		}
		names[n.Name] = true
		if slices.Contains(n.Releases, n.Instance) {
			roots[n.Instance] = true
		}
		for _, id := range n.DependsOn {
			d := nodes[id]
			if d == nil || d.Order >= n.Order {
				return fmt.Errorf("node %q depends on %q, which is missing or not ordered before it", n.ID, id)
			}
			if slices.ContainsFunc(n.Releases, func(name string) bool { return !slices.Contains(d.Releases, name) }) {
				return fmt.Errorf("node %q does not list all Releases of its dependant %q", id, n.ID)
			}
		}
	}
	for _, r := range p.Releases {
		if !roots[r.Ref.String()] {
			return fmt.Errorf("no node is the root of Release %s", r.Ref)
		}
	}
	if len(roots) != len(p.Releases) {
		return fmt.Errorf("the plan has %d roots for %d Releases", len(roots), len(p.Releases))
	}
	return nil
}

// SameNodes reports whether both plans deploy the same artifacts for the same Releases.
func (p Plan) SameNodes(other Plan) bool {
	return len(p.Nodes) == len(other.Nodes) && (len(p.Nodes) == 0 || bytes.Equal(encode(p.Nodes), encode(other.Nodes)))
}
