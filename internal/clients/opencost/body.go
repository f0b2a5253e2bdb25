package opencost

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"
)

const (
	// snippetBytes is how much of a response is quoted in errors.
	snippetBytes = 500

	// maxValueBytes limits the size of an item, the only part of a response held
	// in memory. An item lists its volumes at about 150 bytes each, and a single
	// item covers all unmounted volumes of a cluster.
	maxValueBytes = 16 << 20
)

// A body enforces size limits on a response and keeps its first bytes for errors.
type body struct {
	from  io.Reader
	limit int64

	// consumed returns the decoder's offset, which is used to detect an oversized
	// value before it exhausts memory.
	consumed func() int64

	read int64
	head []byte
	err  error // The last read error other than io.EOF.
}

// Read implements io.Reader.
func (b *body) Read(p []byte) (int, error) {
	if b.consumed != nil && b.read-b.consumed() > maxValueBytes {
		b.err = &ResponseError{Kind: ErrTooLarge, Detail: fmt.Sprintf("one value is longer than %d bytes", maxValueBytes)}
		return 0, b.err
	}

	n, err := b.from.Read(p)
	b.read += int64(n)
	if missing := snippetBytes - len(b.head); missing > 0 {
		b.head = append(b.head, p[:min(n, missing)]...)
	}
	if b.read > b.limit {
		b.err = &ResponseError{Kind: ErrTooLarge, Detail: fmt.Sprintf("body exceeds %d bytes", b.limit)}
		return 0, b.err
	}
	if err != nil && err != io.EOF {
		b.err = err
	}
	return n, err
}

// snippet returns the start of the response as valid UTF-8.
func (b *body) snippet() string {
	head := bytes.TrimSpace(b.head)
	for len(head) > 0 && !utf8.Valid(head) && !utf8.FullRune(head[max(0, len(head)-utf8.UTFMax):]) {
		head = head[:len(head)-1]
	}
	return strings.ToValidUTF8(string(head), "\uFFFD")
}
