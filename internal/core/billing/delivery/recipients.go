package delivery

import (
	"fmt"
	"slices"
)

// NamespaceRecipients are the addresses that an operator has set for a namespace.
type NamespaceRecipients struct {
	Name, UID string // UID may be empty.
	To        []string
}

// An AddressBook holds the recipients of statements. Tenants can edit none of its sources.
type AddressBook struct {
	Accounts   map[string][]string // By the BillingAccount's uid.
	Namespaces []NamespaceRecipients
	History    map[string]NamespaceHistory // By name.
}

// A NamespaceHistory is what the database knows about the owners of a namespace name.
type NamespaceHistory struct {
	Name      string
	Reused    bool     // Several namespaces have had the name.
	Vacated   bool     // All its Subscriptions have ended. The next owner may have none yet.
	Addresses []string // The addresses that its earlier statements were sent to.
}

// doubt returns why the addresses in n, which has no namespace UID, may belong to another owner of
// the name. It returns "" if there is no such risk.
func (h NamespaceHistory) doubt(n NamespaceRecipients) string {
	switch {
	case h.Reused:
		return "several namespaces have had the name " + n.Name
	case h.Vacated && slices.ContainsFunc(n.To, func(to string) bool { return !HasAddress(h.Addresses, to) }):
		return "namespace " + n.Name + " has no active Subscription, so a new address may be its next owner's"
	}
	return ""
}

// Recipients returns the addresses for the statement of a delivery. If there are none, the
// error says how to add one.
func (b AddressBook) Recipients(d Delivery) ([]string, error) {
	if d.AccountUID != "" {
		if to := b.Accounts[d.AccountUID]; len(to) > 0 {
			return to, nil
		}
		return nil, fmt.Errorf("no recipient: set spec.billTo.email of BillingAccount %s", d.Account)
	}
	var to []string
	history := b.History[d.Namespace]
	doubt := history.doubt(NamespaceRecipients{Name: d.Namespace})
	for _, n := range b.Namespaces {
		switch {
		case n.Name != d.Namespace || n.UID != "" && n.UID != d.NamespaceUID:
		case n.UID == "" && history.doubt(n) != "":
			doubt = history.doubt(n)
		default:
			to = append(to, n.To...)
		}
	}
	switch {
	case len(to) > 0:
		return to, nil
	case doubt != "" && d.NamespaceUID == "":
		return nil, fmt.Errorf("no recipient: %s, and this one's uid is unknown; set spec.monthClose.delivery.mail.fallbackTo", doubt)
	case doubt != "":
		return nil, fmt.Errorf("no recipient: %s; add it with uid %s to spec.monthClose.delivery.mail.namespaces", doubt, d.NamespaceUID)
	}
	return nil, fmt.Errorf("no recipient: add namespace %s to spec.monthClose.delivery.mail.namespaces", d.Namespace)
}
