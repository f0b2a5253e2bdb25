// Package delivery decides where the statements and the export of a closed month go.
package delivery

import (
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A Channel is a way to deliver.
type Channel string

// The channels.
const (
	Mail Channel = "mail"
	S3   Channel = "s3"
)

// A State is the progress of a delivery.
type State string

// The states. A user cancels a delivery, and a change of the destination supersedes it.
const (
	Pending    State = "pending"
	Failed     State = "failed"
	Delivered  State = "delivered"
	Canceled   State = "canceled"
	Superseded State = "superseded"
)

// Open reports whether runs attempt a delivery in this state.
func (s State) Open() bool { return s == Pending || s == Failed }

// An Item is a statement, or a month's export, in one channel.
type Item struct {
	Period  bill.Month `json:"period"`
	Channel Channel    `json:"channel"`
	Number  string     `json:"number"` // Empty for the export.
}

// A Delivery is an item for one destination.
type Delivery struct {
	Item

	Destination string    `json:"destination"` // A mail address or an s3:// URL; empty while there is none.
	State       State     `json:"state"`
	Attempts    int       `json:"attempts"`
	Resends     int       `json:"resends"`
	AttemptedAt time.Time `json:"attemptedAt,omitzero"`
	DeliveredAt time.Time `json:"deliveredAt,omitzero"`
	Error       string    `json:"error,omitempty"`

	// Failures counts the mails since the last resend that the server did not confirm. Unconfirmed
	// counts those that may have arrived anyway.
	Failures    int `json:"-"`
	Unconfirmed int `json:"-"`

	// The statement's addressee.
	Account      string `json:"account,omitempty"`
	AccountUID   string `json:"-"`
	Namespace    string `json:"namespace,omitempty"`
	NamespaceUID string `json:"namespaceUid,omitempty"`
}

// Route compares the deliveries of one item with its current destinations. It returns the
// destinations to add and the open ones to supersede.
//
// An item without destinations goes to fallback or else keeps the empty destination, whose
// delivery fails visibly. An item that was delivered gains destinations only on a resend, or in
// place of one that has failed.
func Route(existing []Delivery, destinations, fallback []string) (add, supersede []string) {
	has := func(state State) bool {
		return slices.ContainsFunc(existing, func(d Delivery) bool { return d.State == state })
	}
	if !has(Pending) && !has(Failed) {
		return nil, nil
	}
	if len(destinations) == 0 {
		destinations = fallback
	}
	if len(destinations) == 0 {
		destinations = []string{""}
	}
	for _, to := range slices.Sorted(slices.Values(Distinct(destinations))) {
		if !slices.ContainsFunc(existing, func(d Delivery) bool { return SameAddress(d.Destination, to) && d.State != Superseded }) {
			add = append(add, to)
		}
	}
	supersede = obsolete(existing, destinations)
	if has(Delivered) && !has(Pending) && len(supersede) == 0 {
		return nil, nil
	}
	return add, supersede
}

// obsolete returns the open deliveries that have no current destination, or that of another open one.
func obsolete(existing []Delivery, destinations []string) (all []string) {
	var kept []string
	for _, d := range existing {
		if !d.State.Open() {
			continue
		}
		if HasAddress(destinations, d.Destination) && !HasAddress(kept, d.Destination) {
			kept = append(kept, d.Destination)
			continue
		}
		all = append(all, d.Destination)
	}
	return all
}
