// Package fuzztest extends the seed corpus of a fuzz test with reproducible mutations.
// Go's fuzzer takes no seed and needs an instrumented build, so CI runs these instead.
package fuzztest

import (
	"flag"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

const (
	maxMutations = 300
	maxBytes     = 1 << 20 // Large seeds get fewer mutations.
)

// Add adds a seed to the corpus and, unless the fuzzer is running, mutations of it that
// depend only on the seed. Arguments must be strings, byte slices or integers.
func Add(f *testing.F, seed ...any) {
	f.Helper()
	f.Add(seed...)
	if flag.Lookup("test.fuzz").Value.String() != "" {
		return
	}
	for _, args := range mutations(seed) {
		f.Add(args...)
	}
}

func mutations(seed []any) [][]any {
	hash := fnv.New64()
	size, _ := fmt.Fprintf(hash, "%s", seed) // A hash cannot fail.
	random := rand.New(rand.NewPCG(hash.Sum64(), 0))
	all := make([][]any, min(maxMutations, maxBytes/size))
	for i := range all {
		all[i] = slices.Clone(seed)
		for range 1 + random.IntN(3) {
			arg := &all[i][random.IntN(len(seed))]
			*arg = mutate(random, *arg)
		}
	}
	return all
}

func mutate(random *rand.Rand, arg any) any {
	switch arg := arg.(type) {
	case string:
		return string(mutateBytes(random, []byte(arg)))
	case []byte:
		return mutateBytes(random, slices.Clone(arg))
	}
	value := reflect.ValueOf(arg)
	n := value.Convert(reflect.TypeFor[uint64]()).Uint()
	power := uint64(1) << random.IntN(value.Type().Bits())
	choices := []uint64{n + 1, n - 1, n ^ power, power, power - 1, -power, random.Uint64() % power}
	return reflect.ValueOf(choices[random.IntN(len(choices))]).Convert(value.Type()).Interface()
}

func mutateBytes(random *rand.Rand, text []byte) []byte {
	const syntax = "0019 +-.,:eE\"\\{}[]\n\x00\xff"
	from := random.IntN(len(text) + 1)
	to := min(len(text), from+1+random.IntN(8))
	next := min(len(text), from+1)
	switch random.IntN(5) {
	case 0:
		return slices.Delete(text, from, to)
	case 1:
		return slices.Insert(text, random.IntN(len(text)+1), slices.Clone(text[from:to])...)
	case 2:
		return slices.Insert(text, from, syntax[random.IntN(len(syntax))])
	case 3:
		return slices.Replace(text, from, next, syntax[random.IntN(len(syntax))])
	default:
		return slices.Replace(text, from, next, byte(random.Uint32()))
	}
}
