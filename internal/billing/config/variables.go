// Package config reads the environment variables that configure the jobs, so that
// all jobs share the same names, defaults and validation.
//
// Errors are accumulated, so users can fix them all at once. An error names the
// variable and its value, unless the value may contain a password.
package config

import (
	"errors"
	"fmt"
	"strconv"
	"time"
)

// Variables reads environment variables and accumulates validation errors. An empty
// variable counts as unset.
type Variables struct {
	getenv   func(string) string
	errs     []error
	warnings []string
}

// New returns Variables that read through getenv, trimmed by [Trimmed].
func New(getenv func(string) string) *Variables { return &Variables{getenv: Trimmed(getenv)} }

// Err returns the errors of all variables read so far, one per line.
func (v *Variables) Err() error { return errors.Join(v.errs...) }

// Warnings returns log messages about invalid values that were replaced by defaults.
func (v *Variables) Warnings() []string { return v.warnings }

func (v *Variables) errorf(name, format string, args ...any) {
	v.errs = append(v.errs, fmt.Errorf("environment variable %s "+format, append([]any{name}, args...)...))
}

// Required returns a value and records an error if it is unset. It is safe for
// secrets.
func (v *Variables) Required(name string) string {
	value := v.getenv(name)
	if value == "" {
		v.errorf(name, "must be set")
	}
	return value
}

// Text returns a value, or fallback if it is unset.
func (v *Variables) Text(name, fallback string) string {
	if value := v.getenv(name); value != "" {
		return value
	}
	return fallback
}

// Choice returns a value that must be fallback or other.
func (v *Variables) Choice(name, fallback, other string) string {
	value := v.Text(name, fallback)
	if value != fallback && value != other {
		v.errorf(name, "must be %q or %q, not %q", fallback, other, value)
	}
	return value
}

// Int returns an integer of at least minimum. The unit appears in the error.
func (v *Variables) Int(name, unit string, minimum, fallback int64) int64 {
	value := v.getenv(name)
	if value == "" {
		return fallback
	}
	n, err := strconv.ParseInt(value, 10, 64)
	if err != nil || n < minimum {
		v.errorf(name, "must be a number of %s of at least %d, not %q", unit, minimum, value)
		return fallback
	}
	return n
}

// hours returns a lookback in hours.
func (v *Variables) hours(name string, fallback int) int {
	const maximum = 24 * 366 // One year, which exceeds usual metrics retention.
	value := v.Text(name, strconv.Itoa(fallback))
	n, err := strconv.Atoi(value)
	if err != nil || n < 0 || n > maximum {
		v.errorf(name, "must be a number of hours from 0 to %d, not %q", maximum, value)
		return fallback
	}
	return n
}

// Duration returns a non-negative duration.
func (v *Variables) Duration(name string, fallback time.Duration) time.Duration {
	value := v.Text(name, fallback.String())
	d, err := time.ParseDuration(value)
	if err != nil || d < 0 {
		v.errorf(name, "must be a duration such as 10m, not %q", value)
		return fallback
	}
	return d
}

// DurationInRange returns the text of a duration from minimum to maximum. The error
// describes that range with expected.
func (v *Variables) DurationInRange(name, fallback, expected string, minimum, maximum time.Duration) string {
	value := v.Text(name, fallback)
	if d, err := time.ParseDuration(value); err != nil || d < minimum || d > maximum {
		v.errorf(name, "must be %s, not %q", expected, value)
		return fallback
	}
	return value
}

// Timeout returns a positive duration. An invalid value is not an error: it adds a
// note and returns fallback.
func (v *Variables) Timeout(name string, fallback time.Duration) time.Duration {
	value := v.getenv(name)
	if value == "" {
		return fallback
	}
	d, err := time.ParseDuration(value)
	if err != nil || d <= 0 {
		v.warnings = append(v.warnings, fmt.Sprintf("%s is %q, which is not a positive duration; using %s", name, value, fallback))
		return fallback
	}
	return d
}
