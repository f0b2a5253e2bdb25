package images

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/gate"
)

// A Fault is a reason why a cluster may not pull what the author named from its mirror.
type Fault struct {
	gate.Finding

	// Images are the references by which an exception can name it.
	Images []string
}

// chartVersionPattern matches a version with Flux's build metadata, also with "_" for the "+".
var chartVersionPattern = regexp.MustCompile(`\d+\.\d+\.\d+[-\w.]*[+_][0-9a-f]{12}\b`)

// Verify returns the faults of a report, and its warnings with those that it adds.
func (s Set) Verify(r Report) (faults []Fault, warnings []string) {
	r.Warnings = slices.Clone(r.Warnings)
	if r.Error != "" {
		faults = append(faults, Fault{Finding: gate.Finding{Reason: gate.ImagesUnchecked, Message: "cannot check the images: " + r.Error}})
	}
	for _, u := range r.Uses {
		d, err := s.Match(u.Image, r.Uses)
		f := Fault{Images: []string{u.Image}}
		switch {
		case err != nil && chartVersionPattern.MatchString(u.Image):
			f.Reason = gate.ImageNotDeclared
			f.Message = "has the digest that Flux appends to .Chart.Version; use .Chart.AppVersion in the chart, or set the tag with values"
		case err != nil:
			f.Reason = gate.ImageNotDeclared
			f.Message = err.Error()
		case d.Missing:
			f.Reason = gate.ArtifactMissing
			f.Message = fmt.Sprintf("(resource %s) is in no Registry that is bound to the Target; transfer it", d.Resource)
			f.Images = append(f.Images, d.Name())
		case d.Serves(u.Pulls):
			continue
		default:
			f.Reason = gate.ImageNotRedirected
			f.Message = fmt.Sprintf("is not redirected to %s; set it with a values template or spec.values", d.Location())
		}
		f.Message = u.String() + " " + f.Message
		if u.Optional {
			r.Warnf("on a cluster with the optional APIs of the chart, %s", f.Message)
		} else if !slices.ContainsFunc(faults, func(other Fault) bool { return other.Message == f.Message }) {
			faults = append(faults, f)
		}
	}
	return faults, r.Warnings
}

func (u Use) String() string { return fmt.Sprintf("%s, %s: image %q", u.Object, u.Container, u.Image) }

// Exceptions name images that need no check: a reference, a repository with any tag, or a
// prefix that ends in "*". Only "*" itself covers a chart that cannot be checked.
type Exceptions []string

// Cover reports whether an exception applies to a fault.
func (e Exceptions) Cover(f Fault) bool {
	return slices.ContainsFunc(e, func(pattern string) bool {
		return pattern == "*" || slices.ContainsFunc(f.Images, func(reference string) bool { return covers(pattern, reference) })
	})
}

// Remaining returns the faults that no exception covers.
func (e Exceptions) Remaining(faults []Fault) []Fault {
	return slices.DeleteFunc(slices.Clone(faults), e.Cover)
}

func covers(pattern, reference string) bool {
	image, invalid := parse(reference)
	if prefix, ok := strings.CutSuffix(pattern, "*"); ok {
		return strings.HasPrefix(reference, prefix) || invalid == nil && strings.HasPrefix(image.Host+"/"+image.Repository+":"+image.Tag, prefix)
	}
	want, err := parse(pattern)
	if err != nil || invalid != nil {
		return pattern == reference
	}
	return want.Host == image.Host && want.Repository == image.Repository &&
		(want.Tag == "" || want.Tag == image.Tag) && (want.Digest == "" || want.Digest == image.Digest)
}
