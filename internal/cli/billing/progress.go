package billing

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/term"

	"github.com/provider-finops/provider-finops/internal/cli/plugin"
)

// spinnerInterval also delays the first frame, so quick commands show none.
const spinnerInterval = 250 * time.Millisecond

// A spinner redraws one line of a terminal until it is stopped.
type spinner struct {
	text       atomic.Value
	stop, done chan struct{}
}

// progress shows or replaces a status line if stderr is a terminal. Printing a
// result, a warning or an error removes it.
func (o *options) progress(text string) {
	switch {
	case o.spinner != nil:
		o.spinner.text.Store(text)
	case isTerminal(o.Stderr):
		o.spinner = startSpinner(o.Stderr, text, time.Tick(spinnerInterval))
	}
}

func (o *options) stopProgress() {
	if o.spinner != nil {
		close(o.spinner.stop)
		<-o.spinner.done
		o.spinner = nil
	}
}

func startSpinner(w io.Writer, text string, ticks <-chan time.Time) *spinner {
	s := &spinner{stop: make(chan struct{}), done: make(chan struct{})}
	s.text.Store(text)
	go func() {
		defer close(s.done)
		width := 0
		for frame := 1; ; frame++ {
			select {
			case <-s.stop:
				if width > 0 {
					fmt.Fprintf(w, "\r%s\r", strings.Repeat(" ", width))
				}
				return
			case <-ticks:
				elapsed := (time.Duration(frame) * spinnerInterval).Truncate(time.Second)
				line := plugin.Printable(fmt.Sprintf("%c %s (%s)", `|/-\`[frame%4], s.text.Load(), elapsed))
				width = max(width, len(line))
				fmt.Fprintf(w, "\r%-*s", width, line)
			}
		}
	}()
	return s
}

func isTerminal(w io.Writer) bool {
	file, ok := w.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
}
