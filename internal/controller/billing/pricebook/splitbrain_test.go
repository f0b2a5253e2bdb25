package pricebook

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// For a longer run, pass "-run SplitBrain -edits 2000" to go test.
var (
	edits = flag.Int("edits", 120, "number of random edits in TestSingleActiveUnderSplitBrain")
	seed  = flag.Uint64("seed", 0, "seed for the random edits; 0 picks one")
)

// poller counts list results by their number of active PriceBooks.
type poller struct {
	mu   sync.Mutex
	next chan struct{} // Closed after the next list.

	all, none, one, more int
}

// run lists the PriceBooks from the API server in a loop until ctx is done.
func (p *poller) run(ctx context.Context, t *testing.T, c client.Client) {
	for ctx.Err() == nil {
		books := &v1alpha1.PriceBookList{}
		if err := c.List(ctx, books); err != nil {
			if ctx.Err() == nil {
				t.Errorf("cannot list PriceBooks: %v", err)
			}
			return
		}
		active := 0
		for i := range books.Items {
			if books.Items[i].Status.Active {
				active++
			}
		}
		p.count(active)
	}
}

func (p *poller) count(active int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.all++
	switch active {
	case 0:
		p.none++
	case 1:
		p.one++
	default:
		p.more++
	}
	close(p.next)
	p.next = make(chan struct{})
}

// await blocks until n more lists have completed.
func (p *poller) await(ctx context.Context, n int) {
	for range n {
		p.mu.Lock()
		next := p.next
		p.mu.Unlock()
		select {
		case <-next:
		case <-ctx.Done():
			return
		}
	}
}

// TestSingleActiveUnderSplitBrain runs two controllers at once, with randomly
// delayed writes, while PriceBooks are created, annotated and deleted. Neither a
// poller nor a watch may ever see two active PriceBooks.
func TestSingleActiveUnderSplitBrain(t *testing.T) {
	env := newTestEnv(t)
	env.createDeployment(t)
	stop := env.watchSingleActive(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	if *seed == 0 {
		*seed = rand.Uint64()
	}
	t.Logf("seed %d", *seed)
	seen := &poller{next: make(chan struct{})}
	var readers sync.WaitGroup
	readers.Go(func() { seen.run(ctx, t, env.c) })

	managers := []ctrl.Manager{env.mgr, nil}
	managers[1], _ = apitest.Manager(t)
	for i, mgr := range managers {
		var mu sync.Mutex
		rng := rand.New(rand.NewPCG(*seed, uint64(i)))
		hooked := hookManager{Manager: mgr, before: func() error {
			mu.Lock()
			n := rng.IntN(5)
			mu.Unlock()
			if n == 0 {
				seen.await(ctx, 60) // Long enough for one or two switches by the other controller.
			}
			return nil
		}}
		if err := Setup(hooked, options(&steppingClock{}), env.settings()); err != nil {
			t.Fatal(err)
		}
		apitest.Run(t, mgr)
	}

	rng := rand.New(rand.NewPCG(*seed, 99))
	for i := range *edits {
		env.randomEdit(t, rng, i)
		seen.await(ctx, rng.IntN(6))
	}

	apitest.Eventually(t, "one active book, as elected", func(ctx context.Context) error {
		o, err := electFrom(ctx, env.c, nil)
		switch {
		case err != nil:
			return err
		case o.winner == nil:
			return fmt.Errorf("there is no book left")
		case !o.upToDate():
			return fmt.Errorf("%d to demote, promote %t", len(o.demote), o.promote)
		}
		return env.hasStatus(o.winner, winner)(ctx)
	})
	cancel()
	readers.Wait()
	stop()
	t.Logf("%d edits; %d lists: %d with one active PriceBook, %d with none, %d with more", *edits, seen.all, seen.one, seen.none, seen.more)
	if seen.more > 0 || seen.one == 0 || seen.all < *edits {
		t.Errorf("want at least one list per edit, some with one active PriceBook and none with more")
	}
}

// randomEdit creates, edits or deletes one of eight PriceBooks.
func (env *testEnv) randomEdit(t *testing.T, rng *rand.Rand, i int) {
	t.Helper()
	key := client.ObjectKey{Namespace: []string{env.nsA, env.nsB}[rng.IntN(2)], Name: fmt.Sprintf("book-%d", rng.IntN(4))}
	value := []string{"true", "true", "", "1"}[rng.IntN(4)]
	destroy := rng.IntN(8) == 0

	book := &v1alpha1.PriceBook{}
	err := env.c.Get(t.Context(), key, book)
	switch {
	case client.IgnoreNotFound(err) != nil:
		t.Fatal(err)
	case err != nil:
		env.createBook(t, key.Namespace, key.Name, annotate(value))
	case destroy:
		if err := env.c.Delete(t.Context(), book); err != nil {
			t.Fatal(err)
		}
	default:
		env.edit(t, book, func(p *v1alpha1.PriceBook) {
			annotate(value)(p)
			p.Labels = map[string]string{"edit": fmt.Sprint(i)}
		})
	}
}
