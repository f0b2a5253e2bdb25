package allocation

import (
	files "github.com/provider-finops/provider-finops/internal/billing/spool"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/cost"
)

// A spool buffers the encoded rows of a response on disk until it is complete, because
// one hour of a large cluster takes hundreds of megabytes.
type spool struct {
	rows, deltas *files.File // See postgres.AllocationEncoder.
	count        int64

	hasUsage bool                // Some row has CPU or RAM usage.
	requests collection.Requests // Those that some row has.
	costs    cost.Tally
}

// Sizes of the write buffers, in bytes. There is a delta for every few rows.
const (
	rowsBuffer   = 64 << 10
	deltasBuffer = 8 << 10
)

func newSpool() (*spool, error) {
	rows, err := files.New(rowsBuffer)
	if err != nil {
		return nil, err
	}
	deltas, err := files.New(deltasBuffer)
	if err != nil {
		rows.Close()
		return nil, err
	}
	return &spool{rows: rows, deltas: deltas}, nil
}

// flush finishes writing. No rows can be added afterwards.
func (s *spool) flush() error {
	if err := s.rows.Finish(); err != nil {
		return err
	}
	return s.deltas.Finish()
}

func (s *spool) close() {
	s.rows.Close()
	s.deltas.Close()
}
