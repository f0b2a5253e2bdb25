package postgres

import (
	"errors"
	"fmt"
	"math/big"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
)

// The input comes from pgx's encoder.
func TestDecodeNumeric(t *testing.T) {
	var got charge.Scaled
	for _, text := range []string{"0", "1", "0.00000000007", "10000", "1000000000000000000000", "7417507450.98333", "123456789012345678901234567890.000000000123"} {
		var n pgtype.Numeric
		scanErr := n.Scan(text)
		encoded, err := pgtype.NewMap().Encode(pgtype.NumericOID, pgx.BinaryFormatCode, n, nil)
		if err = errors.Join(scanErr, err); err != nil {
			t.Fatal(err)
		}
		decodeNumeric(&got, encoded)
		want, _ := new(big.Rat).SetString(text)
		if value, _ := new(big.Rat).SetString(fmt.Sprintf("%se-%d", &got.Int, got.Digits)); value.Cmp(want) != 0 {
			t.Errorf("%s is read as %s", text, value)
		}
	}
}
