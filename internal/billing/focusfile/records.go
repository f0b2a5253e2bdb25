package focusfile

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
)

const maxRowBytes = 1 << 20

var (
	errLongRow   = fmt.Errorf("the row is longer than %d MiB: check for a quote that is not closed", maxRowBytes>>20)
	errOpenQuote = errors.New("a quote is not closed: the file may be truncated")
	errBareQuote = errors.New(`a quote is misplaced: enclose the value in quotes, and write those within it as ""`)
)

// A recordReader splits text as RFC 4180 says. Unlike encoding/csv, it limits the length of a
// record and does not copy each field, most of which are not needed.
type recordReader struct {
	in        *bufio.Reader
	separator byte
	lineEnd   byte // LF, also for CRLF, or CR.

	firstLine, lines int // Of the current record, and how many have been read.
	buffer           []byte
	text             string
	fields           []span
}

type span struct{ from, to int }

func (r *recordReader) field(i int) string { return r.text[r.fields[i].from:r.fields[i].to] }

// all returns the fields of the current record.
func (r *recordReader) all() []string {
	record := make([]string, len(r.fields))
	for i := range record {
		record[i] = r.field(i)
	}
	return record
}

// next advances to the next record, or returns io.EOF. An empty line has one empty field.
func (r *recordReader) next() error {
	r.firstLine = r.lines + 1
	quotes, err := r.readLines()
	if err != nil {
		return err
	}
	b := bytes.TrimRight(r.buffer, "\r\n")
	r.fields = r.fields[:0]
	for at := 0; at <= len(b); at++ {
		if at == len(b) || b[at] != '"' {
			from := at
			for at < len(b) && b[at] != r.separator {
				at++
			}
			r.fields = append(r.fields, span{from, at})
			continue
		}
		length, end := unquote(b[at+1:])
		r.fields = append(r.fields, span{at + 1, at + 1 + length})
		quotes -= 2 * (end - length) // The enclosing pair, and one for each escape.
		at += 1 + end
		if end < 0 || at < len(b) && b[at] != r.separator {
			return errBareQuote
		}
	}
	if quotes != 0 {
		return errBareQuote
	}
	r.text = string(b)
	return nil
}

// readLines fills the buffer with lines until no quote is open, and returns the number of quotes.
func (r *recordReader) readLines() (quotes int, _ error) {
	r.buffer = r.buffer[:0]
	for {
		part, err := r.in.ReadSlice(r.lineEnd)
		r.buffer = append(r.buffer, part...)
		quotes += bytes.Count(part, []byte(`"`))
		atEnd := errors.Is(err, io.EOF)
		switch {
		case len(r.buffer) > maxRowBytes:
			return 0, errLongRow
		case errors.Is(err, bufio.ErrBufferFull):
			continue
		case err != nil && (!atEnd || len(r.buffer) == 0):
			return 0, err
		}
		r.lines++
		if quotes%2 == 0 {
			return quotes, nil
		}
		if atEnd {
			return 0, errOpenQuote
		}
	}
}

// unquote decodes, in place, the value that follows an opening quote. It returns its length, and
// the offset after its closing quote or -1.
func unquote(b []byte) (length, end int) {
	length = bytes.IndexByte(b, '"')
	if length < 0 {
		return 0, -1
	}
	for end = length; end < len(b); end++ {
		if b[end] == '"' {
			end++
			if end == len(b) || b[end] != '"' {
				return length, end
			}
		}
		b[length] = b[end]
		length++
	}
	return 0, -1
}
