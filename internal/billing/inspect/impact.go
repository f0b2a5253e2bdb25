package inspect

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cascade"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
)

// An Ending is a Subscription that a deletion deactivates. Its ClosingFee is the fee for
// its last period and the rest of a billed minimum term.
type Ending struct {
	UID        string      `json:"uid"`
	Namespace  string      `json:"namespace"`
	Name       string      `json:"name"`
	Reason     gate.Reason `json:"reason"`
	ClosingFee bill.Sums   `json:"closingFee"`

	// EndsAt is when dates end it without the deletion, or zero.
	EndsAt time.Time `json:"endsAt,omitzero"`
}

// An Impact lists the consequences of a deletion.
type Impact struct {
	Ends    []Ending `json:"ends"`    // By namespace and name.
	Orphans []string `json:"orphans"` // The sorted uids of those that outlive their parent.
	Hidden  int      `json:"hidden"`  // The number of endings out of scope.

	Later []Rescheduling `json:"later,omitempty"` // By namespace and name.

	Total       bill.Sums `json:"-"` // Of the closing fees in Ends.
	OrphanNames []string  `json:"-"` // NAMESPACE/NAME.
	Warnings    []string  `json:"-"` // Why the prediction may be wrong.
}

// PreviewDeletion returns what deleting Subscriptions at now would deactivate, and
// changes nothing. Each is a uid or NAMESPACE/NAME in the snapshot's scope; otherwise it
// returns a *bill.InputError or store.ErrNotFound.
func PreviewDeletion(ctx context.Context, from client.Reader, snapshot *store.Snapshot, now time.Time, subscriptions []string) (Impact, error) {
	s, err := loadState(ctx, from, snapshot)
	if err != nil {
		return Impact{}, err
	}
	deleted := make([]int, len(subscriptions))
	for i, subscription := range subscriptions {
		if deleted[i], err = find(s.subscriptions, snapshot.Scope, s.restores, subscription); err != nil {
			return Impact{}, err
		}
	}
	inputs := s.inputs(now)
	members := s.schedule(inputs, now)
	outcome := cascade.Cluster{Subscriptions: inputs, Removed: s.removed}.Delete(deleted)

	impact := Impact{Ends: []Ending{}, Orphans: []string{}, Warnings: s.warnings(deleted)}
	prices := fees{}
	for i, decision := range outcome.Ends {
		self := inputs[i].Self
		if !snapshot.Scope.Contains(self.Key.Namespace) {
			impact.Hidden++
			continue
		}
		fee, err := prices.closing(inputs[i], *decision.DeactivatedAt, s.feeCurrency)
		if err = cmp.Or(err, impact.Total.AddAll(fee)); err != nil {
			return Impact{}, fmt.Errorf("cannot compute the closing fee of %s: %w", self.Key, err)
		}
		impact.Ends = append(impact.Ends, Ending{
			UID: self.UID, Namespace: self.Key.Namespace, Name: self.Key.Name, Reason: decision.Reason, ClosingFee: fee,
			EndsAt: inputs[i].Timeline.End,
		})
	}
	for _, i := range outcome.Orphans {
		if self := inputs[i].Self; snapshot.Scope.Contains(self.Key.Namespace) {
			impact.Orphans = append(impact.Orphans, self.UID)
			impact.OrphanNames = append(impact.OrphanNames, self.Key.String())
		}
	}
	slices.SortFunc(impact.Ends, func(a, b Ending) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	slices.Sort(impact.Orphans)
	impact.addLater(s.rescheduled(inputs, members, outcome.Ends, now), snapshot.Scope)
	return impact, nil
}

func (i *Impact) addLater(all []Rescheduling, scope store.Scope) {
	for _, r := range all {
		if scope.Contains(r.Namespace) {
			i.Later = append(i.Later, r)
		} else if r.Reason != gate.NotStarted {
			i.Hidden++
		}
	}
}

func (s *state) warnings(deleted []int) []string {
	var warnings []string
	if !s.hasRules {
		warnings = append(warnings, "the controller has not stored its lifecycle flags yet, so the preview assumes their defaults")
	}
	for _, i := range deleted {
		o := &s.subscriptions[i]
		if _, recorded := s.terms[s.restores.Original(string(o.UID))]; !recorded && o.Status.ActivatedAt != nil {
			warnings = append(warnings, fmt.Sprintf("the database has no record of %s/%s; check that the kubeconfig and CLUSTER_ID select the same cluster", o.Namespace, o.Name))
		}
	}
	return warnings
}
