package bill

import (
	"cmp"
	"strings"
)

// An Origin is what caused an amount: a workload, or something else that is named in
// parentheses. No namespace has that form.
type Origin struct {
	Namespace string // In which the usage ran.
	Workload  string // NAMESPACE/KIND/NAME.
}

// The origins that are not workloads.
var (
	Fees               = otherOrigin("fees")
	Adjustments        = otherOrigin("adjustments")
	IdleShares         = otherOrigin("idle cost")
	DeclaredQuantities = otherOrigin("declared quantities")
	UsageNotStored     = otherOrigin("usage no longer stored")
	OtherNamespaces    = otherOrigin("other namespaces") // Those that the caller may not read.
)

func otherOrigin(name string) Origin {
	return Origin{Namespace: "(" + name + ")", Workload: "(" + name + ")"}
}

// WorkloadOrigin returns the Origin of usage. An empty name stands for usage that is known
// only by its namespace.
func WorkloadOrigin(namespace, kind, name string) Origin {
	namespace = cmp.Or(namespace, "__unallocated__")
	if name == "" {
		return Origin{Namespace: namespace, Workload: "(namespace " + namespace + ")"}
	}
	return Origin{Namespace: namespace, Workload: namespace + "/" + kind + "/" + name}
}

// AdjustmentOrigin returns the Origin of an entry that is not a charge.
func (e Entry) AdjustmentOrigin() Origin { return cmp.Or(e.Kind.Definition().Origin, Adjustments) }

// IsPlaceholder reports whether a key's value is in parentheses, and so names no object.
func IsPlaceholder(value string) bool { return strings.HasPrefix(value, "(") }
