package images

import (
	"cmp"
	"regexp"
	"slices"
)

// Redirect returns the location of the declared image that a reference names, or else the
// reference itself.
func (s Set) Redirect(reference string, all []Use) string {
	if d, err := s.Match(reference, all); err == nil && !d.Missing {
		return d.Location()
	}
	return reference
}

// A Rule replaces an image in Flux's post-renderer.
type Rule struct{ Name, Location string }

// Rules returns the rules that redirect the uses of a chart, in the order to apply them,
// and sets Pulls. hooks is true if a hook would not pull from the mirror without them.
func (s Set) Rules(uses []Use) (rules []Rule, hooks bool) {
	current := map[string]string{}
	wanted := map[string]string{}
	var names []string
	for _, u := range uses {
		current[u.Image] = u.Image
		wanted[u.Image] = s.Redirect(u.Image, uses)
		if !u.Fixed && wanted[u.Image] != u.Image {
			names = append(names, u.Image)
		}
	}
	// Kustomize reads a name as a pattern that also matches with an added tag or digest.
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(cmp.Compare(len(b), len(a)), cmp.Compare(a, b)) })
	for _, name := range slices.Compact(names) {
		pattern, err := regexp.Compile("^" + name + `(:[-\w.{}]*)?(@sha256:[-\w.{}]*)?$`)
		if err != nil || !pattern.MatchString(name) || slices.ContainsFunc(uses, func(u Use) bool {
			return pattern.MatchString(current[u.Image]) && wanted[u.Image] != wanted[name]
		}) {
			continue // The rule would replace another image. Verify reports the use.
		}
		rules = append(rules, Rule{name, wanted[name]})
		current[name] = wanted[name]
	}
	for i, u := range uses {
		if d, _ := s.Match(u.Image, uses); u.Fixed || u.Hook && d.Serves(u.Image) {
			continue
		}
		uses[i].Pulls = current[u.Image]
		hooks = hooks || u.Hook && current[u.Image] != u.Image
	}
	return rules, hooks
}
