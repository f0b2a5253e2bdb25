package control

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// timeout allows for several collector runs or a restart on a busy host.
const timeout = 10 * time.Minute

// MoveTime sets the simulated time, restarts the controller and returns the new
// time. See ParseMove for the format.
func MoveTime(ctx context.Context, server, to string) (string, error) {
	return post(ctx, server, "/time", url.Values{"to": {to}})
}

// ClockOffset returns the simulated time minus the real time, as a Go duration.
func ClockOffset(ctx context.Context, server string) (string, error) {
	return post(ctx, server, "/clock-offset", url.Values{})
}

// Configure restarts the controller with flags and environment variables that
// extend or override its defaults.
func Configure(ctx context.Context, server string, settings []string) error {
	_, err := post(ctx, server, "/controller", url.Values{"setting": settings})
	return err
}

// RunCostJob runs a CostJob as if scheduled at hour. Zero means the current hour.
func RunCostJob(ctx context.Context, server, namespace, name string, hour time.Time) error {
	form := url.Values{"namespace": {namespace}, "name": {name}}
	if !hour.IsZero() {
		form.Set("hour", hour.Format(time.RFC3339))
	}
	_, err := post(ctx, server, "/costjob", form)
	return err
}

// RunJob runs a Job's pod in place of a kubelet.
func RunJob(ctx context.Context, server, namespace, name string) error {
	_, err := post(ctx, server, "/job", url.Values{"namespace": {namespace}, "name": {name}})
	return err
}

// NextHour advances the simulated time to the next full hour, runs every CostJob
// and returns a one-line summary.
func NextHour(ctx context.Context, server string) (string, error) {
	return post(ctx, server, "/next-hour", url.Values{})
}

// SwitchFunction restarts (FunctionUp) or stops (FunctionDown) a composition function.
func SwitchFunction(ctx context.Context, server, name, state string) error {
	_, err := post(ctx, server, "/function", url.Values{"name": {name}, "state": {state}})
	return err
}

func post(ctx context.Context, server, path string, form url.Values) (string, error) {
	if server == "" {
		return "", fmt.Errorf("cannot reach the harness: %s is not set; run this in a test step, or attach to a cluster such as \"make demo KEEP=1\"", Variable)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, server+path, strings.NewReader(form.Encode()))
	if err != nil {
		return "", fmt.Errorf("cannot create the control request: %w", err)
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", fmt.Errorf("cannot reach the harness (is it still running?): %w", err)
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return "", errors.New(strings.TrimSpace(string(text)))
	}
	return string(text), err
}
