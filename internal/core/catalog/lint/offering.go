package lint

import (
	"fmt"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/resolve"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// ComponentAnnotation on an Offering names the component that it sells.
const ComponentAnnotation = catalog.Group + "/component"

// An Offering is a product of the billing API.
type Offering struct {
	Ref       catalog.Ref
	Component string // From ComponentAnnotation; may be empty.
	Required  []catalog.Ref
}

// checkOfferings compares what each Offering requires with what the highest version of
// its component depends on. Indirect requirements and dependencies count.
func (c *checker) checkOfferings() {
	newest := map[string]*snapshot.Item{}
	offerings := map[catalog.Ref]Offering{}
	for _, root := range c.Roots {
		if other := newest[root.Component]; root.Problem() == "" && (other == nil || root.Version.Compare(other.Version) > 0) {
			newest[root.Component] = root
		}
	}
	for _, o := range c.Offerings {
		offerings[o.Ref] = o
	}
	sellers := map[string]catalog.Ref{}
	for _, ref := range slices.Backward(slices.SortedFunc(maps.Keys(offerings), catalog.Ref.Compare)) {
		sellers[offerings[ref].Component] = ref
	}
	for _, o := range c.Offerings {
		if root := newest[o.Component]; root != nil {
			c.checkOffering(o, root, offerings, sellers)
		}
	}
}

func (c *checker) checkOffering(o Offering, root *snapshot.Item, offerings map[catalog.Ref]Offering, sellers map[string]catalog.Ref) {
	addf := func(format string, args ...any) {
		c.findings = append(c.findings, OfferingMismatch.Finding("Offering "+o.Ref.String(), fmt.Sprintf(format, args...)))
	}
	result := resolve.Resolve(c.Catalog, root, resolve.DefaultBudget)
	needed := map[string]bool{root.Component: true}
	covered := coveredBy(o, offerings)
	for _, e := range root.Edges {
		needed[e.Component] = true
	}
	for _, locked := range result.Lock.Entries {
		needed[locked.Component] = true
	}
	for component := range needed {
		if seller, sold := sellers[component]; sold && !covered[component] {
			addf("%s depends on %s, but requiredOfferings does not name its Offering %s", root, component, seller)
		}
	}
	for _, ref := range o.Required {
		if component := offerings[ref].Component; component != "" && !needed[component] && result.Closure.OK() {
			addf("requiredOfferings names %s, but %s does not depend on its component %s", ref, root, component)
		}
	}
}

// coveredBy returns the components of o and of the Offerings that it requires.
func coveredBy(o Offering, offerings map[catalog.Ref]Offering) map[string]bool {
	covered := map[string]bool{}
	seen := map[catalog.Ref]bool{}
	for queue := []catalog.Ref{o.Ref}; len(queue) > 0; queue = queue[1:] {
		if ref := queue[0]; !seen[ref] {
			seen[ref] = true
			covered[offerings[ref].Component] = true
			queue = append(queue, offerings[ref].Required...)
		}
	}
	return covered
}
