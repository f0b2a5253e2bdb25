package pricebook

import (
	"context"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// fakeReader returns a fixed list of PriceBooks and a fixed error.
type fakeReader struct {
	client.Reader

	list []v1alpha1.PriceBook
	err  error
}

func (b fakeReader) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	l, ok := list.(*v1alpha1.PriceBookList)
	if !ok {
		return errors.Errorf("cannot list %T", list)
	}
	l.Items = b.list

	return b.err
}

// TestElect checks when the election needs an uncached read.
func TestElect(t *testing.T) {
	book := func(name string, active bool, annotation string) v1alpha1.PriceBook {
		return v1alpha1.PriceBook{
			ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: name, Annotations: map[string]string{v1alpha1.AnnotationActive: annotation}},
			Status:     v1alpha1.PriceBookStatus{Active: active},
		}
	}
	type want struct {
		Winner  string
		Demote  []string
		Promote bool
		Failed  bool
	}
	readFailure := fakeReader{err: errors.New("unexpected read")}

	cases := map[string]struct {
		reason string
		cache  fakeReader
		live   fakeReader
		want   want
	}{
		"UpToDate": {
			reason: "An up-to-date cached result needs no uncached read.",
			cache:  fakeReader{list: []v1alpha1.PriceBook{book("a", true, ""), book("b", false, "")}},
			live:   readFailure,
			want:   want{Winner: "a"},
		},
		"Empty": {
			reason: "There is no winner without PriceBooks.",
			live:   readFailure,
		},
		"StaleIncumbents": {
			reason: "The incumbent stays active although the stale cache shows its predecessor as active too.",
			cache:  fakeReader{list: []v1alpha1.PriceBook{book("a", true, ""), book("b", true, "")}},
			live:   fakeReader{list: []v1alpha1.PriceBook{book("a", false, ""), book("b", true, "")}},
			want:   want{Winner: "b"},
		},
		"Challenger": {
			reason: "An annotated PriceBook replaces the incumbent.",
			cache:  fakeReader{list: []v1alpha1.PriceBook{book("a", true, ""), book("b", false, "true")}},
			live:   fakeReader{list: []v1alpha1.PriceBook{book("a", true, ""), book("b", false, "true")}},
			want:   want{Winner: "b", Demote: []string{"a"}, Promote: true},
		},
		"LiveReadFails": {
			reason: "The election fails if the uncached read fails.",
			cache:  fakeReader{list: []v1alpha1.PriceBook{book("a", false, "")}},
			live:   readFailure,
			want:   want{Failed: true},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			e := &external{connector: &connector{live: tc.live}, cache: tc.cache}
			o, err := e.elect(context.Background())

			got := want{Promote: o.promote, Failed: err != nil}
			if o.winner != nil {
				got.Winner = o.winner.Name
			}
			for _, b := range o.demote {
				got.Demote = append(got.Demote, b.Name)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("\n%s\nelect(): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
