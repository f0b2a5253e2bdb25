package allocation

import (
	"bufio"
	"fmt"
	"io"
	"os"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

// A spool buffers the encoded rows of a response on disk until it is complete, because
// one hour of a large cluster takes hundreds of megabytes.
type spool struct {
	rows, deltas *tempFile // See postgres.AllocationEncoder.
	count        int64

	hasUsage bool                // Some row has CPU or RAM usage.
	requests collection.Requests // Those that some row has.
}

// Sizes of the write buffers, in bytes. There is a delta for every few rows.
const (
	rowsBuffer   = 64 << 10
	deltasBuffer = 8 << 10
)

func newSpool() (*spool, error) {
	rows, err := newTempFile(rowsBuffer)
	if err != nil {
		return nil, err
	}
	deltas, err := newTempFile(deltasBuffer)
	if err != nil {
		rows.close()
		return nil, err
	}
	return &spool{rows: rows, deltas: deltas}, nil
}

// flush finishes writing. No rows can be added afterwards.
func (s *spool) flush() error {
	if err := s.rows.flush(); err != nil {
		return err
	}
	return s.deltas.flush()
}

func (s *spool) close() {
	s.rows.close()
	s.deltas.close()
}

// A tempFile is unlinked, so a crash leaves nothing behind.
type tempFile struct {
	file *os.File
	out  *bufio.Writer
}

func newTempFile(bufferSize int) (*tempFile, error) {
	file, err := os.CreateTemp("", "provider-finops-hour-*")
	if err != nil {
		return nil, fmt.Errorf("cannot create a temporary file in TMPDIR: %w", err)
	}
	if err := os.Remove(file.Name()); err != nil {
		_ = file.Close()
		return nil, fmt.Errorf("cannot unlink the temporary file: %w", err)
	}
	return &tempFile{file: file, out: bufio.NewWriterSize(file, bufferSize)}, nil
}

func (f *tempFile) flush() error {
	if err := f.out.Flush(); err != nil {
		return fmt.Errorf("cannot flush the temporary file: %w", err)
	}
	f.out = nil // Free the buffer while the hour is queued.
	return nil
}

// reader returns a new reader over the flushed content.
func (f *tempFile) reader() io.Reader { return io.NewSectionReader(f.file, 0, 1<<62) }

func (f *tempFile) close() { _ = f.file.Close() }
