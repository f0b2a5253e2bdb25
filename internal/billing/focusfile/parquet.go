package focusfile

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"
)

// ParquetMagic is how a Parquet file begins and ends.
const ParquetMagic = "PAR1"

const (
	maxFooterBytes = 32 << 20
	maxPageBytes   = 64 << 20
	maxPageValues  = 8 << 20
)

// ReadParquet adds up a Parquet file. An error in a row names it.
func ReadParquet(file io.ReaderAt, size int64, o Options) (_ Bill, err error) {
	defer func() {
		if cause := recover(); cause != nil { // The library panics on some damaged files.
			err = fmt.Errorf("the Parquet file is damaged: %v", cause)
		}
	}()
	f, err := openParquet(file, size)
	if err != nil {
		return nil, err
	}
	r := &parquetRows{file: f}
	var names []string
	for _, c := range f.Root().Columns() {
		if !o.reads(c.Name()) {
			continue
		}
		field, err := newField(c)
		if err != nil {
			return nil, fmt.Errorf("column %s: %w", c.Name(), err)
		}
		names = append(names, c.Name())
		r.fields = append(r.fields, field)
	}
	if r.sums, err = newAdder(names, o, r.locate); err != nil {
		return nil, err
	}
	for i := range f.RowGroups() {
		if err := r.addGroup(i); err != nil {
			return nil, err
		}
	}
	if r.row != f.NumRows() {
		return nil, fmt.Errorf("the Parquet file is damaged: it has %d of %d rows", r.row, f.NumRows())
	}
	return r.sums.finish()
}

func openParquet(file io.ReaderAt, size int64) (*parquet.File, error) {
	var trailer [8]byte
	if n, _ := file.ReadAt(trailer[:], max(size-int64(len(trailer)), 0)); n < len(trailer) || string(trailer[4:]) != ParquetMagic {
		return nil, errors.New("the Parquet file is truncated")
	}
	if binary.LittleEndian.Uint32(trailer[:]) > maxFooterBytes {
		return nil, fmt.Errorf("the Parquet file has more than %d MiB of metadata", maxFooterBytes>>20)
	}
	f, err := parquet.OpenFile(file, size, parquet.SkipPageIndex(true), parquet.SkipBloomFilters(true), parquet.ReadBufferSize(bufferSize))
	if err != nil {
		return nil, fmt.Errorf("cannot read the Parquet file: %w", err)
	}
	return f, nil
}

type parquetRows struct {
	file   *parquet.File
	fields []*field
	sums   *adder
	row    int64
}

func (r *parquetRows) locate(err error) error { return fmt.Errorf("row %d: %w", r.row, err) }

func (r *parquetRows) addGroup(index int) error {
	group := r.file.RowGroups()[index]
	var leaves []*leaf
	for _, f := range r.fields {
		leaves = append(leaves, f.leaves...)
	}
	for _, l := range leaves {
		if err := checkPages(r.file, &r.file.Metadata().RowGroups[index].Columns[l.column.Index()].MetaData); err != nil {
			return fmt.Errorf("column %s: %w", strings.Join(l.column.Path(), "."), err)
		}
		l.open(group.ColumnChunks()[l.column.Index()])
	}
	record := make([]string, len(r.fields))
	for range group.NumRows() {
		r.row++
		for i, f := range r.fields {
			var err error
			if record[i], err = f.next(); err != nil {
				return r.locate(fmt.Errorf("%s: %w", f.name, err))
			}
		}
		if err := r.sums.add(record); err != nil {
			return r.locate(err)
		}
	}
	for _, l := range leaves {
		if err := l.close(); err != nil {
			return err
		}
	}
	return nil
}

// checkPages reads the page headers of a column chunk, because the library allocates whatever
// they declare.
func checkPages(file *parquet.File, chunk *format.ColumnMetaData) error {
	offset := chunk.DataPageOffset
	if chunk.DictionaryPageOffset != 0 {
		offset = chunk.DictionaryPageOffset
	}
	in := bufio.NewReader(nil)
	for end := offset + chunk.TotalCompressedSize; offset < end; {
		section := &countingReader{Reader: io.NewSectionReader(file, offset, end-offset)}
		in.Reset(section)
		var page format.PageHeader
		if err := thrift.NewDecoder(new(thrift.CompactProtocol).NewReader(in)).Decode(&page); err != nil {
			return fmt.Errorf("cannot read a page: %w", err)
		}
		values := max(page.DataPageHeader.V.NumValues, page.DataPageHeaderV2.V.NumValues, page.DictionaryPageHeader.V.NumValues)
		if page.CompressedPageSize < 0 || max(page.CompressedPageSize, page.UncompressedPageSize) > maxPageBytes || values > maxPageValues {
			return fmt.Errorf("a page has more than %d MiB or %d values: write the file with smaller pages", maxPageBytes>>20, maxPageValues)
		}
		offset += section.bytes - int64(in.Buffered()) + int64(page.CompressedPageSize)
	}
	return nil
}
