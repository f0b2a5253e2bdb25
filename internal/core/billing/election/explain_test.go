package election

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestExplain checks the message on a PriceBook that is not active. In it, "it" is
// the active PriceBook. The incumbent is the one that was active before.
func TestExplain(t *testing.T) {
	cases := map[string]struct {
		reason string
		winner PriceBook
		loser  PriceBook
		want   string
	}{
		"Incumbent": {
			reason: "Without annotations, the incumbent stays active.",
			winner: incumbent(older), loser: newer,
			want: "it is already active, and no PriceBook is annotated as active",
		},
		"Bootstrap": {
			reason: "The winner of the first election is described as the incumbent.",
			winner: newer, loser: older,
			want: "it is already active, and no PriceBook is annotated as active",
		},
		"Annotated": {
			reason: "The message names the missing annotation.",
			winner: annotated(newer), loser: incumbent(older),
			want: "it is annotated as active, and this one is not",
		},
		"OtherValue": {
			reason: "An invalid annotation value is ignored.",
			winner: annotated(older), loser: withAnnotation(newer, "True"),
			want: "it is annotated as active, and this one is not",
		},
		"BothAnnotated": {
			reason: "The message explains that the newer object wins.",
			winner: annotated(newer), loser: annotated(incumbent(older)),
			want: "both are annotated as active, and it is newer",
		},
		"Tie": {
			reason: "The name breaks a tie in creation time.",
			winner: annotated(PriceBook{Namespace: "a", Name: "a", CreatedAt: ten}),
			loser:  annotated(PriceBook{Namespace: "a", Name: "b", CreatedAt: ten}),
			want:   "both are annotated as active and have the same creation time, and its name sorts first",
		},
		"Deleting": {
			reason: "Deletion takes precedence over the annotation.",
			winner: older, loser: deleting(annotated(newer)),
			want: "this one is being deleted",
		},
		"Excluded": {
			reason: "Namespace exclusion takes precedence over the annotation.",
			winner: older, loser: excluded(annotated(newer)),
			want: "PriceBooks in this namespace are excluded from the election",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, Explain(tc.winner, tc.loser)); diff != "" {
				t.Errorf("\n%s\nExplain(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
