// Package ref identifies objects by namespace and name, like the references in
// the billing API.
package ref

import (
	"cmp"
	"fmt"
	"strings"
)

// A Key is the namespace and name of an object. The namespace is never defaulted
// from the referring object, so equal Keys identify the same object of a kind.
type Key struct {
	Namespace string
	Name      string
}

// String returns namespace/name, the form used in every message.
func (k Key) String() string { return k.Namespace + "/" + k.Name }

// IsZero reports whether both namespace and name are empty.
func (k Key) IsZero() bool { return k == Key{} }

// Compare orders Keys by namespace, then name.
func Compare(a, b Key) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
}

// The number of leading and trailing keys that Path keeps.
const (
	pathHead = 12
	pathTail = 4
)

// Path formats a chain of references as "a/x -> b/y -> a/x". It elides the middle
// of a long chain, because messages have a size limit.
func Path(keys []Key) string {
	const arrow = " -> "
	skipped := len(keys) - pathHead - pathTail
	if skipped < 2 {
		return join(keys, arrow)
	}
	return join(keys[:pathHead], arrow) + fmt.Sprintf("%s(%d more)%s", arrow, skipped, arrow) + join(keys[len(keys)-pathTail:], arrow)
}

func join(keys []Key, sep string) string {
	names := make([]string, 0, len(keys))
	for _, k := range keys {
		names = append(names, k.String())
	}
	return strings.Join(names, sep)
}
