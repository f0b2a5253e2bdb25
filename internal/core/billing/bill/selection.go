package bill

// A Selection is a set of Subscription uids. The nil Selection has all Subscriptions.
type Selection map[string]bool

// Select returns the Selection of uids, which is nil if uids is.
func Select(uids []string) Selection {
	if uids == nil {
		return nil
	}
	s := make(Selection, len(uids))
	for _, uid := range uids {
		s[uid] = true
	}
	return s
}

// Has reports whether a Subscription is selected.
func (s Selection) Has(uid string) bool { return s == nil || s[uid] }
