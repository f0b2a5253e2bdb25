package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/provider-finops/provider-finops/cluster/control"
	"github.com/provider-finops/provider-finops/cluster/internal/prometheus"
)

// indefinitely is longer than any test case.
const indefinitely = 24 * time.Hour

var prometheusCommand = command{
	name:    "prometheus",
	args:    "load FILE... | down | slow [DELAY] | up",
	summary: "Load series into the harness's Prometheus, or simulate an outage.",
	details: `It uses the Prometheus in FINOPS_TEST_PROMETHEUS. That is set in a test case with
"prometheus": true in its fixture.json, by "harness attach" after "harness dev
--prometheus", and by "harness with --prometheus". "harness up --prometheus" prints it.

  load  stores the series of each file; - is standard input
  down  closes connections without a response
  slow  delays each request by DELAY, such as 5s; without one, until up or down
  up    ends down and slow

A file has one series per line, with values in the notation of promtool's tests:

  # The first sample: a timestamp, or an offset from the current hour, simulated or real.
  from -1h
  every 1m
  up{job="app"} 1x120
  gpus{namespace="acme", model="a100"} 2x30 stale _x9 4x20
  api_calls_total{namespace="acme"} 0+10x120`,
	define: func(*flag.FlagSet) func(context.Context, []string) error { return runPrometheus },
}

func runPrometheus(ctx context.Context, args []string) error {
	var state prometheus.State
	load := len(args) > 1 && args[0] == "load"
	if !load {
		var err error
		if state, err = parseState(args); err != nil {
			return err
		}
	}
	server := os.Getenv(prometheus.Variable)
	if server == "" {
		return errors.New("there is no Prometheus: " + prometheus.Variable + ` is not set; start one with "harness up --prometheus" or ` +
			`"make dev PROMETHEUS=1", or run this in a test case with "prometheus": true in its fixture.json`)
	}
	if !load {
		return prometheus.SetState(ctx, server, state)
	}
	now, err := simulatedTime(ctx)
	if err != nil {
		return err
	}
	for _, name := range args[1:] {
		summary, err := loadSeries(ctx, server, name, now)
		if err != nil {
			return fmt.Errorf("cannot load %s: %w", name, err)
		}
		fmt.Println(summary)
	}
	return nil
}

func parseState(args []string) (prometheus.State, error) {
	switch {
	case len(args) == 1 && (args[0] == "up" || args[0] == "down"):
		return prometheus.State{Down: args[0] == "down"}, nil
	case len(args) == 1 && args[0] == "slow":
		return prometheus.State{Delay: indefinitely}, nil
	case len(args) == 2 && args[0] == "slow":
		delay, err := time.ParseDuration(args[1])
		if err != nil || delay <= 0 {
			return prometheus.State{}, fmt.Errorf("invalid delay %q: want a positive duration such as 5s", args[1])
		}
		return prometheus.State{Delay: delay}, nil
	default:
		return prometheus.State{}, errors.New("prometheus needs load and a file, down, slow and an optional delay, or up")
	}
}

// simulatedTime returns the real time if no provider runs, as under "harness up".
func simulatedTime(ctx context.Context) (time.Time, error) {
	server := os.Getenv(control.Variable)
	if server == "" {
		return time.Now().UTC(), nil
	}
	text, err := control.ClockOffset(ctx, server)
	if err != nil {
		return time.Time{}, err
	}
	offset, err := time.ParseDuration(text)
	if err != nil {
		return time.Time{}, err
	}
	return time.Now().UTC().Add(offset), nil
}

func loadSeries(ctx context.Context, server, name string, now time.Time) (string, error) {
	read := os.ReadFile
	if name == "-" {
		read = func(string) ([]byte, error) { return io.ReadAll(os.Stdin) }
	}
	text, err := read(name)
	if err != nil {
		return "", err
	}
	return prometheus.Load(ctx, server, bytes.NewReader(text), now)
}
