package prometheus

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf16"
	"unicode/utf8"
)

// Limits of one series file.
const (
	maxFileBytes = 16 << 20
	maxSamples   = 2_000_000 // Including omitted ones.
)

// Prometheus accepts samples up to 100 years before the newest.
var (
	earliest = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	latest   = time.Date(2099, 1, 1, 0, 0, 0, 0, time.UTC)
)

const (
	example = `gpus{namespace="acme"} 2x60`
	number  = `(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?`
)

var (
	namePattern  = regexp.MustCompile(`^([a-zA-Z_:][a-zA-Z0-9_:]*)(\s*\{|\s|$)`)
	labelPattern = regexp.MustCompile(`^\s*([a-zA-Z_][a-zA-Z0-9_]*)\s*=\s*("(?:[^"\\]|\\.)*"|'[^'\\]*')\s*(,|\})`)
	valuePattern = regexp.MustCompile(`^(_|NaN|[-+]?Inf|[-+]?` + number + `)(?:([-+]` + number + `)?x(\d+))?$`)
)

// A parser holds the settings that apply to the next line.
type parser struct {
	hour, from time.Time
	every      time.Duration
	count      int // Samples so far, including omitted ones.
}

// parse reads a series file, which docs/development/testing.md describes. It
// returns at least one series.
func parse(file []byte, now time.Time) ([]series, error) {
	if len(file) > maxFileBytes {
		return nil, fmt.Errorf("the file is larger than %d MiB: split it", maxFileBytes>>20)
	}
	hour := now.Truncate(time.Hour)
	p := parser{hour: hour, from: hour, every: time.Minute}
	var all []series
	for i, line := range strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(decode(file)), "\n") {
		s, err := p.line(strings.TrimSpace(line))
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", i+1, err)
		}
		s.line = i + 1
		if len(s.samples) > 0 {
			all = append(all, s)
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("the file has no samples: write a line such as %s", example)
	}
	return all, nil
}

// decode removes a byte order mark, and converts the UTF-16 that PowerShell writes.
func decode(file []byte) string {
	var order binary.ByteOrder
	switch {
	case bytes.HasPrefix(file, []byte{0xff, 0xfe}):
		order = binary.LittleEndian
	case bytes.HasPrefix(file, []byte{0xfe, 0xff}):
		order = binary.BigEndian
	default:
		return strings.TrimPrefix(string(file), "\ufeff")
	}
	var units []uint16
	for i := 2; i+1 < len(file); i += 2 {
		units = append(units, order.Uint16(file[i:]))
	}
	return string(utf16.Decode(units))
}

// line returns the series of a line, or applies its setting.
func (p *parser) line(line string) (series, error) {
	words := fields(line)
	switch {
	case len(words) == 0:
		return series{}, nil
	case !utf8.ValidString(line):
		return series{}, errors.New("invalid UTF-8: save the file as UTF-8")
	case strings.EqualFold(words[0], "from"):
		return series{}, p.setFrom(strings.Join(words[1:], " "))
	case strings.EqualFold(words[0], "every"):
		return series{}, p.setEvery(strings.Join(words[1:], " "))
	}
	labels, rest, err := parseLabels(line)
	if err != nil {
		return series{}, err
	}
	samples, err := p.samples(fields(rest))
	if err != nil {
		return series{}, err
	}
	return series{labels: encodeLabels(labels), samples: samples}, nil
}

// fields returns the words before a comment.
func fields(text string) []string {
	text, _, _ = strings.Cut(text, "#")
	return strings.Fields(text)
}

func (p *parser) setFrom(text string) error {
	if offset, err := time.ParseDuration(text); err == nil {
		p.from = p.hour.Add(offset)
		return nil
	}
	var err error
	if p.from, err = time.Parse(time.RFC3339, text); err != nil {
		return fmt.Errorf(`invalid "from" %.60q: want a timestamp such as 2031-03-03T09:00:00Z, or an offset from the current hour such as -2h or +30m`, text)
	}
	return nil
}

func (p *parser) setEvery(text string) error {
	var err error
	p.every, err = time.ParseDuration(text)
	if err != nil || p.every < time.Millisecond {
		return fmt.Errorf(`invalid "every" %.60q: want a duration of at least 1ms, such as 15s`, text)
	}
	return nil
}

