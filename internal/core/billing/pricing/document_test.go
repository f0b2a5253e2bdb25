package pricing

import (
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestDocument uses golden files, because other tools detect changes by bytes.
func TestDocument(t *testing.T) {
	cases := map[string]struct {
		reason string
		book   string
		rates  Rates
	}{
		"UnsetRates": {
			reason: "Unset rates are written as \"0\".",
			book:   "tariff-a",
			rates:  Rates{FieldCPUHour: "0.025", FieldRAMGbHour: "0.0035"},
		},
		"AllRates": {
			reason: "Rates are copied verbatim, and networkGiB sets all three egress prices.",
			book:   "all-rates",
			rates: Rates{
				FieldCPUHour: "1.80", FieldSpotCPUHour: "2", FieldRAMGbHour: "003", FieldSpotRAMGbHour: "4", FieldPVGbHour: "5", FieldGPUHour: "0.0", FieldNetworkGiB: "7",
			},
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			want, err := os.ReadFile(filepath.Join("testdata", tc.book+".json"))
			if err != nil {
				t.Fatal(err)
			}
			doc := Document(tc.book, tc.rates)
			got, err := EncodeDocument(doc)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(string(want), got); diff != "" {
				t.Errorf("%s\nEncodeDocument(...): -want +got:\n%s", tc.reason, diff)
			}
			if !SameDocument(got, doc) {
				t.Errorf("%s\nSameDocument(...): a document differs from itself", tc.reason)
			}
		})
	}
}

func TestSameDocument(t *testing.T) {
	doc := Document("tariff-a", Rates{FieldCPUHour: "0.025"})
	own, err := EncodeDocument(doc)
	if err != nil {
		t.Fatal(err)
	}

	cases := map[string]struct {
		reason string
		stored string
		want   bool
	}{
		"OtherFormatting": {reason: "Whitespace is ignored.", stored: strings.NewReplacer("\n", "", "  ", " ").Replace(own), want: true},
		"OtherRate":       {reason: "A rate changed.", stored: strings.Replace(own, "0.025", "0.026", 1)},
		"TrailingZero":    {reason: "Values are compared as strings.", stored: strings.Replace(own, "0.025", "0.0250", 1)},
		"MissingKey":      {reason: "A missing key is a difference.", stored: strings.Replace(own, "  \"GPU\": \"0\",\n", "", 1)},
		"ExtraKey":        {reason: "An extra key is a difference.", stored: strings.Replace(own, "{", `{"LBIngressDataCost": "0",`, 1)},
		"NumberValue":     {reason: "Values must be strings.", stored: strings.Replace(own, `"0.025"`, "0.025", 1)},
		"NotJSON":         {reason: "Invalid JSON never matches.", stored: own[1:]},
		"Empty":           {reason: "An empty document never matches."},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, SameDocument(tc.stored, doc)); diff != "" {
				t.Errorf("%s\nSameDocument(...): -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestDocumentMatchesOpenCostSchema compares keys and value types with a file
// that a real OpenCost loaded. If any value is a JSON number, OpenCost only logs
// the error and falls back to its built-in prices.
func TestDocumentMatchesOpenCostSchema(t *testing.T) {
	file, err := os.ReadFile(filepath.Join("testdata", "opencost-default.json"))
	if err != nil {
		t.Fatal(err)
	}
	var read map[string]string
	if err := json.Unmarshal(file, &read); err != nil {
		t.Fatal(err)
	}

	for _, rate := range []string{"", "0", "0.025", "003", "0.0000004", "9223372036854.775807", strings.Repeat("9", 40)} {
		text, err := EncodeDocument(Document(`"tariff" <a> & \ é`, Rates{
			FieldCPUHour: rate, FieldSpotCPUHour: rate, FieldRAMGbHour: rate, FieldSpotRAMGbHour: rate, FieldPVGbHour: rate, FieldGPUHour: rate, FieldNetworkGiB: rate,
		}))
		if err != nil {
			t.Fatal(err)
		}
		var doc map[string]string
		if err := json.Unmarshal([]byte(text), &doc); err != nil {
			t.Fatalf("rate %q: want only string values: %v\n%s", rate, err, text)
		}
		for key, value := range doc {
			if _, ok := read[key]; !ok {
				t.Errorf("key %q is not in OpenCost's default document", key)
			}
			if key == "provider" || key == "description" || key == "customPricesEnabled" && value == read[key] {
				continue
			}
			if n, err := strconv.ParseFloat(value, 64); err != nil || n < 0 || math.IsInf(n, 0) {
				t.Errorf("rate %q: OpenCost cannot read %q under %q: %v", rate, value, key, err)
			}
		}
	}
}
