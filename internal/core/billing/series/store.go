package series

import (
	"encoding/binary"
	"io"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// A Spool is empty temporary storage. What was written can be read at once.
type Spool interface {
	io.Writer
	io.ReaderAt
}

// A span locates a record in the spool.
type span struct {
	offset int64
	size   int
}

// A store keeps samples and labels in a Spool.
type store struct {
	spool  Spool
	size   int64
	buffer []byte
}

func (s *store) write() (span, error) {
	at := span{s.size, len(s.buffer)}
	s.size += int64(at.size)
	_, err := s.spool.Write(s.buffer)
	return at, err
}

func (s *store) read(at span) ([]byte, error) {
	s.buffer = slices.Grow(s.buffer[:0], at.size)[:at.size]
	if n, err := s.spool.ReadAt(s.buffer, at.offset); n < at.size {
		return nil, err
	}
	return s.buffer, nil
}

func (s *store) putSamples(samples []Sample) (span, error) {
	s.buffer = s.buffer[:0]
	last := int64(0)
	for _, sample := range samples {
		s.buffer = sample.Value.AppendCompact(binary.AppendVarint(s.buffer, sample.At-last))
		last = sample.At
	}
	return s.write()
}

func (s *store) eachSample(at span, visit func(Sample)) error {
	data, err := s.read(at)
	var sample Sample
	for len(data) > 0 {
		delta, n := binary.Varint(data)
		sample.At += delta
		sample.Value, data = decimal.ReadCompact(data[n:])
		visit(sample)
	}
	return err
}

func (s *store) putLabels(ls Labels) (span, error) {
	s.buffer = s.buffer[:0]
	for _, l := range ls {
		for _, text := range [...]string{l.Name, l.Value} {
			s.buffer = append(binary.AppendVarint(s.buffer, int64(len(text))), text...)
		}
	}
	return s.write()
}

func (s *store) labels(at span) (Labels, error) {
	data, err := s.read(at)
	next := func() (text string) {
		size, n := binary.Varint(data)
		text = string(data[n:][:size])
		data = data[n:][size:]
		return text
	}
	var ls Labels
	for len(data) > 0 {
		ls = append(ls, Label{next(), next()})
	}
	return ls, err
}
