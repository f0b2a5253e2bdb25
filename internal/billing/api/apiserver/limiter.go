package apiserver

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/provider-finops/provider-finops/internal/billing/api"
)

const (
	// maxWait lets a burst, such as the requests of one web page, queue instead of fail.
	maxWait = 10 * time.Second
	// queuePerSlot bounds the waiting requests of a limit.
	queuePerSlot = 8
)

// A limit is the number of requests with one key that may run at once.
type limit struct {
	key   string
	slots int64
}

// limitsOf returns a request's limits. A user gets half of the server, and so does a
// namespace or account, whose tenant could create many ServiceAccounts. The shared limit is last,
// so that the backlog of one caller waits outside its queue.
func limitsOf(userName string, route api.Route, total int64) []limit {
	half := max(total/2, 1)
	limits := []limit{{"user " + userName, half}}
	if route.Namespaces != nil {
		limits = append(limits, limit{"namespace " + route.Namespaces[0], half})
	}
	if route.Account != "" {
		limits = append(limits, limit{"account " + route.Account, half})
	}
	if route.Resource == api.Impacts { // It holds all Subscriptions of the cluster in memory.
		limits = append(limits, limit{"impacts", 1})
	}
	return append(limits, limit{"the server", total})
}

// A limiter has a first-in, first-out queue per key in use. The zero value is ready.
type limiter struct {
	mu     sync.Mutex
	queues map[string]*queue
}

type queue struct {
	slots   *semaphore.Weighted
	members int64 // Running and waiting requests.
}

// acquire takes a slot of each limit, in order, or returns a 429 error.
func (l *limiter) acquire(ctx context.Context, limits []limit) (release func(), err error) {
	ctx, cancel := context.WithTimeout(ctx, maxWait)
	defer cancel()
	var undo []func()
	release = func() {
		for _, step := range slices.Backward(undo) {
			step()
		}
	}
	for _, each := range limits {
		slots, full := l.join(each)
		undo = append(undo, func() { l.leave(each) })
		if full || slots.Acquire(ctx, 1) != nil {
			release()
			return nil, api.Errorf(http.StatusTooManyRequests, "too many concurrent requests for %s; try again later", each.key)
		}
		undo = append(undo, func() { slots.Release(1) })
	}
	return release, nil
}

func (l *limiter) join(of limit) (slots *semaphore.Weighted, full bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.queues == nil {
		l.queues = map[string]*queue{}
	}
	q := l.queues[of.key]
	if q == nil {
		q = &queue{slots: semaphore.NewWeighted(of.slots)}
		l.queues[of.key] = q
	}
	q.members++
	return q.slots, q.members > of.slots*(1+queuePerSlot)
}

func (l *limiter) leave(of limit) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.queues[of.key].members--
	if l.queues[of.key].members == 0 {
		delete(l.queues, of.key)
	}
}
