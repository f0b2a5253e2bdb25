package provider

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A run that fails, here for lack of settings, still writes its profile.
func TestCPUProfile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "cpu.pprof")
	var stderr bytes.Buffer
	run(t.Context(), []string{"--mode=cronjob", "--cpu-profile=" + file}, environmentOf(nil), io.Discard, &stderr)
	if !strings.Contains(stderr.String(), "must be set") {
		t.Errorf("stderr: want the error of the run, got %q", &stderr)
	}
	compressed, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	reader, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		t.Fatal(err)
	}
	if profile, err := io.ReadAll(reader); err != nil || !bytes.Contains(profile, []byte("nanoseconds")) {
		t.Errorf("%s is not a CPU profile: %v", file, err)
	}
}

func TestCPUProfileInMissingDirectory(t *testing.T) {
	var stderr bytes.Buffer
	args := []string{"--mode=cronjob", "--cpu-profile=" + filepath.Join(t.TempDir(), "missing", "cpu.pprof")}
	if code := run(t.Context(), args, environmentOf(nil), io.Discard, &stderr); code != 2 || !strings.Contains(stderr.String(), "--cpu-profile must be a writable file") {
		t.Errorf("want exit code 2 and an error that names the flag, got %d and %q", code, &stderr)
	}
}
