package allocation

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"net"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// TestFaults injects network and proxy faults into one hour's response. Only that hour
// must fail, with bounded time and memory, no stored rows and no open transaction. The
// next run must recover it. Hours are shown as "hour state rows final-rows".
func TestFaults(t *testing.T) {
	whole := document(at(9), defaultWorkloads(at(9))...)
	const memory = 256 << 20 // The heap grows by arenas of 64 MiB.

	cases := map[string]struct {
		reason  string
		handler func(http.ResponseWriter, *http.Request)
		hangs   bool // Only the request timeout ends the response.
		want    string
	}{
		"ResetInTheBody": {
			reason: "The connection is reset when half of the body was sent.",
			handler: func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Content-Length", fmt.Sprint(len(whole)))
				_, _ = w.Write([]byte(whole[:len(whole)/2]))
				_ = http.NewResponseController(w).Flush()
				conn, _, err := http.NewResponseController(w).Hijack()
				if err != nil {
					panic(err)
				}
				_ = conn.(*net.TCPConn).SetLinger(0)
				_ = conn.Close()
			},
			want: "the response is not valid JSON",
		},
		"CompressionCutOff": {
			reason: "The gzip stream is truncated.",
			handler: func(w http.ResponseWriter, _ *http.Request) {
				body := compressed(whole, 1)
				w.Header().Set("Content-Encoding", "gzip")
				_, _ = w.Write(body[:len(body)-12])
			},
			want: "it is truncated",
		},
		"HangsAfterTheHeaders": {
			reason: "Nothing follows the headers.",
			handler: func(w http.ResponseWriter, r *http.Request) {
				_ = http.NewResponseController(w).Flush()
				<-r.Context().Done()
			},
			hangs: true, want: "(Client.Timeout ",
		},
		"SlowBody": {
			reason: "The body trickles in and never ends.",
			handler: func(w http.ResponseWriter, r *http.Request) {
				tick := time.NewTicker(50 * time.Millisecond)
				defer tick.Stop()
				for n := 0; ; n++ {
					select {
					case <-r.Context().Done():
						return
					case <-tick.C:
						_, _ = w.Write([]byte{whole[n%len(whole)]})
						_ = http.NewResponseController(w).Flush()
					}
				}
			},
			hangs: true, want: "(Client.Timeout ",
		},
		"TwoGigabytes": {
			reason: "A few megabytes decompress to two gigabytes of a valid JSON prefix.",
			handler: func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Content-Encoding", "gzip")
				_, _ = w.Write(compressed(whole[:len(whole)-2]+strings.Repeat(" ", 1<<20), 1))
				for range 2 << 10 {
					if _, err := w.Write(megabyte); err != nil {
						return
					}
				}
			},
			want: "the response is too large",
		},
		"OneEndlessName": {
			reason: "An unterminated string is not buffered.",
			handler: func(w http.ResponseWriter, _ *http.Request) {
				_, _ = fmt.Fprint(w, `{"code":200,"data":[{"`)
				for range 1 << 10 {
					if _, err := w.Write(bytes.Repeat([]byte("x"), 1<<20)); err != nil {
						return
					}
				}
			},
			want: "the response is too large",
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newFixture(t)
			w.settings.Limits.LookbackHours = 2
			w.settings.Timeouts.HTTPClient, w.settings.Timeouts.OpenCostFetch = 10*time.Minute, 10*time.Minute // A huge answer is read up to its limit.
			if tc.hangs {
				w.settings.Timeouts.HTTPClient, w.timeoutHour = 2*time.Second, at(9)
			}
			var waiting atomic.Int64
			w.opencost.respond(9, func(rw http.ResponseWriter, r *http.Request) {
				for _, state := range w.list("SELECT state || ' ' || query FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid() AND xact_start IS NOT NULL AND backend_type = 'client backend'") {
					waiting.Add(1)
					t.Logf("open transaction during the fetch: %s", state)
				}
				tc.handler(rw, r)
			})

			var before, after runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&before)
			w.fail(10)
			runtime.ReadMemStats(&after)

			if diff := cmp.Diff([]string{"8 final 3 3", "9 failed 0 0", "10 open 3 0"}, w.hours()); diff != "" {
				t.Errorf("%s\nhours: -want, +got:\n%s", tc.reason, diff)
			}
			if last := w.costJob().Status.ExecutionHistory[0].Error; !strings.Contains(last, tc.want) || !strings.Contains(last, `window "2026-04-01T09:00:00Z,2026-04-01T10:00:00Z"`) {
				t.Errorf("%s\nthe run ended with %q, want %q and the window in it", tc.reason, last, tc.want)
			}
			if grown := int64(after.HeapSys) - int64(before.HeapSys); grown > memory {
				t.Errorf("%s\nthe heap grew by %d bytes, more than %d", tc.reason, grown, memory)
			}
			if waiting.Load() > 0 {
				t.Errorf("%s\na transaction was open during the fetch", tc.reason)
			}

			w.opencost.respond(9, nil)
			w.timeoutHour = time.Time{}
			w.settings.Timeouts.HTTPClient = 10 * time.Minute
			w.collect(10)
			undisturbed := newFixture(t)
			undisturbed.settings.Limits.LookbackHours = 2
			undisturbed.collect(10)
			if diff := cmp.Diff(withoutAttempts(undisturbed.dump()), withoutAttempts(w.dump())); diff != "" {
				t.Errorf("%s\n-baseline, +after the next run:\n%s", tc.reason, diff)
			}
			w.checkInvariants(10)
		})
	}
}

// megabyte is a gzip member of about 1 KiB that expands to 1 MiB of spaces.
var megabyte = compressed(strings.Repeat(" ", 1<<20), 9)

func compressed(text string, level int) []byte {
	var b bytes.Buffer
	w, err := gzip.NewWriterLevel(&b, level)
	if err != nil {
		panic(err)
	}
	_, _ = w.Write([]byte(text))
	_ = w.Close()
	return b.Bytes()
}

// TestTwoClusters checks that clusters sharing a database do not change each other's
// hours, including open and failed ones.
func TestTwoClusters(t *testing.T) {
	w := newFixture(t)
	as := func(cluster string) { w.settings.ClusterID = cluster }
	of := func(cluster string) []string {
		return slices.DeleteFunc(w.dump(), func(line string) bool { return !strings.Contains(line, `"cluster_id": "`+cluster+`"`) })
	}

	as("blue")
	w.settings.Limits.LookbackHours, w.settings.Limits.BackfillHours = 2, 4
	w.opencost.respond(8, items(at(8)))
	w.opencost.respond(9, serverError)
	w.fail(10)
	blue := of("blue")

	// Green's first run fetches only its lookback. A day later it must finalize and give
	// up only its own hours.
	as("green")
	w.opencost.takeRequested()
	w.opencost.respond(9, nil)
	w.collect(12)
	if diff := cmp.Diff([]int{10, 11, 12}, w.opencost.takeRequested()); diff != "" {
		t.Errorf("hours requested by green's first run: -want, +got:\n%s", diff)
	}
	w.collect(36)
	if diff := cmp.Diff(blue, of("blue")); diff != "" {
		t.Errorf("blue, after runs of green: -before, +after:\n%s", diff)
	}

	green := of("green")
	as("blue")
	w.collect(11)
	if diff := cmp.Diff(green, of("green")); diff != "" {
		t.Errorf("green, after a run of blue: -before, +after:\n%s", diff)
	}
	if same := slices.Equal(blue, of("blue")); same {
		t.Error("blue's run changed nothing, want new rows")
	}
}
