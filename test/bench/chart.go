package bench

import (
	"fmt"
	"html"
	"io"
	"math"
	"strings"
)

// Colours that are legible on white and in print.
const (
	green = "#2a7f4f"
	red   = "#b3372b"
	blue  = "#2b5d93"
	grey  = "#8a8a8a"
	pale  = "#e6e6e6"
	ink   = "#222222"
)

// Chart layout. Lengths are in pixels.
const (
	chartWidth   = 960
	margin       = 24
	rowHeight    = 22
	labelWidth   = 400
	valueWidth   = 190
	panelHeight  = 210
	panelsPerRow = 3

	// maxBar is the longest bar, as a multiple of the target. Longer bars are clipped
	// and labelled.
	maxBar = 2.0
)

// Chart renders the report as SVG, with a bar per goal relative to its target and
// a panel per curve.
func Chart(w io.Writer, r *Report) error {
	p := &chart{}
	p.text(margin, 30, "start", 18, ink, "provider-finops benchmark results")
	p.text(margin, 50, "start", 11, grey, r.setup())
	y := p.bars(r, 84)
	y = p.curves(r, y+30)
	_, err := fmt.Fprintf(w, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %.0f" width="%d" height="%.0f" font-family="DejaVu Sans, Verdana, sans-serif">`+
		"\n<rect width=\"100%%\" height=\"100%%\" fill=\"white\"/>\n%s</svg>\n", chartWidth, y, chartWidth, y, p.out.String())
	return err
}

type chart struct{ out strings.Builder }

func (p *chart) text(x, y float64, anchor string, size int, colour, text string) {
	fmt.Fprintf(&p.out, `<text x="%.1f" y="%.1f" text-anchor="%s" font-size="%d" fill="%s">%s</text>`+"\n", x, y, anchor, size, colour, html.EscapeString(text))
}

func (p *chart) rect(x, y, width, height float64, colour string) {
	fmt.Fprintf(&p.out, `<rect x="%.1f" y="%.1f" width="%.1f" height="%.1f" fill="%s"/>`+"\n", x, y, max(width, 0), height, colour)
}

func (p *chart) line(x1, y1, x2, y2 float64, colour string, width float64) {
	fmt.Fprintf(&p.out, `<line x1="%.1f" y1="%.1f" x2="%.1f" y2="%.1f" stroke="%s" stroke-width="%.1f"/>`+"\n", x1, y1, x2, y2, colour, width)
}

// budgetUsed normalizes the ratio so that 1 is the target and lower is better, for
// both minimum and maximum targets.
func (r *Result) budgetUsed() float64 {
	switch {
	case r.AtMost && r.Target == 0:
		if r.Ratio == 0 {
			return 0
		}
		return math.Inf(1)
	case r.AtMost:
		return r.Ratio / r.Target
	case r.Ratio == 0:
		return math.Inf(1)
	}
	return r.Target / r.Ratio
}

// bars draws a row per goal and returns the y coordinate below the last.
func (p *chart) bars(r *Report, top float64) float64 {
	const left, full = labelWidth, chartWidth - labelWidth - valueWidth - margin
	goal := float64(left) + full/maxBar
	bottom := top + float64(len(r.Results)*rowHeight)
	p.text(goal, top-8, "middle", 11, ink, "target")
	p.text(left, top-8, "start", 10, grey, "better")
	p.text(left+full, top-8, "end", 10, grey, "worse")
	for i := range r.Results {
		result := &r.Results[i]
		y := top + float64(i*rowHeight)
		colour := red
		if result.Pass {
			colour = green
		}
		p.text(margin, y+15, "start", 11, ink, result.ID)
		p.text(margin+44, y+15, "start", 11, ink, result.Title)
		p.rect(left, y+4, full, rowHeight-8, pale)
		if result.Err != "" {
			p.text(left+6, y+15, "start", 10, red, "could not be measured")
			continue
		}
		used := result.budgetUsed()
		p.rect(left, y+4, full*min(used, maxBar)/maxBar, rowHeight-8, colour)
		if used > maxBar {
			p.text(left+full-4, y+15, "end", 10, "white", "clipped")
		}
		p.text(left+full+8, y+15, "start", 11, colour, fmt.Sprintf("%s (%s) %s", formatNumber(result.Ratio), result.bound(), result.verdict()))
	}
	p.line(goal, top-4, goal, bottom, ink, 1.5)
	return bottom
}

