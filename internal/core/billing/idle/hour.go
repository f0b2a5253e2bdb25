package idle

import (
	"math/big"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

// An Hour holds the idle cost and the cluster's quantities of one meter in one hour.
// Quantities are scaled as by charge.DecimalQuantity. A close stores its JSON.
type Hour struct {
	Start time.Time  `json:"start"`
	Meter meter.Name `json:"meter"`

	Cost     money.Micros `json:"costMicros"`
	Currency string       `json:"currency"`

	// Rate is the PriceBook rate that OpenCost computed Cost with. If it was not recorded,
	// that of the hour's charges is assumed. OwnPrices means that OpenCost used no PriceBook.
	Rate      *money.Micros `json:"rateMicros,omitempty"`
	OwnPrices bool          `json:"ownPrices,omitempty"`

	// Measured is all usage, Unbilled the part of it that no charge covers, and Billed
	// the quantity of all final charges.
	Measured *big.Int `json:"measured"`
	Unbilled *big.Int `json:"unbilled"`
	Billed   *big.Int `json:"billed"`
}

// divisor returns the quantity of everything that ran. Measured is larger if workloads that
// are billed by request use more than that, or if charges are not final yet.
func (h Hour) divisor() *big.Int {
	total := new(big.Int).Set(h.Billed)
	if h.Unbilled.Sign() > 0 {
		total.Add(total, h.Unbilled)
	}
	if h.Measured.Cmp(total) > 0 {
		return h.Measured
	}
	return total
}

// price returns the factor to ÷ from that turns Cost into the cost at the rate of u, and
// its currency. It returns false if that is unknown.
func (h Hour) price(u *Usage) (to, from money.Micros, currency string, known bool) {
	base := rerating.Rate{Currency: h.Currency, Known: h.Rate != nil}
	if base.Known {
		base.Micros = *h.Rate
	} else if u.Charged.Currency == h.Currency {
		base = u.Charged
	}
	switch {
	case h.OwnPrices, u.Rate == base, u.Rate == u.Charged && !u.Rate.Known:
		return 1, 1, h.Currency, u.Rate.Currency == h.Currency
	case !base.Known || base.Micros == 0:
		return 0, 1, u.Rate.Currency, u.Rate.Micros == 0
	}
	return u.Rate.Micros, base.Micros, u.Rate.Currency, true
}

// A Usage is the quantity of one charge of a Subscription that shares idle cost.
type Usage struct {
	UID       string
	VersionID int64
	Start     time.Time
	Meter     meter.Name
	Quantity  *big.Int // Scaled like those of an Hour.

	// Charged is the rate of the stored charge, and Rate the one after re-ratings.
	Charged, Rate rerating.Rate
}
