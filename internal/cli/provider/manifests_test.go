package provider

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The command writes the CRDs, but never over existing files.
func TestWriteManifests(t *testing.T) {
	dir := t.TempDir()
	args := []string{"manifests", dir}
	if code := run(t.Context(), args, os.Getenv, t.Output(), t.Output()); code != 0 {
		t.Fatalf("exit code %d, want 0", code)
	}
	crd, err := os.ReadFile(filepath.Join(dir, "package/crds/finops.stakater.com_offerings.yaml"))
	if err != nil || !bytes.Contains(crd, []byte("name: offerings.finops.stakater.com")) {
		t.Errorf("the Offering CRD was not written: %v", err)
	}
	var stderr strings.Builder
	if code := run(t.Context(), args, os.Getenv, t.Output(), &stderr); code != 1 || !strings.Contains(stderr.String(), "use a new or empty directory") {
		t.Errorf("second run: exit code %d and message %q, want a refusal", code, &stderr)
	}
}
