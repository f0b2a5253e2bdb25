package delivery

import (
	"slices"
	"strings"
)

// canonical lowers the case of an address's domain. That of the local part can matter; see
// RFC 5321, section 2.4.
func canonical(address string) string {
	at := strings.LastIndex(address, "@")
	if at < 0 {
		return address
	}
	return address[:at] + strings.ToLower(address[at:])
}

// SameAddress reports whether two destinations differ at most in the case of a mail domain.
func SameAddress(a, b string) bool { return canonical(a) == canonical(b) }

// HasAddress reports whether a list has a destination, as by [SameAddress].
func HasAddress(list []string, address string) bool {
	return slices.ContainsFunc(list, func(other string) bool { return SameAddress(address, other) })
}

// Distinct returns the first spelling of each destination.
func Distinct(list []string) (distinct []string) {
	for _, address := range list {
		if !HasAddress(distinct, address) {
			distinct = append(distinct, address)
		}
	}
	return distinct
}
