package allocation

import (
	"bufio"
	"fmt"
	"io"
	"os"
)

// A spool buffers rows on disk until a response is complete, because one hour of a
// large cluster takes hundreds of megabytes. The file is unlinked, so a crash leaves
// nothing behind.
type spool struct {
	file  *os.File
	out   *bufio.Writer
	count int64

	hasUsage bool // Some row has CPU or RAM usage.
}

func newSpool() (*spool, error) {
	file, err := os.CreateTemp("", "provider-finops-hour-*")
	if err != nil {
		return nil, fmt.Errorf("cannot create a temporary file in TMPDIR: %w", err)
	}
	if err := os.Remove(file.Name()); err != nil {
		_ = file.Close()
		return nil, fmt.Errorf("cannot unlink the temporary file: %w", err)
	}
	return &spool{file: file, out: bufio.NewWriterSize(file, 1<<16)}, nil
}

func (s *spool) add(row []byte) error {
	if _, err := s.out.Write(row); err != nil {
		return fmt.Errorf("cannot write row %d to the temporary file: %w", s.count+1, err)
	}
	s.count++
	return nil
}

// flush finishes writing. No rows can be added afterwards.
func (s *spool) flush() error {
	if err := s.out.Flush(); err != nil {
		return fmt.Errorf("cannot flush the temporary file: %w", err)
	}
	s.out = nil // Free the buffer while the hour is queued.
	return nil
}

// rows returns a new reader over all rows.
func (s *spool) rows() io.Reader { return io.NewSectionReader(s.file, 0, 1<<62) }

func (s *spool) close() { _ = s.file.Close() }
