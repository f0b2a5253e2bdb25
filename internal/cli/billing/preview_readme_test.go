package billing

import (
	"os"
	"strings"
	"testing"
)

// The shop requests 2 cores for three hours, which cost 0.24. Its monthly fee is not due yet.
func TestPreviewOfTheREADMEsExample(t *testing.T) {
	page, err := os.ReadFile("../../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	_, example, _ := strings.Cut(string(page), "```yaml\n")
	example, _, _ = strings.Cut(example, "```")

	server := previewServer(t)
	got := runPreview(t, server, "-f", tempFile(t, example)).wantCode(t, 0)
	wantParts(t, strings.Join(strings.Fields(got.stdout), " "), "shop 0.24 EUR")
	wantParts(t, got.stderr, "the fee is left out")

	// January has no series, but the whole fee.
	got = runPlugin(t, "", "preview", "--kubeconfig", tempFile(t, ""), "--prometheus-url", server, "--period", "2027-01", "-f", tempFile(t, example)).wantCode(t, 0)
	wantParts(t, strings.Join(strings.Fields(got.stdout), " "), "TOTAL 50.00 EUR")
	wantParts(t, got.stderr, "the use of cpu is not measured")
}
