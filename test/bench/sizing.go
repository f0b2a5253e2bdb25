package bench

import (
	"fmt"
	"strconv"
	"strings"
)

// SizingTable formats the labelled curves of a report as a Markdown table with one column
// per size. The curves must have the same sizes. It returns "" if there are none.
func SizingTable(r *Report) string {
	var header, rows strings.Builder
	for i := range r.Results {
		m := &r.Results[i].Measurement
		if m.Curve == nil || m.Curve.Label == "" {
			continue
		}
		if header.Len() == 0 {
			header.WriteString("| " + m.Curve.Of + " |")
			for _, p := range m.Curve.Points {
				header.WriteString(" " + thousands(p.N) + " |")
			}
			header.WriteString("\n|---|" + strings.Repeat("---:|", len(m.Curve.Points)) + "\n")
		}
		for _, c := range append([]Curve{*m.Curve}, m.Related...) {
			fmt.Fprintf(&rows, "| %s (%s) |", c.Label, r.Results[i].ID)
			for _, p := range c.Points {
				fmt.Fprintf(&rows, " %s %s |", formatNumber(p.Value), c.Unit)
			}
			rows.WriteString("\n")
		}
	}
	return header.String() + rows.String()
}

// thousands formats a non-negative number with commas.
func thousands(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", thousands(n/1000), n%1000)
}
