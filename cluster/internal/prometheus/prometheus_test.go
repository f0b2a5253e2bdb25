package prometheus

import (
	"context"
	"errors"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"
)

func TestServer(t *testing.T) {
	ctx := t.Context()
	s, err := Start(ctx, Options{Progress: os.Stderr})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Stop()
	load := func(file string) (string, error) { return Load(ctx, s.URL, strings.NewReader(file), now) }
	set := func(state State) {
		if err := SetState(ctx, s.URL, state); err != nil {
			t.Fatal(err)
		}
	}
	query := func(ctx context.Context) (string, error) {
		return post(ctx, s.URL+"/api/v1/query?"+url.Values{"query": {`sum(sum_over_time({team="a"}[1d]))`}, "time": {"2031-03-03T09:00:00Z"}}.Encode(), nil)
	}

	const file = `calls{team="a"} 1x29 _x10 1x20`
	for range 2 { // Loading is idempotent.
		if got, err := load(file); err != nil || got != "loaded 51 samples of 1 series from 2031-03-03T08:00:00Z to 2031-03-03T09:00:00Z" {
			t.Fatalf("got %q and error %v", got, err)
		}
	}
	if _, err := load("other{team=\"a\"} 1000\ncalls{team=\"a\"} _ 2"); err == nil || !strings.Contains(err.Error(), "line 2: the series already has the value 1 at 2031-03-03T08:01:00Z") {
		t.Errorf("changing a value: got error %v", err)
	}

	set(State{Down: true})
	if got, err := query(ctx); err == nil {
		t.Errorf("down: got %s", got)
	}
	if _, err := load("from +30m\ncalls{team=\"a\"} 10x9"); err != nil {
		t.Errorf("late samples: %v", err)
	}

	set(State{Delay: time.Hour})
	held := make(chan string)
	go func() {
		got, _ := query(ctx)
		held <- got
	}()
	impatient, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
	defer cancel()
	if got, err := query(impatient); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("slow: got %s and error %v", got, err)
	}
	set(State{})
	if got := <-held; !strings.Contains(got, `"151"`) {
		t.Errorf("up again: got %s, want 51 × 1 + 10 × 10", got)
	}
}
