package fleet

import (
	"errors"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

func TestSharedNumbersAreRefused(t *testing.T) {
	first := func(prefix, clusterID string) statement.Statement {
		return statement.Statement{Number: statement.Optional(statement.Number(prefix, clusterID, 1))}
	}
	all := []statement.Statement{first("INV", "default"), first("INV", "eu"), first("INV", "us"), first("", "asia")}
	if err := refuseSharedNumbers(all); err != nil {
		t.Errorf("clusters with one prefix: %v", err)
	}
	err := refuseSharedNumbers(append(all, first("INV-eu", "default")))
	if refusal, ok := errors.AsType[*bill.RefusalError](err); !ok || refusal.Blockers[0].Subject != "INV-eu-000001" {
		t.Errorf("got %v, want a refusal of INV-eu-000001", err)
	}
}
