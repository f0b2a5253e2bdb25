package chargerun_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// TestMain performs one charge run instead of the tests if a memory test started this
// binary as its child process.
func TestMain(m *testing.M) {
	if dsn := os.Getenv(collectorVariable); dsn != "" {
		if err := subprocessMain(dsn); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(apitest.Main(m))
}
