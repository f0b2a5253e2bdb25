package lint

import (
	"regexp"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/resolve"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
	"github.com/provider-finops/provider-finops/internal/core/catalog/version"
)

var (
	prereleasePattern = regexp.MustCompile(`[\dxX*]-\w`)
	plainBoundPattern = regexp.MustCompile(`(?:^|[^=])(<\s*v?[\d.]+)(?:[\s,]|$)`)
	// Only a range without an upper bound accepts this version.
	farFuture, _ = version.Parse("999999999999999999.0.0")
)

// checkEdge applies the rules about one direct dependency.
func (c *checker) checkEdge(e snapshot.Edge) {
	if e.Err != nil {
		c.addf(InvalidRequirement, e.From, "%v", e.Err)
		return
	}
	if e.Component == e.From.Component {
		c.addf(SelfReference, e.From, "dependency %q refers to the component itself", e.Name)
		return
	}
	c.checkRequirement(e)
	listing := c.Catalog.List(e.From.Ref.Namespace, e.Component)
	best := highest(listing, e)
	switch {
	case best == nil && e.From.DeclaredCycle() == nil:
		// The resolver stops at its first failure. Resolving the edge alone reports each.
		alone := *e.From
		alone.Edges = []snapshot.Edge{e}
		c.addVerdict(e.From, resolve.Resolve(c.Catalog, &alone, resolve.DefaultBudget).Direct)
	case best == nil || isInfrastructure(best):
	case e.ClusterWide:
		c.addf(LayerMismatch, e.From, "dependency %q is cluster-wide, but %s is in the application layer", e.Name, best)
	case isInfrastructure(e.From):
		c.addf(LayerMismatch, e.From, "an infrastructure component depends on the application %s", best)
	}
	if best != nil && c.Source && !c.Partial && e.ReferencedVersion != "" && find(listing, e.ReferencedVersion) == nil {
		c.addf(MissingDependency, e.From, "the referenced version %s:%s does not exist, so a recursive transfer fails", e.Component, e.ReferencedVersion)
	}
}

func (c *checker) checkRequirement(e snapshot.Edge) {
	if referenced, err := version.Parse(e.ReferencedVersion); err == nil && !e.Parsed.Matches(referenced) {
		c.addf(OutsideConstraint, e.From, "dependency %q: the referenced version %s does not satisfy %s", e.Name, referenced, e.Parsed)
	}
	for alternative := range strings.SplitSeq(e.Requirement, "||") {
		if bound := plainBoundPattern.FindStringSubmatch(alternative); bound != nil && prereleasePattern.MatchString(alternative) {
			c.addf(PrereleaseBound, e.From, "dependency %q: %s accepts prereleases of its upper bound; write %s-0", e.Name, e.Parsed, bound[1])
		}
	}
	if e.ClusterWide && e.Parsed.Matches(farFuture) {
		c.addf(UnboundedRange, e.From, "dependency %q: %s has no upper bound, so any major version is installed cluster-wide", e.Name, e.Parsed)
	}
}

// highest returns the version that an edge would get on its own, or nil.
func highest(listing snapshot.Listing, e snapshot.Edge) *snapshot.Item {
	for _, item := range listing.Candidates {
		if e.Parsed.Matches(item.Version) {
			return item
		}
	}
	return nil
}
