package contract

import (
	"cmp"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
)

// A SharedCost is one recorded version of that kind: its spec, and the last three JSON fields.
type SharedCost struct {
	Months

	UID       string    `json:"-"`
	Name      string    `json:"-"`
	CreatedAt time.Time `json:"-"`
	ValidFrom time.Time `json:"-"`
	DeletedAt time.Time `json:"-"`

	DisplayName string          `json:"displayName,omitempty"`
	Amount      decimal.Decimal `json:"amount,omitzero"`
	Currency    string          `json:"currency,omitempty"`
	Namespaces  *Selector       `json:"namespaces,omitempty"`
	CloudCosts  *struct{}       `json:"cloudCosts,omitempty"`
	Split       pool.Split      `json:"split,omitempty"`
	Meter       meter.Name      `json:"meter,omitempty"`
	Recipients  Selector        `json:"recipients,omitzero"` // An empty one selects all.

	// AppliesFrom is as in [Version], but each value dates only one version.
	AppliesFrom string `json:"appliesFrom,omitempty"`

	// Selected is what Namespaces selected. The database has no labels of namespaces without
	// Subscriptions.
	Selected []SelectedNamespace `json:"selected,omitempty"`

	// Invalid is the fault of an object that has had no valid spec. Such a version has only Months.
	Invalid string `json:"invalid,omitempty"`
}

// Misses reports whether the version is invalid, and a valid one would be billed for a month.
func (c *SharedCost) Misses(month bill.Month) bool {
	return c.Invalid != "" && SharedCostHistory{*c}.In(month) != nil
}

// A SelectedNamespace is a namespace whose unbilled usage a SharedCost pools. One that was
// deleted while it was selected stays in the pool of that month.
type SelectedNamespace struct {
	Name      string    `json:"name"`
	UID       string    `json:"uid,omitempty"`
	DeletedAt time.Time `json:"deletedAt,omitzero"`
}

func (c *SharedCost) content() pool.Content {
	switch {
	case c.Namespaces != nil:
		return pool.UnbilledUsage
	case c.CloudCosts != nil:
		return pool.CloudCosts
	}
	return pool.FixedAmount
}

// SharedCosts are the histories of a cluster, ordered by name.
type SharedCosts []SharedCostHistory

// NewSharedCosts groups versions that are oldest first, and leaves out the invalid ones.
func NewSharedCosts(versions []SharedCost) (all SharedCosts) {
	sorted := slices.DeleteFunc(slices.Clone(versions), func(c SharedCost) bool { return c.Invalid != "" })
	slices.SortStableFunc(sorted, func(a, b SharedCost) int { return cmp.Compare(a.Name, b.Name) })
	for i := range sorted {
		if i == 0 || sorted[i].Name != sorted[i-1].Name {
			all = append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], sorted[i])
	}
	return all
}

// In returns the SharedCosts that a month has, ordered by name.
func (all SharedCosts) In(month bill.Month) (in []*SharedCost) {
	for _, h := range all {
		if c := h.In(month); c != nil {
			in = append(in, c)
		}
	}
	return in
}

// Pools returns a pool for each result of In, without recipients, and with a total only if that
// is fixed. A namespace, and the cloud costs, go to the first that names them. The only error is
// [money.ErrOverflow].
func (all SharedCosts) Pools(month bill.Month) (pools []pool.Pool, _ error) {
	taken := map[string]bool{}
	cloudPool := ""
	for _, c := range all.In(month) {
		p := pool.Pool{Name: c.Name, DisplayName: c.DisplayName, Content: c.content(), Split: cmp.Or(c.Split, pool.ByCost), Meter: c.Meter}
		switch p.Content {
		case pool.FixedAmount:
			micros, err := Sum{Amount: c.Amount}.Micros()
			if err != nil {
				return nil, err
			}
			if err := p.Total.Add(c.Currency, bill.Micros(micros)); err != nil {
				return nil, err
			}
			p.Expected = p.Total
		case pool.CloudCosts:
			p.PooledBy = cloudPool
			cloudPool = cmp.Or(cloudPool, c.Name)
		case pool.UnbilledUsage:
			p.Namespaces = c.take(month, taken)
		}
		pools = append(pools, p)
	}
	return pools, nil
}

// take returns the sorted namespaces of a month that are not taken, and marks them.
func (c *SharedCost) take(month bill.Month, taken map[string]bool) (names []string) {
	for _, n := range c.Selected {
		existed := n.DeletedAt.IsZero() || n.DeletedAt.After(month.Start())
		if existed && !taken[n.Name] {
			taken[n.Name] = true
			names = append(names, n.Name)
		}
	}
	slices.Sort(names)
	return names
}
