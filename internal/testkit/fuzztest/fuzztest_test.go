package fuzztest

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestMutations(t *testing.T) {
	seed := func() []any { return []any{"2026-04", []byte(`{"a":1}`), uint8(3), int64(-7)} }
	original := seed()
	got := mutations(original)
	if diff := cmp.Diff(seed(), original); diff != "" {
		t.Errorf("the seed changed: -want, +got:\n%s", diff)
	}
	if diff := cmp.Diff(got, mutations(seed())); diff != "" {
		t.Errorf("two calls differ: -first, +second:\n%s", diff)
	}
	distinct := map[string]bool{}
	for _, args := range got {
		distinct[fmt.Sprint(args)] = true
		if types := fmt.Sprintf("%T %T %T %T", args...); types != "string []uint8 uint8 int64" {
			t.Fatalf("a mutation has the types %s", types)
		}
	}
	if len(distinct) < maxMutations/2 {
		t.Errorf("only %d of %d mutations are distinct", len(distinct), len(got))
	}
}
