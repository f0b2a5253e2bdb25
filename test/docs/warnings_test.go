package docs_test

import "testing"

func TestWarningsAreDocumented(t *testing.T) {
	reasons := constants(parseSources(t, "../internal/core/billing/warning"), "Reason")
	if len(reasons) == 0 {
		t.Fatal("found no reasons")
	}
	if absent := undocumented(read(t, "reference/warnings.md"), reasons); len(absent) > 0 {
		t.Errorf("reference/warnings.md omits %q", absent)
	}
}
