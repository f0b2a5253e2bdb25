package delivery

import "fmt"

// NamespaceRecipients are the addresses that an operator has set for a namespace.
type NamespaceRecipients struct {
	Name, UID string // UID may be empty.
	To        []string
}

// An AddressBook holds the recipients of statements. Tenants can edit none of its sources.
type AddressBook struct {
	Accounts   map[string][]string // By the BillingAccount's uid.
	Namespaces []NamespaceRecipients

	// Reused holds the names that several namespaces have had. An entry without a uid
	// could be meant for any of their owners.
	Reused map[string]bool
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
	for _, n := range b.Namespaces {
		if n.Name == d.Namespace && (n.UID == "" && !b.Reused[n.Name] || n.UID != "" && n.UID == d.NamespaceUID) {
			to = append(to, n.To...)
		}
	}
	switch {
	case len(to) > 0:
		return to, nil
	case b.Reused[d.Namespace] && d.NamespaceUID == "":
		return nil, fmt.Errorf("no recipient: several namespaces have had the name %s, and this one's uid is unknown; set spec.monthClose.delivery.mail.fallbackTo", d.Namespace)
	case b.Reused[d.Namespace]:
		return nil, fmt.Errorf("no recipient: several namespaces have had the name %s; add it with uid %s to spec.monthClose.delivery.mail.namespaces", d.Namespace, d.NamespaceUID)
	}
	return nil, fmt.Errorf("no recipient: add namespace %s to spec.monthClose.delivery.mail.namespaces", d.Namespace)
}
