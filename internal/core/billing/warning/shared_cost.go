package warning

// The reasons of a SharedCost.
const (
	ReasonNoNamespaceSelected Reason = "NoNamespaceSelected"
	ReasonPoolTaken           Reason = "PoolTaken"
	ReasonPoolDropped         Reason = "PoolDropped"
	ReasonPoolCurrency        Reason = "PoolCurrency"
)

// NoNamespaceSelected is the warning for a pool of namespaces that has none.
func NoNamespaceSelected() Warning {
	return newf(ReasonNoNamespaceSelected, "spec.namespaces matches no namespace; label the namespaces or correct the selector")
}

// NamespaceTaken is the warning for a namespace that another SharedCost also selects.
func NamespaceTaken(namespace, by string) Warning {
	return newf(ReasonPoolTaken, "namespace %s is in the pool of SharedCost %s, which is first by name; narrow a selector", namespace, by)
}

// CloudCostsTaken is the warning for a second pool of cloud costs.
func CloudCostsTaken(by string) Warning {
	return newf(ReasonPoolTaken, "the cloud costs are in the pool of SharedCost %s, which is first by name; keep one, or separate them with from and until", by)
}

// PoolCurrency is the warning for an amount that is not in the currency of the active PriceBook.
func PoolCurrency(currency, active string) Warning {
	return newf(ReasonPoolCurrency, "spec.currency is %s, but the active PriceBook is in %s; the shares are billed in %[1]s, without conversion", currency, active)
}

// PoolDropped is the warning for a deletion within a month that has a pool.
func PoolDropped(month string) Warning {
	return newf(ReasonPoolDropped, "the pool of %s is not billed once the SharedCost is deleted; to bill it, keep or recreate the object with spec.until: %[1]s, and delete it after that month", month)
}

// MonthKeepsPool is the warning for a creation or an edit that does not apply to a month that has ended.
func MonthKeepsPool(month, annotation, value string) Warning {
	return newf(ReasonMonthKeepsTerms, "%s has ended and is billed as it stood at its end; to apply this spec to it, annotate the SharedCost with %s=%s", month, annotation, value)
}

// MonthKeepsDeletedPool is the warning for a deletion that does not apply to a month that has ended.
func MonthKeepsDeletedPool(month, annotation, value string) Warning {
	return newf(ReasonMonthKeepsTerms, "%s has ended and keeps this SharedCost; to withdraw it, apply the object with a later spec.from and the annotation %s=%s before you delete it",
		month, annotation, value)
}

// PoolEditUnchecked is the warning for a request that could not be compared with the database.
func PoolEditUnchecked(annotation string) Warning {
	return newf(ReasonEditUnchecked, "the database did not answer; a month that has ended keeps its pool unless the edit sets %s, and a deletion drops the pool of the current month", annotation)
}