// parseLabels reads a metric name and its labels, and returns the text after them.
func parseLabels(line string) (labels map[string]string, rest string, _ error) {
	name := namePattern.FindStringSubmatch(line)
	if name == nil {
		return nil, "", fmt.Errorf(`cannot read %.60q: want "from", "every" or a series such as %s`, line, example)
	}
	labels = map[string]string{"__name__": name[1]}
	rest = line[len(name[0]):]
	for open := strings.HasSuffix(name[0], "{"); open; {
		if after, closed := strings.CutPrefix(strings.TrimSpace(rest), "}"); closed {
			return labels, after, nil
		}
		label := labelPattern.FindStringSubmatch(rest)
		if label == nil {
			return nil, "", fmt.Errorf(`cannot read the labels at %.60q: want {name="value", name="value"}`, rest)
		}
		if _, twice := labels[label[1]]; twice {
			return nil, "", fmt.Errorf("the label %s is set twice: remove one", label[1])
		}
		value, err := unquote(label[2])
		if err != nil {
			return nil, "", fmt.Errorf(`invalid escape sequence in the label %s: write a backslash as \\`, label[1])
		}
		labels[label[1]] = value
		rest = rest[len(label[0]):]
		open = label[3] == ","
	}
	return labels, rest, nil
}

func unquote(quoted string) (string, error) {
	if quoted[0] == '\'' {
		return quoted[1 : len(quoted)-1], nil
	}
	value, err := strconv.Unquote(quoted)
	if !utf8.ValidString(value) {
		return "", strconv.ErrSyntax
	}
	return value, err
}

func (p *parser) samples(words []string) ([]sample, error) {
	if len(words) == 0 {
		return nil, fmt.Errorf("the series has no values: want a line such as %s", example)
	}
	var samples []sample
	at := p.from
	for _, word := range words {
		r, err := parseRun(word)
		if err != nil {
			return nil, err
		}
		p.count += r.length
		if p.count > maxSamples {
			return nil, fmt.Errorf(`the file has more than %d samples: split it, or raise "every"`, maxSamples)
		}
		for i := range r.length {
			if at.Before(earliest) || at.After(latest) {
				return nil, fmt.Errorf(`the sample at %s is not between %d and %d: correct "from" or "every"`, at.Format(time.RFC3339), earliest.Year(), latest.Year())
			}
			if !r.omitted {
				samples = append(samples, sample{time: at.UnixMilli(), bits: r.bits(i)})
			}
			at = at.Add(p.every)
		}
	}
	return samples, nil
}

// A run is the consecutive samples that one word stands for.
type run struct {
	first, increment float64
	length           int
	omitted, stale   bool
}

func (r run) bits(i int) uint64 {
	if r.stale {
		return staleMarker
	}
	return math.Float64bits(r.first + r.increment*float64(i))
}

// parseRun reads a word of promtool's notation, in which 5x2 is three samples
// but _x2 omits two.
func parseRun(word string) (run, error) {
	if word == "stale" {
		return run{length: 1, stale: true}, nil
	}
	invalid := fmt.Errorf("invalid value %.60q: want a number such as 2.5, 2x60 for a constant, 0+10x60 for an increase, _ or _x5 for a gap, or stale", word)
	match := valuePattern.FindStringSubmatch(word)
	if match == nil {
		return run{}, invalid
	}
	first := match[1]
	increment := match[2]
	times, _ := strconv.Atoi(match[3]) // Zero if absent, and the largest int if out of range.
	times = min(times, maxSamples+1)
	if first == "_" {
		if increment != "" {
			return run{}, invalid
		}
		if match[3] == "" {
			times = 1
		}
		return run{length: times, omitted: true}, nil
	}
	r := run{length: times + 1}
	var err error
	if r.first, err = strconv.ParseFloat(first, 64); err != nil {
		return run{}, invalid
	}
	if increment == "" {
		return r, nil
	}
	if r.increment, err = strconv.ParseFloat(increment, 64); err != nil {
		return run{}, invalid
	}
	return r, nil
}
