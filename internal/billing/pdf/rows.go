package pdf

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// A length is in hundredths of a point. Integers give the same layout on every processor.
type length int

const (
	pt length = 100

	pageWidth, pageHeight length = 59528, 84189 // A4.

	margin     = 50 * pt
	bodyWidth  = pageWidth - 2*margin
	bodyHeight = pageHeight - 2*margin

	hairline, heavyLine length = 40, 80
)

func (l length) points() float64 { return float64(l) / float64(pt) }

type style struct {
	font string
	size length
	gray int // From 0 for black to 255.
}

func (s style) width(text string) length {
	var sum length
	table := widths()[s.font]
	for _, r := range text {
		sum += table[r]
	}
	return sum * s.size / 1000
}

// wrap breaks text at spaces, and a word that is too long after a slash, hyphen or comma, or else anywhere.
func (s style) wrap(text string, width length) (lines []string) {
	for text = strings.Join(strings.Fields(escaped(text)), " "); text != ""; {
		end := len(text)
		if s.width(text) > width {
			end = s.fitting(text, width)
			if space := strings.LastIndexByte(text[:min(end+1, len(text))], ' '); space > 0 {
				end = space
			} else if mark := strings.LastIndexAny(text[:end], "/-,"); mark > end/2 {
				end = mark + 1
			}
		}
		lines = append(lines, text[:end])
		text = strings.TrimPrefix(text[end:], " ")
	}
	return lines
}

// fitting returns the length in bytes of the longest start of text that fits, at least one character.
func (s style) fitting(text string, width length) int {
	var sum length
	table := widths()[s.font]
	_, first := utf8.DecodeRuneInString(text)
	for i, r := range text {
		sum += table[r]
		if sum*s.size/1000 > width {
			return max(i, first)
		}
	}
	return len(text)
}

// A column is a horizontal range of the body.
type column struct {
	x, width length
	right    bool // Its text is aligned to the right.
}

// A cell is paragraphs in a column.
type cell struct {
	column

	paragraphs []paragraph
}

type paragraph struct {
	style style
	text  string
}

func (c column) with(s style, text string) cell { return cell{c, []paragraph{{s, text}}} }

type placed struct {
	paragraph

	x length
}

// A row is one line of text, a rule or a space. A page can end between any two, so no text is too long.
type row struct {
	texts            []placed
	height, baseline length
	rule             length // The thickness of a rule at its top.
	keep             bool   // It belongs on the page of the next row.
	head             []row  // These precede it if it starts a page.
}

// rowsOf wraps cells that stand side by side. All rows are kept with the next.
func rowsOf(cells ...cell) (rows []row) {
	for _, c := range cells {
		i := 0
		for _, p := range c.paragraphs {
			for _, line := range p.style.wrap(p.text, c.width) {
				if i == len(rows) {
					rows = append(rows, row{keep: true})
				}
				x := c.x
				if c.right {
					x += c.width - p.style.width(line)
				}
				r := &rows[i]
				r.texts = append(r.texts, placed{paragraph{p.style, line}, x})
				r.height = max(r.height, p.style.size*13/10)
				r.baseline = max(r.baseline, p.style.size)
				i++
			}
		}
	}
	return rows
}

// space is kept with the next row, and a page may end after a gap.
func space(height length) []row { return []row{{height: height, keep: true}} }
func gap(height length) []row   { return []row{{height: height}} }

func rule(thickness length) []row { return []row{{height: 3 * pt, rule: thickness, keep: true}} }

// under makes head the one of rows.
func under(head []row, rows ...[]row) []row {
	all := slices.Concat(rows...)
	for i := range all {
		all[i].head = head
	}
	return all
}

func heightOf(rows []row) (sum length) {
	for i := range rows {
		sum += rows[i].height
	}
	return sum
}

// paginate keeps each run of rows on one page, unless it needs more than half of one.
func paginate(rows []row) (pages [][]row) {
	var page []row
	var used length
	for len(rows) > 0 {
		n := 1 + slices.IndexFunc(rows, func(r row) bool { return !r.keep })
		if n == 0 {
			n = len(rows)
		}
		if heightOf(rows[:n]) > bodyHeight/2 {
			n = 1
		}
		run := rows[:n]
		if used+heightOf(run) > bodyHeight {
			pages = append(pages, page)
			page = slices.Clone(run[0].head)
			used = heightOf(page)
		}
		page = append(page, run...)
		used += heightOf(run)
		rows = rows[n:]
	}
	return append(pages, page)
}
