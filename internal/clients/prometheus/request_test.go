package prometheus_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

func TestThrottling(t *testing.T) {
	cases := map[string]struct {
		retryAfter        string
		refusals, want    int32
		wantToBeThrottled bool
	}{
		"Passes":   {"0", 2, 3, false},
		"Date":     {"Mon, 01 Jan 2024 00:00:00 GMT", 1, 2, false},
		"Persists": {"0", 100, 4, true},
		"LongWait": {"3600", 1, 1, true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var requests atomic.Int32
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				if requests.Add(1) > tc.refusals {
					fmt.Fprint(w, matrix("", ""))
					return
				}
				w.Header().Set("Retry-After", tc.retryAfter)
				http.Error(w, "too many outstanding requests", http.StatusTooManyRequests)
			}))
			defer server.Close()
			_, err := fetch(t, map[string]string{"PROMETHEUS_URL": server.URL})
			throttled := errors.Is(err, prometheus.ErrUnavailable) && strings.Contains(err.Error(), "rate of queries")
			if throttled != tc.wantToBeThrottled || !throttled && err != nil || requests.Load() != tc.want {
				t.Errorf("got error %v after %d requests, want %d", err, requests.Load(), tc.want)
			}
		})
	}
}

// The server returns a series with the labels zone and copy, and with the value of dedup.
func TestReplicas(t *testing.T) {
	const (
		thanos = `{"status":"success","data":{"query.replica-label":"replica,copy"}}`
		folded = `{__replica__="copy=a", dedup="false", zone="z"}`
		merged = `{copy="a", zone="z"}`
	)
	raw := prometheus.Query{Expr: "x[1h]", Raw: true}
	cases := map[string]struct {
		query  prometheus.Query
		status int
		flags  string
		want   string
		asked  int32 // How often two queries ask for the flags.
	}{
		"Raw":        {raw, 200, thanos, folded, 1},
		"Unmerged":   {prometheus.Query{Expr: "x", Step: time.Hour, Unmerged: true}, 200, thanos, folded, 1},
		"Gauge":      {prometheus.Query{Expr: "x", Step: time.Minute}, 200, thanos, merged, 0},
		"Hidden":     {raw, 403, "Forbidden", `{copy="a", dedup="false", zone="z"}`, 1},
		"Unanswered": {raw, 503, "", merged, 2},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var asked atomic.Int32
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/api/v1/status/flags" {
					asked.Add(1)
					http.Error(w, tc.flags, tc.status)
					return
				}
				fmt.Fprint(w, matrix(fmt.Sprintf(`{"metric":{"zone":"z","copy":"a","dedup":%q},"values":[[1,"1"]]}`, r.FormValue("dedup")), ""))
			}))
			defer server.Close()
			c, err := prometheus.New(prometheus.Config{URL: server.URL})
			if err != nil {
				t.Fatal(err)
			}
			for range 2 {
				var got string
				err := c.Each(t.Context(), tc.query, func(s *series.Series) error {
					got = s.Labels.String()
					return nil
				})
				if err != nil || got != tc.want {
					t.Errorf("got %s, %v, want %s", got, err, tc.want)
				}
			}
			if asked.Load() != tc.asked {
				t.Errorf("the flags were read %d times, want %d", asked.Load(), tc.asked)
			}
		})
	}
}
