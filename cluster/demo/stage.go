package demo

import (
	"fmt"
	"io"
	"strings"
	"time"
)

// A printer is where the demo speaks: what it does, what a user would type, and
// what that prints.
type printer struct {
	out   io.Writer
	began time.Time
	step  int
}

func newPrinter(out io.Writer) *printer { return &printer{out: out, began: time.Now()} }

// heading begins a chapter.
func (s *printer) heading(title string) {
	s.step++
	_, _ = fmt.Fprintf(s.out, "\n== %d. %s  [%s]\n", s.step, title, time.Since(s.began).Round(100*time.Millisecond))
}

// blank parts two thoughts of a chapter.
func (s *printer) blank() { _, _ = fmt.Fprintln(s.out) }

func (s *printer) printf(format string, args ...any) {
	_, _ = fmt.Fprintf(s.out, "   "+format+"\n", args...)
}

// command shows a command, as the user would type it.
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
