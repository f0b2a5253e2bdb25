package demo

import (
	"fmt"
	"io"
	"strings"
	"time"
)

// A printer formats the demo's headings, commands and output. Only headings and
// summaries are printed unless it is verbose.
type printer struct {
	out     io.Writer
	details io.Writer // Discards unless verbose.
	began   time.Time
	step    int
}

func newPrinter(out io.Writer, verbose bool) *printer {
	p := &printer{out: out, details: io.Discard, began: time.Now()}
	if verbose {
		p.details = out
	}
	return p
}

// heading starts the next numbered step.
func (s *printer) heading(title string) {
	s.step++
	s.blank()
	_, _ = fmt.Fprintf(s.out, "== %d. %s  [%s]\n", s.step, title, time.Since(s.began).Round(100*time.Millisecond))
}

// summarizef prints the result of a step.
func (s *printer) summarizef(format string, args ...any) {
	_, _ = fmt.Fprintf(s.out, "   "+format+"\n", args...)
}

func (s *printer) blank() { _, _ = fmt.Fprintln(s.details) }

func (s *printer) printf(format string, args ...any) {
	_, _ = fmt.Fprintf(s.details, "   "+format+"\n", args...)
}

// command prints a command after a shell prompt.
func (s *printer) command(command string) {
	_, _ = fmt.Fprintf(s.details, "\n   $ %s\n", strings.ReplaceAll(command, "\n", "\n     "))
}

func (s *printer) output(text string) {
	if strings.TrimSpace(text) == "" {
		return
	}
	for line := range strings.Lines(strings.TrimRight(text, "\n") + "\n") {
		_, _ = fmt.Fprintln(s.details, strings.TrimRight("     "+line, " \n"))
	}
}
