package bench

import (
	"fmt"
	"strings"
)

// A Curve is a value measured at ascending sizes.
type Curve struct {
	Label string `json:"label,omitempty"` // If set, the curve is a row of the [SizingTable].

	Unit   string  `json:"unit"`
	Of     string  `json:"of"` // What N counts, such as "rows".
	Points []Point `json:"points"`
}

// A Point is the value measured at size N.
type Point struct {
	N     int     `json:"n"`
	Value float64 `json:"value"`
}

// LinearGrowth compares the cost per item at the two largest sizes. The ratio is 1
// for linear growth, and 10 for quadratic growth if the sizes differ tenfold. The curve must not be empty.
func (c Curve) LinearGrowth() Measurement {
	last := c.Points[len(c.Points)-1]
	before := c.Points[max(len(c.Points)-2, 0)]
	return Measurement{
		Value: last.Value / float64(last.N), Baseline: before.Value / float64(before.N), Unit: c.Unit + " each",
		Notes: []string{c.String()}, Curve: &c,
	}
}

// String formats the curve on one line.
func (c Curve) String() string {
	points := make([]string, 0, len(c.Points))
	for _, p := range c.Points {
		points = append(points, fmt.Sprintf("%d in %s %s", p.N, formatNumber(p.Value), c.Unit))
	}
	return c.Of + ": " + strings.Join(points, "; ")
}
