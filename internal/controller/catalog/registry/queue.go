package registry

import (
	"sync"
	"time"

	"github.com/provider-finops/provider-finops/internal/catalog/discovery"
	"github.com/provider-finops/provider-finops/internal/core/catalog/notification"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
)

const (
	maxQueuedEvents = 10_000
	// retryPeriod is how long an event is repeated while requests fail.
	retryPeriod = time.Hour
	// confirmPeriod is how long a push is looked up again while the registry shows no
	// change. The Distribution registry sends its notification before it writes the tag.
	confirmPeriod = 10 * time.Second
)

// A queue holds the webhook events of one Registry, without duplicates. The zero value
// is ready for concurrent use.
type queue struct {
	mu     sync.Mutex
	events batch
}

type batch map[notification.Event]schedule

type schedule struct{ received, due time.Time }

// add queues events unless the queue is full.
func (q *queue) add(now time.Time, events ...notification.Event) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.events)+len(events) > maxQueuedEvents {
		return false
	}
	if q.events == nil {
		q.events = batch{}
	}
	for _, e := range events {
		q.events[e] = schedule{received: now, due: now}
	}
	return true
}

// take removes and returns the events that are due.
func (q *queue) take(now time.Time) batch {
	q.mu.Lock()
	defer q.mu.Unlock()
	taken := batch{}
	for e, s := range q.events {
		if !s.due.After(now) {
			taken[e] = s
			delete(q.events, e)
		}
	}
	return taken
}

// repeat puts back the events that result leaves unfinished. Their delay grows with their age.
func (q *queue) repeat(now time.Time, taken batch, result *discovery.Result) {
	confirmed := map[notification.Event]bool{}
	for _, e := range result.Changed {
		confirmed[notification.Event{Repository: ocm.Repository{SubPath: e.SubPath, Component: e.Component}, Tag: ocm.Tag(e.Version)}] = true
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	for e, s := range taken {
		_, receivedAgain := q.events[e]
		switch age := now.Sub(s.received); {
		case receivedAgain:
		case !result.Complete && age < retryPeriod:
			q.events[e] = schedule{s.received, now.Add(min(max(age, minRetryDelay), maxRetryDelay))}
		case !e.Deleted && e.Tag != "" && !confirmed[e] && age < confirmPeriod:
			q.events[e] = schedule{s.received, now.Add(max(3*age, 50*time.Millisecond))}
		}
	}
}

// nextDue returns when the next event is due, or latest if that is earlier.
func (q *queue) nextDue(latest time.Time) time.Time {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, s := range q.events {
		if s.due.Before(latest) {
			latest = s.due
		}
	}
	return latest
}