// curves draws a panel per curve and returns the y coordinate below the last.
func (p *chart) curves(r *Report, top float64) float64 {
	const width = (chartWidth - 2*margin) / panelsPerRow
	p.text(margin, top, "start", 11, grey, "Scaling, on logarithmic axes. The dashed line shows linear growth.")
	top += 16
	n := 0
	for i := range r.Results {
		c := r.Results[i].Measurement.Curve
		if c == nil {
			continue
		}
		x := float64(margin + n%panelsPerRow*width)
		y := top + float64(n/panelsPerRow*panelHeight)
		p.curve(&r.Results[i], c, x, y, width-16, panelHeight-20)
		n++
	}
	return top + float64((n+panelsPerRow-1)/panelsPerRow*panelHeight)
}

// curve draws one log-log panel.
func (p *chart) curve(r *Result, c *Curve, x, y, width, height float64) {
	p.text(x, y+12, "start", 12, ink, r.ID+" "+r.Title)
	p.text(x, y+27, "start", 10, grey, c.Unit+" by number of "+c.Of)
	left := x + 44
	right := x + width - 10
	top := y + 40
	bottom := y + height - 22
	xAxis := &axis{low: math.Inf(1), high: math.Inf(-1), from: left, to: right}
	yAxis := &axis{low: math.Inf(1), high: math.Inf(-1), from: bottom, to: top}
	for _, point := range c.Points {
		xAxis.include(float64(point.N))
		yAxis.include(point.Value)
	}
	xAxis.widen()
	yAxis.widen()
	for v := xAxis.low; v <= xAxis.high*1.01; v *= 10 {
		p.line(xAxis.at(v), top, xAxis.at(v), bottom, pale, 1)
		p.text(xAxis.at(v), bottom+14, "middle", 10, grey, formatNumber(v))
	}
	for v := yAxis.low; v <= yAxis.high*1.01; v *= 10 {
		p.line(left, yAxis.at(v), right, yAxis.at(v), pale, 1)
		p.text(left-4, yAxis.at(v)+4, "end", 10, grey, formatNumber(v))
	}
	last := c.Points[len(c.Points)-1]
	p.linearReference(last, xAxis, yAxis)
	for i, point := range c.Points {
		px := xAxis.at(float64(point.N))
		py := yAxis.at(point.Value)
		if i > 0 {
			before := c.Points[i-1]
			p.line(xAxis.at(float64(before.N)), yAxis.at(before.Value), px, py, blue, 2)
		}
		fmt.Fprintf(&p.out, `<circle cx="%.1f" cy="%.1f" r="3" fill="%s"/>`+"\n", px, py, blue)
	}
	p.text(xAxis.at(float64(last.N)), yAxis.at(last.Value)-7, "end", 10, blue, formatNumber(last.Value)+" "+c.Unit)
}

// linearReference draws linear growth through the last point, clipped to the
// panel.
func (p *chart) linearReference(last Point, xAxis, yAxis *axis) {
	perItem := last.Value / float64(last.N)
	from := max(xAxis.low, yAxis.low/perItem)
	fmt.Fprintf(&p.out, `<line x1="%.1f" y1="%.1f" x2="%.1f" y2="%.1f" stroke="%s" stroke-dasharray="4 3"/>`+"\n",
		xAxis.at(from), yAxis.at(from*perItem), xAxis.at(float64(last.N)), yAxis.at(last.Value), grey)
}

// An axis maps values in [low, high] logarithmically to pixels in [from, to].
type axis struct{ low, high, from, to float64 }

func (a *axis) include(v float64) {
	v = max(v, 1e-9) // The logarithm of zero is undefined.
	a.low = min(a.low, v)
	a.high = max(a.high, v)
}

// widen rounds the range outwards to powers of ten.
func (a *axis) widen() {
	a.low = math.Pow(10, math.Floor(math.Log10(a.low)))
	a.high = math.Pow(10, math.Ceil(math.Log10(a.high)))
	if a.high <= a.low {
		a.high = a.low * 10
	}
}

func (a *axis) at(v float64) float64 {
	return a.from + (a.to-a.from)*math.Log10(max(v, 1e-9)/a.low)/math.Log10(a.high/a.low)
}
