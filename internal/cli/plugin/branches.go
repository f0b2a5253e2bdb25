package plugin

import (
	"fmt"
	"strings"
)

// maxIndent limits the width of a tree. Deeper rows show their depth as a number.
const maxIndent = 12

// Branches returns the lines to draw before each of n rows of a depth-first tree.
func Branches(n int, depthOf func(row int) int) []string {
	prefixes := make([]string, n)
	var continues [maxIndent + 1]bool // Whether a later sibling exists at a depth.
	for row := n - 1; row >= 0; row-- {
		depth := min(depthOf(row), maxIndent)
		var prefix strings.Builder
		for level := 1; level <= depth; level++ {
			switch {
			case level < depth && continues[level]:
				prefix.WriteString("│  ")
			case level < depth:
				prefix.WriteString("   ")
			case continues[level]:
				prefix.WriteString("├─ ")
			default:
				prefix.WriteString("└─ ")
			}
		}
		if depthOf(row) > maxIndent {
			fmt.Fprintf(&prefix, "[%d] ", depthOf(row))
		}
		prefixes[row] = prefix.String()
		continues[depth] = true
		clear(continues[depth+1:])
	}
	return prefixes
}
