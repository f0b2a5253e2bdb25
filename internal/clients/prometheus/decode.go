package prometheus

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

const (
	snippetBytes = 500

	// maxValueBytes limits the samples of one series, the only part of a response held in
	// memory. An hour of samples at one per second takes 150 kB.
	maxValueBytes = 8 << 20
)

// A body keeps the first bytes of a response for errors, and limits the size of a value.
type body struct {
	from     io.Reader
	consumed func() int64
	read     int64
	head     []byte
}

// Read implements io.Reader.
func (b *body) Read(p []byte) (int, error) {
	if b.read-b.consumed() > maxValueBytes {
		return 0, fmt.Errorf("one value is longer than %d bytes", maxValueBytes)
	}
	n, err := b.from.Read(p)
	b.read += int64(n)
	b.head = append(b.head, p[:min(n, snippetBytes-len(b.head))]...)
	return n, err
}

// snippet returns the start of the response, of which the decoder may have read only a part.
func (b *body) snippet() string {
	rest, _ := io.ReadAll(io.LimitReader(b.from, int64(snippetBytes-len(b.head))))
	return strings.TrimSpace(string(b.head) + string(rest))
}

// A decoder reads one response. Members that it does not know are ignored.
type decoder struct {
	*jsontext.Decoder

	body  *body
	query Query
	visit func(*series.Series) error

	replicas []string // The labels that name a replica.

	current                     series.Series
	status, resultType, warning string
	errorType, errorText        string
	hasResult                   bool
	visitErr                    error
}

func newDecoder(from io.Reader, q Query, visit func(*series.Series) error) *decoder {
	d := &decoder{body: &body{from: from}, query: q, visit: visit}
	d.Decoder = jsontext.NewDecoder(d.body)
	d.body.consumed = d.InputOffset
	return d
}

func (d *decoder) envelope() error {
	err := d.object(func(name string) (err error) {
		switch name {
		case "status":
			d.status, err = d.text()
		case "errorType":
			d.errorType, err = d.text()
		case "error":
			d.errorText, err = d.text()
		case "warnings":
			err = d.array(d.readWarning)
		case "isPartial": // VictoriaMetrics.
			if d.PeekKind() == 't' {
				d.warning = "isPartial"
			}
			err = d.SkipValue()
		case "data":
			err = d.object(d.data)
		default:
			err = d.SkipValue()
		}
		return err
	})
	if err != nil {
		return err
	}
	if _, err := d.ReadToken(); !errors.Is(err, io.EOF) {
		return errors.New("data follows the JSON document")
	}
	if d.status != "success" || !d.hasResult {
		return errors.New("it lacks the status success or a result")
	}
	return d.checkType()
}

func (d *decoder) readWarning() error {
	text, err := d.text()
	// Some releases list advice on style among the warnings, and the order of series is irrelevant.
	harmless := strings.HasPrefix(text, "PromQL info:") || strings.HasPrefix(text, "PromQL warning: sort is ineffective")
	if d.warning == "" && !harmless {
		d.warning = text
	}
	return err
}

func (d *decoder) data(name string) (err error) {
	switch name {
	case "resultType":
		if d.resultType, err = d.text(); err != nil {
			return err
		}
		return d.checkType()
	case "result":
		d.hasResult = true
		return d.array(d.series)
	default:
		return d.SkipValue()
	}
}

var errResultType = errors.New("write an expression that returns an instant vector")

func (d *decoder) checkType() error {
	want := "vector"
	if d.query.Step > 0 || d.query.Raw {
		want = "matrix"
	}
	switch d.resultType {
	case want:
		return nil
	case "matrix", "scalar", "string":
		return fmt.Errorf("%w: its result is a %s; %w", ErrQuery, d.resultType, errResultType)
	default:
		return fmt.Errorf("the result is not a %s", want)
	}
}

const histogramAdvice = "in a Gauge, use histogram_sum or histogram_count; for a Counter, select the series that ends in _sum or _count, " +
	"which Prometheus keeps with always_scrape_classic_histograms"

func (d *decoder) series() error {
	s := &d.current
	s.Labels = s.Labels[:0]
	s.Samples = s.Samples[:0]
	s.Invalid = s.Invalid[:0]
	hasSamples := false
	err := d.object(func(name string) error {
		switch name {
		case "metric":
			return d.object(d.label)
		case "value", "values":
			hasSamples = true
			value, err := d.ReadValue()
			if err != nil {
				return err
			}
			return readSamples(s, value, name == "values")
		case "histogram", "histograms":
			return fmt.Errorf("%w: it returns native histograms; %s", ErrQuery, histogramAdvice)
		default:
			return d.SkipValue()
		}
	})
	if err != nil {
		return err
	}
	if !hasSamples {
		return errors.New("a series has no values")
	}
	s.Labels = foldReplica(s.Labels, d.replicas)
	slices.SortFunc(s.Labels, func(a, b series.Label) int { return strings.Compare(a.Name, b.Name) })
	d.visitErr = d.visit(s)
	return d.visitErr
}

func (d *decoder) label(name string) error {
	const maxLabels = 1000
	value, err := d.text()
	if value != "" {
		d.current.Labels = append(d.current.Labels, series.Label{Name: name, Value: value})
	}
	if len(d.current.Labels) > maxLabels {
		return fmt.Errorf("a series has more than %d labels", maxLabels)
	}
	return err
}

func (d *decoder) text() (string, error) {
	token, err := d.ReadToken()
	if err != nil {
		return "", err
	}
	if token.Kind() != '"' {
		return "", fmt.Errorf("found %s instead of a string", token.Kind())
	}
	return token.String(), nil
}

// object calls member to read the value of each name. Null is an empty object.
func (d *decoder) object(member func(name string) error) error {
	return d.each('{', '}', func() error {
		name, err := d.text()
		if err != nil {
			return err
		}
		return member(name)
	})
}

// array calls element to read each value. Null is an empty array.
func (d *decoder) array(element func() error) error { return d.each('[', ']', element) }

func (d *decoder) each(open, end jsontext.Kind, next func() error) error {
	token, err := d.ReadToken()
	switch {
	case err != nil || token.Kind() == 'n':
		return err
	case token.Kind() != open:
		return fmt.Errorf("found %s instead of %s", token.Kind(), open)
	}
	for d.PeekKind() != end {
		if err := next(); err != nil {
			return err
		}
	}
	_, err = d.ReadToken()
	return err
}

var errSample = errors.New(`a sample is not [time, "value"] in ascending order of time`)

// readSamples scans one sample or a list of them, which must be valid JSON.
func readSamples(s *series.Series, value []byte, list bool) error {
	if bytes.ContainsAny(value[:min(len(value), 32)], " \n\t\r") {
		value = bytes.Join(bytes.Fields(value), nil)
	}
	rest := string(value)
	if list {
		if rest[0] != '[' {
			return errSample
		}
		rest = rest[1 : len(rest)-1]
	}
	for last := int64(-1); rest != ""; {
		at, text, after, ok := cutSample(rest)
		if !ok || at < last {
			return errSample
		}
		if err := addSample(s, at, text); err != nil {
			return err
		}
		last = at
		rest = strings.TrimPrefix(after, ",")
	}
	return nil
}
