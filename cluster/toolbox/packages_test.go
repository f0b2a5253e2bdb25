package toolbox

import (
	"io"
	"strings"
	"testing"
)

// On a machine without a package manager, the error names what is missing.
func TestInstallErrors(t *testing.T) {
	fakeMachine(t, "")
	for name, want := range map[string]string{
		"helm":      "cannot install helm: it comes from conda-forge, and none of micromamba, mamba and conda is on PATH",
		"pgbouncer": "cannot install pgbouncer: it comes from a Debian package, and apt-get is not on PATH",
		"hlem":      `unknown tool "hlem": use one of `,
	} {
		if _, err := Install(t.Context(), name, io.Discard); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Install(%q): got error %v, want %q", name, err, want)
		}
	}
}
