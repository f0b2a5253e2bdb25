package provider

import (
	"io"
	"strings"
	"testing"
)

func TestAPIModeListsEveryInvalidSetting(t *testing.T) {
	var stderr strings.Builder
	code := run(t.Context(), []string{"--mode=api", "--api-max-queries=0", "--api-bind-address=9444"}, func(string) string { return "" }, io.Discard, &stderr)
	for _, want := range []string{"POSTGRES_CONNECTION_STRING", "--api-max-queries", "--api-bind-address", "--api-cert-path"} {
		if code != 2 || !strings.Contains(stderr.String(), want) {
			t.Errorf("got exit code %d and %q, want 2 and %s", code, &stderr, want)
		}
	}
}
