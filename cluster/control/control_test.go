package control

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/cluster/product"
)

var noon = time.Date(2031, 3, 3, 12, 0, 0, 0, time.UTC)

// A recorder is a fake Product with a fixed clock. It records calls and returns err.
type recorder struct {
	calls []string
	ran   []string
	err   error
}

func (r *recorder) Now() time.Time { return noon.Add(25 * time.Minute) }

func (r *recorder) NextHour(context.Context) (time.Time, []string, error) {
	r.calls = append(r.calls, "next hour")
	return noon, r.ran, r.err
}

func (r *recorder) MoveTo(_ context.Context, at time.Time) error {
	r.calls = append(r.calls, "time "+at.Format(time.RFC3339))
	return r.err
}

func (r *recorder) Configure(_ context.Context, settings []string) error {
	r.calls = append(r.calls, fmt.Sprintf("controller %q", settings))
	return r.err
}

func (r *recorder) RunCostJob(_ context.Context, namespace, name string, hour time.Time) (product.Usage, error) {
	r.calls = append(r.calls, fmt.Sprintf("costjob %s/%s %s", namespace, name, hour.Format(time.RFC3339)))
	return product.Usage{}, r.err
}

func (r *recorder) RunJob(_ context.Context, namespace, name string) (product.Usage, error) {
	r.calls = append(r.calls, fmt.Sprintf("job %s/%s", namespace, name))
	return product.Usage{}, r.err
}

// Each client function reaches the matching Product method over HTTP. The fake's
// clock stays at 12:25, which is therefore the time that MoveTime returns.
func TestControl(t *testing.T) {
	at := time.Date(2031, 3, 3, 9, 0, 0, 0, time.UTC)
	move := func(to string) func(context.Context, string) (string, error) {
		return func(ctx context.Context, server string) (string, error) { return MoveTime(ctx, server, to) }
	}
	run := func(name string, hour time.Time) func(context.Context, string) (string, error) {
		return func(ctx context.Context, server string) (string, error) {
			return "", RunCostJob(ctx, server, "system", name, hour)
		}
	}
	cases := map[string]struct {
		reason string
		ask    func(ctx context.Context, server string) (string, error)
		ran    []string
		err    error
		want   []string
		output string
	}{
		"Time": {
			reason: "The time is set and the provider's time is returned.",
			ask:    move("2031-03-03T09:00:00Z"),
			want:   []string{"time 2031-03-03T09:00:00Z"},
			output: "2031-03-03T12:25:00Z",
		},
		"TimeBy": {
			reason: "A duration is relative to the simulated time.",
			ask:    move("+90m"),
			want:   []string{"time 2031-03-03T13:55:00Z"},
			output: "2031-03-03T12:25:00Z",
		},
		"Controller": {
			reason: "Settings are passed in order.",
			ask: func(ctx context.Context, server string) (string, error) {
				return "", Configure(ctx, server, []string{"MTO_ENABLED=true", "--pricebook-namespaces=a,b"})
			},
			want: []string{`controller ["MTO_ENABLED=true" "--pricebook-namespaces=a,b"]`},
		},
		"CostJob": {
			reason: "A CostJob runs for an hour.",
			ask:    run("charges & more", at),
			want:   []string{"costjob system/charges & more 2031-03-03T09:00:00Z"},
		},
		"CostJobNow": {
			reason: "The hour defaults to the current one.",
			ask:    run("charges", time.Time{}),
			want:   []string{"costjob system/charges 2031-03-03T12:00:00Z"},
		},
		"Job": {
			reason: "The Job's namespace and name are passed on.",
			ask: func(ctx context.Context, server string) (string, error) {
				return "", RunJob(ctx, server, "system", "charges-now")
			},
			want: []string{"job system/charges-now"},
		},
		"NextHour": {
			reason: "The response lists the CostJobs that ran.",
			ask:    NextHour,
			ran:    []string{"system/allocations", "system/charges"},
			want:   []string{"next hour"},
			output: "2031-03-03T12:00:00Z  system/allocations, system/charges: done",
		},
		"NextHourWithoutJobs": {
			reason: "The response reports that no CostJob exists.",
			ask:    NextHour,
			want:   []string{"next hour"},
			output: "2031-03-03T12:00:00Z  there is no CostJob to run",
		},
		"Failure": {
			reason: "Errors are returned in full.",
			ask:    run("charges", at),
			err:    errors.New("exit status 1; its log ends with:\n    no database"),
			want:   []string{"costjob system/charges 2031-03-03T09:00:00Z"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			r := &recorder{err: tc.err, ran: tc.ran}
			server, err := Serve(r)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(server.Stop)
			output, err := tc.ask(t.Context(), server.URL)
			if diff := cmp.Diff(fmt.Sprint(tc.err), fmt.Sprint(err)); diff != "" {
				t.Errorf("%s\nerror: -want, +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff(tc.want, r.calls); diff != "" {
				t.Errorf("%s\ncalls: -want, +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff(tc.output, output); diff != "" {
				t.Errorf("%s\noutput: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestParseMove(t *testing.T) {
	for _, text := range []string{"", "today", "90m", "+90", "+", "2031-03-03"} {
		if _, err := ParseMove(text); err == nil {
			t.Errorf("ParseMove(%q) succeeded, want an error", text)
		}
	}
}

// A blockingProduct blocks in MoveTo until its context is cancelled.
type blockingProduct struct {
	recorder

	began, ended chan struct{}
}

func (h *blockingProduct) MoveTo(ctx context.Context, _ time.Time) error {
	close(h.began)
	<-ctx.Done()
	close(h.ended)
	return ctx.Err()
}

// Stop must wait for handlers, or one could start a process during teardown.
func TestStop(t *testing.T) {
	h := &blockingProduct{began: make(chan struct{}), ended: make(chan struct{})}
	server, err := Serve(h)
	if err != nil {
		t.Fatal(err)
	}
	result := make(chan error, 1)
	go func() {
		_, err := MoveTime(t.Context(), server.URL, "+1h")
		result <- err
	}()
	<-h.began
	server.Stop()
	select {
	case <-h.ended:
	default:
		t.Error("Stop() returned while a handler was running")
	}
	if err := <-result; err == nil {
		t.Error("cancelled request succeeded, want an error")
	}
}

func TestMissingControlURL(t *testing.T) {
	_, err := MoveTime(t.Context(), "", "+1h")
	if err == nil || !strings.Contains(err.Error(), Variable) {
		t.Errorf("got %v, want an error that names %s", err, Variable)
	}
}
