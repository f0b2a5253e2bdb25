package api

import (
	"context"
	"errors"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

func TestOneLargePDFAtATime(t *testing.T) {
	s := statement.Statement{Period: bill.MonthNamed("2027-01"), Total: "0.00", Lines: []statement.Line{{Amount: "0.00"}}}
	write := func(ctx context.Context, pages int) (int, error) {
		w := httptest.NewRecorder()
		err := writeStatementPDF(ctx, w, statementFile{statements: slices.Repeat([]statement.Statement{s}, pages)})
		return w.Body.Len(), err
	}
	if size, err := write(t.Context(), largePDFPages+1); err != nil || size == 0 || len(largePDF) > 0 {
		t.Fatalf("got %d bytes and %v, and %d documents are still counted", size, err, len(largePDF))
	}

	largePDF <- struct{}{}
	defer func() { <-largePDF }()
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	if size, err := write(canceled, largePDFPages+1); !errors.Is(err, context.Canceled) || size > 0 {
		t.Errorf("a second large document got %d bytes and %v", size, err)
	}
	if size, err := write(canceled, 1); err != nil || size == 0 {
		t.Errorf("a small document got %d bytes and %v", size, err)
	}
}
