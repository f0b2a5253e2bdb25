package pricing

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
)

// Document returns OpenCost's custom pricing document for a PriceBook. Rates are
// copied verbatim. Unset rates become "0", because OpenCost cannot represent
// them. The description contains the PriceBook's name but not its namespace.
//
// Without customPricesEnabled, OpenCost prices a past hour from the node cost metrics that
// it exported then, which can be stale and misprice GPU nodes. With it, OpenCost multiplies
// these rates by each node's capacity, so GPU nodes need no gpuLabel.
func Document(name string, r Rates) map[string]string {
	rate := func(f Field) string { return cmp.Or(r[f], "0") }
	return map[string]string{
		"provider":              "custom",
		"customPricesEnabled":   "true",
		"description":           "Pricebook from: " + name,
		"CPU":                   rate(FieldCPUHour),
		"spotCPU":               rate(FieldSpotCPUHour),
		"RAM":                   rate(FieldRAMGbHour),
		"spotRAM":               rate(FieldSpotRAMGbHour),
		"GPU":                   rate(FieldGPUHour),
		"storage":               rate(FieldPVGbHour),
		"zoneNetworkEgress":     rate(FieldNetworkGiB),
		"regionNetworkEgress":   rate(FieldNetworkGiB),
		"internetNetworkEgress": rate(FieldNetworkGiB),
	}
}

// CapacityRates returns the rates of node capacity in a [Document], or nil if it has none.
func CapacityRates(doc map[string]string) ParsedRates {
	rates, _, err := Parse(Rates{FieldCPUHour: doc["CPU"], FieldRAMGbHour: doc["RAM"], FieldGPUHour: doc["GPU"]})
	if err != nil || len(rates) == 0 {
		return nil
	}
	return rates
}

// EncodeDocument returns canonical JSON: sorted keys, two-space indentation and a
// trailing newline.
func EncodeDocument(doc map[string]string) (string, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	if err := e.Encode(doc); err != nil {
		return "", fmt.Errorf("cannot encode pricing document: %w", err)
	}
	return b.String(), nil
}

// SameDocument reports whether stored is valid JSON that equals doc. It ignores
// formatting, so reformatting by another tool does not restart OpenCost.
func SameDocument(stored string, doc map[string]string) bool {
	var parsed map[string]string
	if err := json.Unmarshal([]byte(stored), &parsed); err != nil {
		return false
	}
	return maps.Equal(parsed, doc)
}
