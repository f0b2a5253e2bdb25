package billing

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"

	"github.com/provider-finops/provider-finops/test/bench"
)

const browserDir = "test/ui/_browser"

// pageDuration times the overview in the month's last hour, when it has a forecast and a comparison
// with the previous month. A note has the time after the month.
func pageDuration(ctx context.Context, f *fixture) (bench.Measurement, error) {
	baseline, err := f.sumsBaseline(ctx)
	if err != nil {
		return bench.Measurement{}, err
	}
	if _, err := inBrowserDir(ctx, "npm", "ls").Output(); err != nil {
		if out, err := inBrowserDir(ctx, "npm", "ci").CombinedOutput(); err != nil {
			return bench.Measurement{}, fmt.Errorf("cannot install the browser driver: %w\n%s", err, out)
		}
	}
	running, err := f.fasterLoad(ctx, monthStart.AddDate(0, 1, 0).Add(-time.Hour/2))
	if err != nil {
		return bench.Measurement{}, err
	}
	ended, err := f.fasterLoad(ctx, afterMonth)
	note := fmt.Sprintf("the overview of a past month took %.2f s, a ratio of %.2f", ended, ended/baseline.Seconds())
	return bench.Measurement{Value: running, Baseline: baseline.Seconds(), Unit: "s", Notes: []string{note}}, err
}

// fasterLoad returns the faster of two results of loadPage.
func (f *fixture) fasterLoad(ctx context.Context, now time.Time) (float64, error) {
	first, err := f.loadPage(ctx, now)
	if err != nil {
		return 0, err
	}
	second, err := f.loadPage(ctx, now)
	if err != nil {
		return 0, err
	}
	return min(first, second), nil
}

func inBrowserDir(ctx context.Context, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = browserDir
	return cmd
}

// loadPage returns the seconds until the overview is drawn. The plugin and the browser
// are new, so that nothing is cached.
func (f *fixture) loadPage(ctx context.Context, now time.Time) (float64, error) {
	chromium, err := exec.LookPath(cmp.Or(os.Getenv("CHROMIUM"), "chromium"))
	if err != nil {
		return 0, fmt.Errorf("install Chromium, or set CHROMIUM to its path: %w", err)
	}
	url, stop, err := f.serveUI(ctx, now)
	if err != nil {
		return 0, err
	}
	defer stop()
	node := inBrowserDir(ctx, "node", "bench.js", url+"#period="+month)
	node.Env = append(os.Environ(), "CHROMIUM="+chromium)
	node.Stderr = f.Env.Progress
	out, err := node.Output()
	if err != nil {
		return 0, fmt.Errorf("cannot draw the page: %w", err)
	}
	var page struct {
		Seconds float64 `json:"seconds"`
		Total   string  `json:"total"`
	}
	if err := json.Unmarshal(out, &page); err != nil {
		return 0, err
	}
	if want := fmt.Sprintf("%d.%06d EUR", f.total/1e6, f.total%1e6); page.Total != want {
		return 0, fmt.Errorf("the page shows a total of %s, but SQL gives %s", page.Total, want)
	}
	return page.Seconds, nil
}

// serveUI runs "kubectl finops ui" until stop is called.
func (f *fixture) serveUI(ctx context.Context, now time.Time) (url string, stop func(), err error) {
	ctx, cancel := context.WithCancel(ctx)
	reader, writer := io.Pipe()
	exited := make(chan error, 1)
	go func() {
		_, err := f.runAt(ctx, now, writer, "ui")
		exited <- errors.Join(err, writer.Close())
	}()
	lines := bufio.NewScanner(reader)
	if !lines.Scan() {
		cancel()
		return "", nil, errors.Join(errors.New("the plugin printed no URL"), <-exited)
	}
	return lines.Text(), func() {
		cancel()
		<-exited // The error reports the signal.
	}, nil
}
