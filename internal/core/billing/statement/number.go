package statement

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// unnamedCluster is the id of a cluster that was given none.
const unnamedCluster = "default"

var prefixPattern = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._/-]{0,31}$`)

// Number returns the number of a cluster's nth statement: INV-eu-000001, or eu-000001 without
// a prefix. The cluster id keeps the numbers of clusters with one prefix apart, and only
// "default" is left out after a prefix. A prefix that ends in a letter or digit gets a hyphen.
func Number(prefix, clusterID string, serial int64) string {
	if prefix != "" && strings.TrimRight(prefix, "._/-") == prefix {
		prefix += "-"
	}
	if prefix == "" || clusterID != unnamedCluster {
		prefix += clusterID + "-"
	}
	return fmt.Sprintf("%s%06d", prefix, serial)
}

// CheckPrefix validates a number prefix. flag names it in the error, a *bill.InputError.
func CheckPrefix(flag, prefix string) error {
	if !prefixPattern.MatchString(prefix) {
		return bill.Invalidf("invalid %s %q: use up to 32 of the characters A-Z a-z 0-9 . _ / -, starting with a letter or digit, such as INV-2027", flag, prefix)
	}
	return nil
}
