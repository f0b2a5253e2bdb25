package replay

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// items fetches a response and returns its only allocation set.
func items(t *testing.T, address string) map[string]json.RawMessage {
	t.Helper()
	status, body := get(t, address)
	var decoded struct {
		Data []map[string]json.RawMessage `json:"data"`
	}
	if err := json.Unmarshal([]byte(body), &decoded); err != nil || status != http.StatusOK || len(decoded.Data) != 1 {
		t.Fatalf("status %d and %v, want one set: %s", status, err, body)
	}
	return decoded.Data[0]
}

// A filtered response equals the full response without the items that keeps
// rejects.
func TestFilter(t *testing.T) {
	cases := map[string]struct {
		reason string
		filter string
		keeps  func(namespace, pod string) bool
	}{
		"None":       {"An empty filter matches everything.", ``, func(string, string) bool { return true }},
		"Namespaces": {"A value list matches any value.", `namespace:"shop","ml"`, func(n, _ string) bool { return n == "shop" || n == "ml" }},
		"Unknown":    {"No match gives an empty set.", `namespace:"missing"`, func(string, string) bool { return false }},
		"Not":        {"Negation excludes all listed values.", `namespace!:"shop","ml"`, func(n, _ string) bool { return n != "shop" && n != "ml" }},
		"Both":       {"Conditions joined by a plus all have to hold.", `namespace:"shop"+pod<~:"web-"`, func(n, p string) bool { return n == "shop" && strings.HasPrefix(p, "web-") }},
		"Contains":   {"Substrings match.", `pod~:"7d4b"`, func(_, p string) bool { return strings.Contains(p, "7d4b") }},
		"Suffix":     {"A suffix match can be negated.", `pod!~>:"-0"`, func(_, p string) bool { return !strings.HasSuffix(p, "-0") }},
	}
	server := newServer(t, Options{Anchor: recordedAt})
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			for n := range 6 { // Each recording.
				hour := server.URL + "/allocation?" + hours(recordedAt.Add(time.Duration(n)*time.Hour), 1)
				all := items(t, hour+detailed)
				got := items(t, hour+detailed+"&filter="+url.QueryEscape(tc.filter))
				want := maps.Clone(all)
				maps.DeleteFunc(want, func(key string, _ json.RawMessage) bool {
					part := strings.Split(key, "/")
					return !tc.keeps(part[0], part[1])
				})
				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("%s\nhour %d: -want, +got:\n%s", tc.reason, n, diff)
				}

				// The namespace aggregation must agree.
				namespaces := map[string]bool{}
				for key := range want {
					namespaces[strings.Split(key, "/")[0]] = true
				}
				discovered := items(t, hour+"&aggregate=namespace&step=1h&filter="+url.QueryEscape(tc.filter))
				if diff := cmp.Diff(slices.Sorted(maps.Keys(namespaces)), slices.Sorted(maps.Keys(discovered))); diff != "" {
					t.Errorf("%s\nthe namespaces of hour %d: -want, +got:\n%s", tc.reason, n, diff)
				}
			}
		})
	}
}

// OpenCost before 2025 ignores the filter.
func TestIgnoredFilter(t *testing.T) {
	server := newServer(t, Options{Anchor: recordedAt, IgnoreFilter: true})
	hour := server.URL + "/allocation?" + hours(recordedAt, 1) + detailed
	if diff := cmp.Diff(items(t, hour), items(t, hour+"&filter="+url.QueryEscape(`namespace:"shop"`))); diff != "" {
		t.Errorf("-all, +filtered:\n%s", diff)
	}
}

// Unsupported filter syntax is rejected.
func TestUnknownFilter(t *testing.T) {
	server := newServer(t, Options{Anchor: recordedAt})
	for name, filter := range map[string]string{
		"Or":         `namespace:"a"|namespace:"b"`,
		"Label":      `label[app]:"a"`,
		"NoOperator": `namespace`,
		"NoQuotes":   `namespace:shop`,
		"NoEnd":      `namespace:"shop`,
		"OpenComma":  `namespace:"shop",`,
		"OpenPlus":   `namespace:"shop"+`,
		"NoValue":    `namespace:`,
		"Space":      `namespace:"shop" pod:"a"`, // An unescaped plus decodes to a space.
	} {
		t.Run(name, func(t *testing.T) {
			status, body := get(t, server.URL+"/allocation?"+hours(recordedAt, 1)+detailed+"&filter="+url.QueryEscape(filter))
			if status != http.StatusNotImplemented || !strings.Contains(body, "cannot read filter") {
				t.Errorf("status %d, want %d: %s", status, http.StatusNotImplemented, body)
			}
		})
	}
}

// The collector splits a large hour into one request per group of namespaces (a
// shard). Together the shards must return every generated item. 120 items at 50
// per namespace fill namespaces 0 to 2.
func TestFilterOfSyntheticItems(t *testing.T) {
	server := newServer(t, Options{Anchor: recordedAt, Items: 120})
	hour := server.URL + "/allocation?" + hours(recordedAt, 1)
	all, namespaces := items(t, hour+detailed), items(t, hour+"&aggregate=namespace&step=1h")

	got := map[string]json.RawMessage{}
	for namespace := range namespaces {
		maps.Copy(got, items(t, hour+detailed+"&filter="+url.QueryEscape(`namespace:"`+namespace+`"`)))
	}
	if diff := cmp.Diff(all, got); diff != "" {
		t.Errorf("union of the shards: -all, +shards:\n%s", diff)
	}
	if want := "zz-load-00002"; namespaces[want] == nil {
		t.Errorf("namespace %s is not among the %d discovered", want, len(namespaces))
	}
}
