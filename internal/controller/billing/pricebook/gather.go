package pricebook

import (
	"context"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/election"
)

// An electionResult holds the winner and the changes to status.active that it requires.
type electionResult struct {
	winner *v1alpha1.PriceBook // Nil if there is no candidate.
	demote []*v1alpha1.PriceBook

	// promote is true if the winner is not active yet.
	promote bool

	// annotated counts the candidates annotated as active.
	annotated int

	// candidates holds the election input for each PriceBook.
	candidates map[types.UID]election.PriceBook
}

// upToDate reports whether no PriceBook needs promotion or demotion.
func (o electionResult) upToDate() bool { return len(o.demote) == 0 && !o.promote }

// won reports whether b is the winner.
func (o electionResult) won(b *v1alpha1.PriceBook) bool {
	return o.winner != nil && o.winner.UID == b.UID
}

// elect runs the election over all PriceBooks.
func (e *external) elect(ctx context.Context) (electionResult, error) {
	o, err := e.electFrom(ctx, e.cache)
	if err != nil {
		return electionResult{}, err
	}
	if o.upToDate() {
		return o, nil
	}

	// Unless one is annotated as active, the PriceBook that is already active wins, and
	// a stale cache may show the wrong one. Repeat the election uncached before writing.
	return e.electFrom(ctx, e.live)
}

func (e *external) electFrom(ctx context.Context, reader client.Reader) (electionResult, error) {
	return electFrom(ctx, reader, e.settings.Namespaces)
}

func electFrom(ctx context.Context, reader client.Reader, namespaces []string) (electionResult, error) {
	books := &v1alpha1.PriceBookList{}
	if err := reader.List(ctx, books); err != nil {
		return electionResult{}, errors.Wrap(err, "cannot list price books")
	}

	o := electionResult{candidates: map[types.UID]election.PriceBook{}}
	candidates := make([]election.PriceBook, 0, len(books.Items))
	for i := range books.Items {
		c := candidate(&books.Items[i], namespaces)
		candidates = append(candidates, c)
		o.candidates[books.Items[i].UID] = c
		if c.Annotation == election.ActiveAnnotationValue && !c.Deleting && !c.Excluded {
			o.annotated++
		}
	}
	elected, ok := election.Winner(candidates)

	for i := range books.Items {
		b := &books.Items[i]
		switch {
		case ok && b.Namespace == elected.Namespace && b.Name == elected.Name:
			o.winner = b
			o.promote = !b.Status.Active
		case b.Status.Active || takesOver(b):
			o.demote = append(o.demote, b)
		}
	}

	return o, nil
}

// candidate converts a PriceBook to election input. If namespaces is empty, all
// namespaces are eligible.
func candidate(b *v1alpha1.PriceBook, namespaces []string) election.PriceBook {
	return election.PriceBook{
		Namespace:  b.Namespace,
		Name:       b.Name,
		CreatedAt:  b.CreationTimestamp.Time,
		Annotation: b.Annotations[v1alpha1.AnnotationActive],
		Incumbent:  b.Status.Active,
		Example:    b.Spec.Example,
		Deleting:   b.DeletionTimestamp != nil,
		Excluded:   len(namespaces) > 0 && !slices.Contains(namespaces, b.Namespace),
	}
}

// document returns OpenCost's pricing ConfigMap, or nil if it does not exist. It
// bypasses the cache, because a stale read would restart OpenCost twice.
func (e *external) document(ctx context.Context) (*corev1.ConfigMap, error) {
	cm := &corev1.ConfigMap{}
	key := client.ObjectKey{Namespace: e.settings.OpenCost.Namespace, Name: ConfigMapName}
	switch err := e.live.Get(ctx, key, cm); {
	case kerrors.IsNotFound(err):
		return nil, nil //nolint:nilnil // A missing ConfigMap is not an error.
	case err != nil:
		return nil, errors.Wrapf(err, "cannot read the pricing document, ConfigMap %q", key.String())
	}

	return cm, nil
}
