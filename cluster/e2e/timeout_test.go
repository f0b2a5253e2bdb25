package e2e

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// The stand-in for kuttl waits for a child process that never exits.
func TestCaseTimeout(t *testing.T) {
	tools := toolbox.Toolbox{Dir: t.TempDir()}
	if err := os.WriteFile(tools.Path("kubectl-kuttl"), []byte("#!/bin/sh\ntail -f /dev/null &\nwait\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv(timeoutVariable, "100ms")
	r := run{binary: filepath.Join(tools.Dir, "provider-finops")}
	err := r.kuttl(t.Context(), testCase{suite: "a", name: "x"}, t.TempDir(), io.Discard, tools, nil)
	if want := "kuttl: the steps did not finish within 100ms (FINOPS_TEST_CASE_TIMEOUT)"; err == nil || err.Error() != want {
		t.Errorf("kuttl() = %v, want %s", err, want)
	}
}

func TestInvalidCaseTimeout(t *testing.T) {
	for _, text := range []string{"20", "0s", "-1m", "soon"} {
		t.Setenv(timeoutVariable, text)
		if err := Run(t.Context(), Options{}); err == nil || !strings.HasPrefix(err.Error(), "invalid FINOPS_TEST_CASE_TIMEOUT") {
			t.Errorf("%q: Run() = %v, want an error that names the variable", text, err)
		}
	}
}
