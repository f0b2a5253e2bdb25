package objects

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// Selects returns a predicate for labels. An invalid selector matches nothing. It is parsed
// only once matchLabels match, because a reconcile tries the selector of every account.
func Selects(s *metav1.LabelSelector) func(map[string]string) bool {
	parse := sync.OnceValues(func() (labels.Selector, error) { return metav1.LabelSelectorAsSelector(s) })
	return func(given map[string]string) bool {
		for key, value := range s.MatchLabels {
			if given[key] != value {
				return false
			}
		}
		selector, err := parse()
		return err == nil && selector.Matches(labels.Set(given))
	}
}

func validateNamespaceSelector(s *metav1.LabelSelector) error {
	return validateSelector("namespaceSelector", s)
}

// validateSelector checks the selector in a field of the spec. Nil is valid.
func validateSelector(name string, s *metav1.LabelSelector) error {
	errs := metavalidation.ValidateLabelSelector(s, metavalidation.LabelSelectorValidationOptions{}, field.NewPath("spec", name))
	return withExample(errs, "{matchLabels: {finops.stakater.com/account: acme}} or {matchExpressions: [{key: finops.stakater.com/tier, operator: In, values: [gold]}]}")
}

// withExample returns one of errs, always the same although maps are validated in random order.
func withExample(errs field.ErrorList, example string) error {
	if len(errs) == 0 {
		return nil
	}
	first := slices.MinFunc(errs, func(a, b *field.Error) int { return strings.Compare(a.Error(), b.Error()) })
	return fmt.Errorf("%w; for example, %s", first, example)
}
