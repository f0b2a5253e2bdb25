package postgres

import (
	"bufio"
	"context"
	"encoding/binary"
	"fmt"
	"hash/maphash"
	"io"

	"github.com/jackc/pgx/v5"
)

// isStored reports whether rows equal the stored usage rows of the hour. Most hours
// that are fetched again have not changed, and comparing checksums is much cheaper
// than copying the rows to a temporary table and joining it.
func (b Batch) isStored(ctx context.Context, tx pgx.Tx, rows AllocationRows) (bool, error) {
	seed := maphash.MakeSeed()
	stored, err := b.storedChecksum(ctx, tx, seed)
	if err != nil {
		return false, err
	}
	if stored.count != rows.Count {
		return false, nil
	}
	incoming, err := checksumRows(rows.From(), seed)
	if err != nil {
		return false, err
	}
	return stored == incoming, nil
}

// A rowChecksum is an order-independent sum of row hashes. Different sets collide
// with probability 2^-64. Each comparison uses a new seed, so collisions cannot
// be crafted.
type rowChecksum struct {
	count int64
	sum   uint64
}

func (s *rowChecksum) add(seed maphash.Seed, columns []byte) {
	s.count++
	s.sum += maphash.Bytes(seed, columns)
}

// storedChecksum hashes the stored rows. Their raw values match the encoding of
// appendAllocation; strings are identical in the text and binary formats.
func (b Batch) storedChecksum(ctx context.Context, tx pgx.Tx, seed maphash.Seed) (s rowChecksum, err error) {
	args := b.key()
	args["pricebook_id"] = (*int64)(nil)
	if b.PriceBook != nil {
		args["pricebook_id"] = &b.PriceBook.ID
	}
	rows, err := tx.Query(ctx, sqlFile("stored_allocations"), args)
	if err != nil {
		return rowChecksum{}, err
	}
	defer rows.Close()

	var columns []byte
	for rows.Next() {
		columns = columns[:0]
		for _, value := range rows.RawValues() {
			if value == nil {
				columns = appendNull(columns)
				continue
			}
			columns = binary.BigEndian.AppendUint32(columns, uint32(len(value))) //nolint:gosec // The protocol limits lengths to 32 bits.
			columns = append(columns, value...)
		}
		s.add(seed, columns)
	}
	return s, rows.Err()
}

// checksumRows hashes rows encoded by appendAllocation, without the batch columns.
func checksumRows(from io.Reader, seed maphash.Seed) (s rowChecksum, err error) {
	in := bufio.NewReaderSize(from, 1<<16)
	var columns []byte
	for {
		var count [2]byte
		if _, err := io.ReadFull(in, count[:]); err == io.EOF {
			return s, nil
		} else if err != nil {
			return rowChecksum{}, err
		}

		columns = columns[:0]
		for n := range binary.BigEndian.Uint16(count[:]) {
			from := len(columns)
			if columns, err = appendColumn(columns, in); err != nil {
				return rowChecksum{}, fmt.Errorf("cannot read row %d again: %w", s.count+1, err)
			}
			if n < batchColumns {
				columns = columns[:from]
			}
		}
		s.add(seed, columns)
	}
}

// appendColumn reads one length-prefixed value and appends it, prefix included.
func appendColumn(to []byte, in *bufio.Reader) ([]byte, error) {
	head, err := in.Peek(4)
	if err != nil {
		return nil, err
	}
	length := binary.BigEndian.Uint32(head)
	size := 4
	if length != nullLength {
		size += int(length)
	}
	value, err := in.Peek(size)
	if err != nil {
		return nil, err
	}
	to = append(to, value...)
	_, err = in.Discard(size)
	return to, err
}
