package demo

import (
	"fmt"
	"io"
	"strings"
	"time"
)

// A printer formats the demo's headings, commands and output.
type printer struct {
	out   io.Writer
	began time.Time
	step  int
}

func newPrinter(out io.Writer) *printer { return &printer{out: out, began: time.Now()} }

// heading starts the next numbered step.
func (s *printer) heading(title string) {
	s.step++
	_, _ = fmt.Fprintf(s.out, "\n== %d. %s  [%s]\n", s.step, title, time.Since(s.began).Round(100*time.Millisecond))
}

func (s *printer) blank() { _, _ = fmt.Fprintln(s.out) }

func (s *printer) printf(format string, args ...any) {
	_, _ = fmt.Fprintf(s.out, "   "+format+"\n", args...)
}

// command prints a command after a shell prompt.
func (s *printer) command(command string) {
	_, _ = fmt.Fprintf(s.out, "\n   $ %s\n", strings.ReplaceAll(command, "\n", "\n     "))
}

func (s *printer) output(text string) {
	if strings.TrimSpace(text) == "" {
		return
	}
	for line := range strings.Lines(strings.TrimRight(text, "\n") + "\n") {
		_, _ = fmt.Fprint(s.out, "     "+line)
	}
}
