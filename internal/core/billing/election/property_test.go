package election

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// To run more cases:
//
//	go test ./internal/core/billing/election -run Properties -cases 1000000 -seed 7
var (
	caseCount = flag.Int("cases", 5000, "number of random elections")
	seed      = flag.Uint64("seed", 0, "random seed; 0 picks one")
)

// TestWinnerProperties checks on random input that the winner matches a reference
// implementation, is independent of list order and of the losers, and is stable
// once recorded.
func TestWinnerProperties(t *testing.T) {
	if *seed == 0 {
		*seed = rand.Uint64()
	}
	rng := rand.New(rand.NewPCG(*seed, 20))
	elected := 0

	for i := range *caseCount {
		books := randomBooks(rng)
		if err := checkProperties(rng, books); err != nil {
			t.Fatalf("case %d of seed %d: %v\namong %+v", i, *seed, err, books)
		}
		if _, ok := Winner(books); ok {
			elected++
		}
	}
	t.Logf("%d elections with seed %d, %d of them with a winner", *caseCount, *seed, elected)
	if elected < *caseCount/2 {
		t.Errorf("too few samples: %d of %d elections had a winner", elected, *caseCount)
	}
}

// checkProperties returns an error for the first violated property.
func checkProperties(rng *rand.Rand, books []PriceBook) error {
	given := slices.Clone(books)
	want, ok := Winner(books)
	if !slices.Equal(given, books) {
		return fmt.Errorf("the election modified its input")
	}
	left := referenceWinners(books)
	if ok != (len(left) > 0) {
		return fmt.Errorf("winner found = %t, reference winners = %v", ok, left)
	}
	if !ok {
		return nil
	}
	if len(left) != 1 || left[0] != want {
		return fmt.Errorf("winner = %v, want %v", want, left)
	}

	shuffled := slices.Clone(books)
	rng.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	if got, _ := Winner(shuffled); got != want {
		return fmt.Errorf("winner depends on list order: %v, then %v", want, got)
	}

	subset := slices.DeleteFunc(slices.Clone(books), func(b PriceBook) bool { return b != want && rng.IntN(2) == 0 })
	if got, _ := Winner(subset); got != want {
		return fmt.Errorf("winner after removing losers = %v, want %v", got, want)
	}

	recorded := slices.Clone(books)
	for i := range recorded {
		recorded[i].Incumbent = recorded[i] == want
		if recorded[i] != want && Explain(want, recorded[i]) == "" {
			return fmt.Errorf("no explanation for loser %v", recorded[i])
		}
	}
	if got, _ := Winner(recorded); got.Namespace != want.Namespace || got.Name != want.Name {
		return fmt.Errorf("winner changed from %v to %v after recording the result", want, got)
	}

	// A new PriceBook without a valid annotation must not displace the incumbent.
	added := PriceBook{Namespace: "0", Name: "added", CreatedAt: ten.Add(time.Duration(rng.IntN(9)) * time.Hour), Annotation: "True"}
	if got, _ := Winner(append(recorded, added)); got.Name != want.Name {
		return fmt.Errorf("%v displaced %v without being annotated", got, want)
	}

	return nil
}

// referenceWinners applies the election rules as successive filters.
func referenceWinners(books []PriceBook) []PriceBook {
	left := filter(books, func(b PriceBook) bool { return !b.Deleting && !b.Excluded })
	if annotated := filter(left, func(b PriceBook) bool { return b.Annotation == "true" }); len(annotated) > 0 {
		left = annotated
	} else if incumbents := filter(left, func(b PriceBook) bool { return b.Incumbent }); len(incumbents) > 0 {
		left = incumbents
	}
	for _, beats := range []func(a, b PriceBook) bool{
		func(a, b PriceBook) bool { return a.CreatedAt.After(b.CreatedAt) },
		func(a, b PriceBook) bool { return a.Namespace < b.Namespace },
		func(a, b PriceBook) bool { return a.Name < b.Name },
	} {
		among := left
		left = filter(among, func(b PriceBook) bool {
			return !slices.ContainsFunc(among, func(a PriceBook) bool { return beats(a, b) })
		})
	}

	return left
}

func filter(books []PriceBook, which func(PriceBook) bool) []PriceBook {
	return slices.DeleteFunc(slices.Clone(books), func(b PriceBook) bool { return !which(b) })
}

// randomBooks uses few distinct values, so that ties are common.
func randomBooks(rng *rand.Rand) []PriceBook {
	books := make([]PriceBook, rng.IntN(7))
	for i, name := range rng.Perm(len(books)) {
		books[i] = PriceBook{
			Namespace:  string(rune('a' + rng.IntN(3))),
			Name:       fmt.Sprintf("book-%d", name),
			CreatedAt:  ten.Add(time.Duration(rng.IntN(3)) * time.Hour),
			Annotation: []string{"", "", "", "true", "false", "True", "1"}[rng.IntN(7)],
			Incumbent:  rng.IntN(4) == 0,
			Deleting:   rng.IntN(6) == 0,
			Excluded:   rng.IntN(6) == 0,
		}
	}

	return books
}
