package timeline_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
	"github.com/provider-finops/provider-finops/internal/core/billing/timeline"
)

func day(n int) time.Time { return time.Date(2027, time.January, n, 0, 0, 0, 0, time.UTC) }

func key(name string) ref.Key {
	if name == "" {
		return ref.Key{}
	}
	return ref.Key{Namespace: "ns", Name: name}
}

// parse reads "NAME FIELD=VALUE...". Times are days of January. A member is active since
// the 1st unless it has a start date or is marked otherwise.
func parse(text string) timeline.Member {
	fields := strings.Fields(text)
	m := timeline.Member{UID: fields[0], Key: key(fields[0]), Offering: key(strings.TrimRight(fields[0], "123")), ActivatedAt: day(1)}
	for _, field := range fields[1:] {
		name, value, _ := strings.Cut(field, "=")
		var n int
		_, _ = fmt.Sscan(value, &n)
		map[string]func(){
			"parent":   func() { m.Parent = key(value) },
			"requires": func() { m.Requires = append(m.Requires, key(value)) },
			"orphan":   func() { m.Orphan = true },
			"starts":   func() { m.StartsAt, m.ActivatedAt, m.Waiting = day(n), time.Time{}, true },
			"waiting":  func() { m.ActivatedAt, m.Waiting = time.Time{}, true },
			"blocked":  func() { m.Waiting = false },
			"created":  func() { m.CreatedAt = day(n) },
			"ends":     func() { m.EndsAt = day(n) },
			"started":  func() { m.ActivatedAt, m.Waiting = day(n), false },
			"ended":    func() { m.DeactivatedAt = day(n) },
		}[name]()
	}
	return m
}

func TestResolve(t *testing.T) {
	const user = "root; user parent=root requires=db; db1 parent=root ends=5"
	cases := map[string]struct{ reason, members, want string }{
		"NoDates":       {"Nothing is predicted.", "root; a parent=root waiting", ""},
		"Cascade":       {"Descendants end at the same instant, except below an orphan.", "root ends=5; a parent=root; b parent=a ends=9; c parent=root orphan; d parent=c", "root -5, a -5, b -5"},
		"HalfRecorded":  {"A recorded end still explains the rest.", "root ends=5 ended=5; a parent=root", "root -5, a -5"},
		"DeletedBefore": {"An earlier deletion is not a date.", "root ends=5 ended=3; a parent=root", ""},
		"NewFamily":     {"A child without a date follows its parent.", "root starts=5; a parent=root waiting; b parent=root starts=7", "root +5, a +5, b +7"},
		"Creation":      {"Nothing starts before it exists, or after its end.", "a starts=2 created=4; b starts=2 ends=3 created=4", "a +4"},
		"Successor":     {"The provider is replaced without a gap.", user + "; db2 parent=root starts=5", "db1 -5, db2 +5"},
		"Gap":           {"A later successor does not cover.", user + "; db2 parent=root starts=6", "user -5, db1 -5, db2 +6"},
		"Blocked":       {"Neither does one that fails another gate.", user + "; db2 parent=root starts=5 blocked", "user -5, db1 -5"},
		"Descendant":    {"Nor a descendant.", user + "; db2 parent=user starts=5", "user -5, db1 -5"},
		"UnderEnding":   {"Nor one whose parent ends then.", user + "; db2 parent=db1 starts=5", "user -5, db1 -5"},
		"OtherFamily":   {"Nor one of another family.", user + "; db2 starts=5", "user -5, db1 -5, db2 +5"},
		"RemovedSince":  {"The successor was replaced and removed later.", user + " ended=5; db3 parent=root started=8", "db1 -5"},
		"WholeLife":     {"A member can start and end unrecorded.", "root ends=9 ended=9; a parent=root starts=5", "root -9, a +5, a -9"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var members []timeline.Member
			for text := range strings.SplitSeq(tc.members, ";") {
				members = append(members, parse(text))
			}
			var got []string
			for i, o := range timeline.Resolve(members, nil, day(20)) {
				if !o.Start.IsZero() {
					got = append(got, fmt.Sprintf("%s +%d", members[i].UID, o.Start.Day()))
				}
				if !o.End.IsZero() {
					got = append(got, fmt.Sprintf("%s -%d", members[i].UID, o.End.Day()))
				}
			}
			if diff := cmp.Diff(tc.want, strings.Join(got, ", ")); diff != "" {
				t.Errorf("%s\n-want +got:\n%s", tc.reason, diff)
			}
		})
	}
}
