package focusfile

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

const (
	bufferSize = 64 << 10

	// Beyond freeExpansion bytes, gzip data may expand by this factor.
	maxExpansion  = 500
	freeExpansion = 64 << 20

	byteOrderMark = "\ufeff"
)

// ErrEmpty is returned for a file without a header.
var ErrEmpty = errors.New("the file is empty")

// ReadCSV adds up a CSV file, which may be compressed with gzip. An error in a row names it.
func ReadCSV(file io.Reader, o Options) (Bill, error) {
	text, err := decode(file)
	if err != nil {
		return nil, err
	}
	records, err := findHeader(text)
	if err != nil {
		return nil, err
	}
	r := &csvRows{records: *records}
	if err := r.records.next(); err != nil {
		return nil, fmt.Errorf("cannot read the header: %w", err)
	}
	r.names = r.records.all()
	if r.sums, err = newAdder(r.names, o, r.locate); err != nil {
		return nil, err
	}
	for i, name := range r.names {
		if o.reads(name) {
			r.needed = append(r.needed, i)
		}
	}
	record := make([]string, len(r.names))
	for {
		err := r.next(record)
		if errors.Is(err, io.EOF) {
			return r.sums.finish()
		}
		if err == nil {
			err = r.sums.add(record)
		}
		if err != nil {
			return nil, r.locate(err)
		}
	}
}

type csvRows struct {
	records recordReader
	names   []string
	needed  []int // The positions of the columns that sums reads.
	sums    *adder
	row     int
}

// next sets the needed values of record.
func (r *csvRows) next(record []string) error {
	r.row++
	for {
		err := r.records.next()
		if errors.Is(err, io.ErrUnexpectedEOF) {
			return errors.New("the file is truncated")
		}
		if err != nil {
			return err
		}
		if !r.isFiller() {
			break
		}
	}
	got := len(r.records.fields)
	want := len(r.names)
	if got < want || got > want && slices.ContainsFunc(r.records.all()[want:], hasText) {
		return fmt.Errorf("the row has %d columns, but the header has %d: the file may be truncated", got, want)
	}
	for _, i := range r.needed {
		record[i] = r.records.field(i)
	}
	return nil
}

// isFiller reports whether the record is blank, or the repeated header of files that were concatenated.
func (r *csvRows) isFiller() bool {
	if i := r.sums.period; i < len(r.records.fields) && strings.HasPrefix(r.records.field(i), "2") { // A year.
		return false
	}
	record := r.records.all()
	record[0] = strings.TrimPrefix(record[0], byteOrderMark)
	return !slices.ContainsFunc(record, hasText) || slices.Equal(record, r.names)
}

func hasText(value string) bool { return strings.TrimSpace(value) != "" }

func (r *csvRows) locate(err error) error {
	return fmt.Errorf("row %d (line %d): %w", r.row, r.records.firstLine, err)
}

// decode returns the text of a file in UTF-8.
func decode(file io.Reader) (*bufio.Reader, error) {
	compressed := &countingReader{Reader: file}
	r := bufio.NewReaderSize(compressed, bufferSize)
	if startsWith(r, "\x1f\x8b") {
		unzipped, err := gzip.NewReader(r)
		if err != nil {
			return nil, fmt.Errorf("cannot decompress the file: %w", err)
		}
		r = bufio.NewReaderSize(&limitedExpansion{countingReader: countingReader{Reader: unzipped}, compressed: compressed}, bufferSize)
	}
	switch {
	case startsWith(r, "\xff\xfe", "\xfe\xff"):
		r = bufio.NewReaderSize(transform.NewReader(r, unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM).NewDecoder()), bufferSize)
	case startsWith(r, "PK\x03\x04"):
		return nil, errors.New("the file is a ZIP archive or a workbook: unpack it, or save it as CSV")
	case startsWith(r, "\x1f\x8b", "\x28\xb5\x2f\xfd", "\xfd7zXZ", "BZh9", ParquetMagic):
		return nil, errors.New("the file's compression is not supported: decompress it")
	}
	for startsWith(r, byteOrderMark) {
		_, _ = r.Discard(len(byteOrderMark)) // These bytes are buffered.
	}
	return r, nil
}

// startsWith leaves a read error to the next read.
func startsWith(r *bufio.Reader, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool {
		head, _ := r.Peek(len(prefix))
		return string(head) == prefix
	})
}

// A countingReader repeats its first error, which bufio.Reader.Peek would consume.
type countingReader struct {
	io.Reader

	bytes int64
	err   error
}

func (c *countingReader) Read(p []byte) (n int, _ error) {
	if c.err == nil {
		n, c.err = c.Reader.Read(p)
		c.bytes += int64(n)
	}
	return n, c.err
}

type limitedExpansion struct {
	countingReader

	compressed *countingReader
}

func (l *limitedExpansion) Read(p []byte) (int, error) {
	if l.bytes > freeExpansion+maxExpansion*l.compressed.bytes {
		return 0, fmt.Errorf("the file expands to more than %d times its size: decompress it first", maxExpansion)
	}
	return l.countingReader.Read(p)
}

var linePattern = regexp.MustCompile(`[^\r\n]*(?:\r*\n|\r|$)`)

// findHeader skips the lines before the header, such as a title, and returns a reader of the rest.
func findHeader(r *bufio.Reader) (*recordReader, error) {
	head, err := r.Peek(bufferSize)
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return nil, errors.New("the file is truncated")
	case err != nil && !errors.Is(err, io.EOF):
		return nil, fmt.Errorf("cannot read the file: %w", err)
	case len(bytes.TrimSpace(head)) == 0 && err != nil:
		return nil, ErrEmpty
	case bytes.Count(head, []byte{0}) > len(head)/4:
		return nil, errors.New("the file is binary, or UTF-16 without a byte order mark: save it as CSV in UTF-8")
	}
	offset := 0
	for skipped, line := range linePattern.FindAllString(string(head), -1) {
		if !strings.Contains(columnKey(line), "billingperiodstart") {
			offset += len(line)
			continue
		}
		count := func(separator byte) int { return strings.Count(line, string(rune(separator))) }
		records := &recordReader{in: r, lines: skipped, lineEnd: '\n'}
		records.separator = slices.MaxFunc([]byte(",;\t|"), func(a, b byte) int { return count(a) - count(b) })
		if strings.HasSuffix(line, "\r") {
			records.lineEnd = '\r'
		}
		_, err := r.Discard(offset)
		return records, err
	}
	return nil, errors.New("the file has no column BillingPeriodStart: export the bill in the FOCUS format, as CSV or Parquet")
}
