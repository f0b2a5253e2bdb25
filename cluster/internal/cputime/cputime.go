// Package cputime attributes the CPU time of child processes to the operation that
// uses them. The kernel keeps one total per parent, which mixes concurrent test cases.
package cputime

import (
	"context"
	"os/exec"
	"sync"
	"time"
)

type key struct{}

// A Meter sums the CPU time of the processes that were added through its context.
type Meter struct {
	mu       sync.Mutex
	readings []func() time.Duration
}

// WithMeter returns a context with a new meter.
func WithMeter(ctx context.Context) (context.Context, *Meter) {
	m := &Meter{}
	return context.WithValue(ctx, key{}, m), m
}

// Add counts the CPU time that a process uses from now on, if ctx has a meter. used
// returns the process's total.
func Add(ctx context.Context, used func() time.Duration) {
	m, ok := ctx.Value(key{}).(*Meter)
	if !ok {
		return
	}
	before := used()
	m.mu.Lock()
	defer m.mu.Unlock()
	m.readings = append(m.readings, func() time.Duration { return used() - before })
}

// AddCommand is like Add for a command that has not started.
func AddCommand(ctx context.Context, cmd *exec.Cmd) {
	Add(ctx, func() time.Duration { return Of(cmd) })
}

// Of returns the user and system time of a command and the children that it waited
// for. It is zero until Wait returns, and must not be called concurrently with Wait.
func Of(cmd *exec.Cmd) time.Duration {
	if cmd.ProcessState == nil {
		return 0
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}

// Total returns the CPU time so far. Call it after all added commands have ended.
func (m *Meter) Total() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	var total time.Duration
	for _, read := range m.readings {
		total += read()
	}
	return total
}
