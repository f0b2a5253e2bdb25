package entry

import (
	"path"
	"regexp"
	"strings"
)

// maxTypos is the number of wrong, missing or extra characters in a near miss.
const maxTypos = 3

var (
	controlLabels = []string{LabelLayer, LabelEntrypoint, LabelClusterWide, LabelVersionConstraint, LabelValuesFor, LabelDeploy}
	// relatedPrefix matches the domains that are easily confused with those of control labels.
	relatedPrefix = regexp.MustCompile(`^(ocm\.software|(solar\.)?opendefense\.cloud|solar|helm)/`)
	separators    = strings.NewReplacer("-", "", "_", "")
)

// intendedLabel returns the control label that name is or resembles most, or "".
func intendedLabel(name string) (intended string) {
	name = strings.ToLower(name)
	fewest := maxTypos + 1
	for _, label := range controlLabels {
		typos := editDistance(name, label)
		last := path.Base(label)
		// Without a prefix, a single word such as "layer" may well be the author's own label.
		related := relatedPrefix.MatchString(name) || !strings.Contains(name, "/") && strings.Contains(last, "-")
		if related && separators.Replace(path.Base(name)) == separators.Replace(last) {
			typos = min(typos, maxTypos)
		}
		if typos < fewest {
			intended = label
			fewest = typos
		}
	}
	return intended
}

// editDistance returns the Levenshtein distance of two strings, or any number above
// maxTypos if it is greater.
func editDistance(a, b string) int {
	if difference := max(len(a)-len(b), len(b)-len(a)); difference > maxTypos {
		return difference
	}
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0]++
		for j := range len(b) {
			if a[i] != b[j] {
				diagonal++
			}
			above := row[j+1]
			row[j+1] = min(diagonal, row[j]+1, above+1)
			diagonal = above
		}
	}
	return row[len(b)]
}
