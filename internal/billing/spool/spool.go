// Package spool holds data in temporary files until it is known to be complete.
package spool

import (
	"bufio"
	"fmt"
	"io"
	"os"
)

// A File is a buffered temporary file in TMPDIR.
type File struct {
	file   *os.File
	out    *bufio.Writer
	linked bool
	size   int64
}

// New creates a file. Where the system allows it, the file is unlinked at once, so a crash
// leaves nothing behind.
func New(bufferSize int) (*File, error) {
	file, err := os.CreateTemp("", "provider-finops-hour-*")
	if err != nil {
		return nil, fmt.Errorf("cannot create a temporary file in TMPDIR: %w", err)
	}
	return &File{file: file, out: bufio.NewWriterSize(file, bufferSize), linked: os.Remove(file.Name()) != nil}, nil
}

// Write implements io.Writer.
func (f *File) Write(p []byte) (int, error) {
	n, err := f.out.Write(p)
	f.size += int64(n)
	return n, err
}

// Size returns the number of bytes written.
func (f *File) Size() int64 { return f.size }

// Finish writes and frees the buffer. Nothing can be written afterwards.
func (f *File) Finish() error {
	if err := f.out.Flush(); err != nil {
		return fmt.Errorf("cannot flush the temporary file: %w", err)
	}
	f.out = nil
	return nil
}

// ReadAt implements io.ReaderAt for all that was written.
func (f *File) ReadAt(p []byte, offset int64) (int, error) {
	if f.out != nil {
		if err := f.out.Flush(); err != nil {
			return 0, err
		}
	}
	return f.file.ReadAt(p, offset)
}

// Reader returns a new reader over the content.
func (f *File) Reader() io.Reader { return io.NewSectionReader(f, 0, 1<<62) }

// Close discards the content.
func (f *File) Close() {
	_ = f.file.Close()
	if f.linked {
		_ = os.Remove(f.file.Name())
	}
}
