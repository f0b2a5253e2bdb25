package election

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

var (
	ten    = time.Date(2026, time.March, 2, 10, 0, 0, 0, time.UTC)
	twelve = time.Date(2026, time.March, 2, 12, 0, 0, 0, time.UTC)

	older = PriceBook{Namespace: "a", Name: "old", CreatedAt: ten}
	newer = PriceBook{Namespace: "b", Name: "new", CreatedAt: twelve}
)

func annotated(b PriceBook) PriceBook { b.Annotation = "true"; return b }
func incumbent(b PriceBook) PriceBook { b.Incumbent = true; return b }
func deleting(b PriceBook) PriceBook  { b.Deleting = true; return b }
func excluded(b PriceBook) PriceBook  { b.Excluded = true; return b }

func withAnnotation(b PriceBook, value string) PriceBook { b.Annotation = value; return b }

// TestWinner checks which PriceBook becomes active. The incumbent is the one that
// is active now; an annotated one has finops.stakater.com/active: "true".
func TestWinner(t *testing.T) {
	cases := map[string]struct {
		reason string
		books  []PriceBook
		want   string
	}{
		"Empty": {
			reason: "Without PriceBooks there is no winner.",
		},
		"Bootstrap": {
			reason: "Without an annotation and an incumbent the newest PriceBook wins.",
			books:  []PriceBook{older, newer},
			want:   "b/new",
		},
		"ExampleYields": {
			reason: "Any PriceBook displaces example prices, even if they are active and newer.",
			books:  []PriceBook{older, {Namespace: "c", Name: "example", CreatedAt: twelve, Incumbent: true, Example: true}},
			want:   "a/old",
		},
		"IncumbentStays": {
			reason: "A new PriceBook does not displace the incumbent without an annotation.",
			books:  []PriceBook{incumbent(older), newer},
			want:   "a/old",
		},
		"OldAnnotated": {
			reason: "An annotated PriceBook beats a newer one without the annotation.",
			books:  []PriceBook{annotated(incumbent(older)), newer},
			want:   "a/old",
		},
		"AnnotationDisplacesIncumbent": {
			reason: "An annotation displaces an incumbent.",
			books:  []PriceBook{incumbent(newer), annotated(older)},
			want:   "a/old",
		},
		"BothAnnotated": {
			reason: "The newest annotated PriceBook wins, regardless of when it was annotated.",
			books:  []PriceBook{annotated(incumbent(older)), annotated(newer)},
			want:   "b/new",
		},
		"AnnotationRemovedFromNew": {
			reason: "The only remaining annotated PriceBook wins.",
			books:  []PriceBook{annotated(older), incumbent(newer)},
			want:   "a/old",
		},
		"AnnotationRemovedFromOldAsWell": {
			reason: "Without annotations, the incumbent stays active.",
			books:  []PriceBook{incumbent(older), newer},
			want:   "a/old",
		},
		"OldDeleted": {
			reason: "When the incumbent is gone the newest remaining PriceBook takes over.",
			books:  []PriceBook{newer},
			want:   "b/new",
		},
		"Deleting": {
			reason: "A PriceBook that is being deleted is not a candidate, even if annotated.",
			books:  []PriceBook{older, deleting(annotated(incumbent(newer)))},
			want:   "a/old",
		},
		"Excluded": {
			reason: "A PriceBook in an excluded namespace is not a candidate, even if annotated.",
			books:  []PriceBook{older, excluded(annotated(incumbent(newer)))},
			want:   "a/old",
		},
		"OnlyExcluded": {
			reason: "There is no winner if all PriceBooks are excluded.",
			books:  []PriceBook{excluded(older), excluded(annotated(newer))},
		},
		"OnlyDeleting": {
			reason: "There is no winner if all PriceBooks are being deleted.",
			books:  []PriceBook{deleting(older), deleting(newer)},
		},
		"OtherAnnotationValues": {
			reason: "Only the exact value true requests activation.",
			books:  []PriceBook{incumbent(older), withAnnotation(newer, "True"), withAnnotation(PriceBook{Namespace: "c", Name: "one", CreatedAt: twelve}, "1")},
			want:   "a/old",
		},
		"TieByNamespace": {
			reason: "The namespace breaks a tie in creation time.",
			books:  []PriceBook{{Namespace: "b", Name: "a", CreatedAt: ten}, {Namespace: "a", Name: "b", CreatedAt: ten}},
			want:   "a/b",
		},
		"TieByName": {
			reason: "The name breaks a tie within a namespace.",
			books:  []PriceBook{{Namespace: "a", Name: "b", CreatedAt: ten}, {Namespace: "a", Name: "a", CreatedAt: ten}},
			want:   "a/a",
		},
		"TwoIncumbents": {
			reason: "The newer of two incumbents wins.",
			books:  []PriceBook{incumbent(older), incumbent(newer)},
			want:   "b/new",
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := ""
			if b, ok := Winner(tc.books); ok {
				got = b.Namespace + "/" + b.Name
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nWinner(...): -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}
